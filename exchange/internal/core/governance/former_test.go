package governance

import (
	"os"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/policy/rule"
)

// wantRevived checks what the last version of a file brings back. An empty version lacks the file.
func wantRevived(t *testing.T, kind rule.Kind, name string, versions []string, want ...Revival) {
	t.Helper()
	e := gm.Emmansun()
	s := Signing{Kind: kind}
	var earlier []string
	for _, text := range versions {
		earlier = append(earlier, Provisions(e, kind, s.Last, nil)...)
		s.Last = s.Files
		s.Files = map[string][]byte{}
		if text != "" {
			s.Files[name] = []byte(text)
		}
	}
	current := setOf(Provisions(e, kind, s.Last, nil))
	former := slices.DeleteFunc(earlier, func(digest string) bool { return current[digest] })
	d := drafts{engine: e, snapshot: Snapshot{Rules: &RuleSnapshot{
		Bundles: map[rule.Kind]HeldBundle{kind: {Former: former}}}}}
	if got := d.revivedInFiles(&s); !slices.Equal(got, want) {
		t.Errorf("it brings back %+v, want %+v", got, want)
	}
}

// editorOf returns a function that returns a demo file with replacements.
func editorOf(t *testing.T, path string) func(oldNew ...string) string {
	text, err := os.ReadFile("../../demo/" + path)
	if err != nil {
		t.Fatal(err)
	}
	return func(oldNew ...string) string {
		t.Helper()
		edited := string(text)
		for pair := range slices.Chunk(oldNew, 2) {
			if !strings.Contains(edited, pair[0]) {
				t.Fatalf("%s has no %q", path, pair[0])
			}
			edited = strings.Replace(edited, pair[0], pair[1], 1)
		}
		return edited
	}
}

func TestOlderRestrictionsThatAreEditedAgain(t *testing.T) {
	t.Parallel()
	with := editorOf(t, "rules/zhujian/restrictions.yaml")
	want := func(versions []string, want ...Revival) {
		t.Helper()
		wantRevived(t, rule.KindRestrictions, rule.RestrictionsFile, versions, want...)
	}
	first := with()
	edited := with("limit:\n", "limit:\n  - {id: unrelated, per_day: 9}\n")
	want([]string{first, edited})
	want([]string{first, with("limit:\n", "limit:\n  - {id: later, signed: true}\n"), edited},
		Revival{Subject: "later", Lifted: true})
	want([]string{first, with("[photo]}", "[photo], signed: true}"), edited},
		Revival{Subject: "no-photo", Setting: "signed"})
	want([]string{first, with("[photo]", "[photo, address]"), with("[photo]", "[photo, name]")},
		Revival{Subject: "no-photo never address", Lifted: true})
	want([]string{first, with(", reviewer]", "]"), with(", reviewer]", ", reviewer, auditor]")},
		Revival{Subject: "handlers-and-reviewers", Setting: "roles"})
	want([]string{first, ""}, Revival{Subject: "handlers-and-reviewers", Lifted: true},
		Revival{Subject: "no-photo", Lifted: true}, Revival{Subject: "income-by-handlers", Lifted: true})
}

func TestOlderMatterThatIsEditedAgain(t *testing.T) {
	t.Parallel()
	with := editorOf(t, "matters/zhujian/public-rental-housing.yaml")
	want := func(versions []string, want ...Revival) {
		t.Helper()
		wantRevived(t, rule.KindMatters, "a.yaml", versions, want...)
	}
	const code = "000725001000"
	first := with()
	edited := with("max: 6", "max: 7")
	want([]string{first, edited})
	want([]string{first, with(", spouse_name: value}", "}")})
	want([]string{first, with(", spouse_name: value}", "}"), edited},
		Revival{Subject: code + " needs.marriage", Setting: "views"})
	want([]string{first, with("    params: {year:", "    must_exist: true\n    params: {year:"), edited},
		Revival{Subject: code + " needs.income", Setting: "mustExist"})
	want([]string{first, with("- {id: phone", "# "), edited},
		Revival{Subject: code, Setting: "form"}, Revival{Subject: code + " form.phone", Deleted: true})
	want([]string{first, "", edited}, Revival{Subject: code, Deleted: true})
}

func TestDeletedRuleIsListedOnce(t *testing.T) {
	t.Parallel()
	text := editorOf(t, "rules/minzheng/civil-marriage-record.yaml")()
	want := Revival{Subject: "minzheng-marriage-01", Deleted: true}
	wantRevived(t, rule.KindRules, "a.yaml", []string{text, "", text}, want)
	if got := want.Text().EN; got != "minzheng-marriage-01: it was deleted, and comes back" {
		t.Errorf("the signer reads %q", got)
	}
}
