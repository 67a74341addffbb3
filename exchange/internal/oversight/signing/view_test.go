package signing

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// english returns everything in a view, one element on each line.
func english(v View) string {
	lines := []string{v.Title.EN}
	for _, w := range v.Warnings {
		lines = append(lines, "! "+w.EN)
	}
	for _, r := range v.Rows {
		lines = append(lines, r.Label.EN+": "+r.Value.EN)
		if r.Detail != "" {
			lines = append(lines, r.Detail)
		}
	}
	for _, f := range v.Files {
		for _, l := range f.Diff {
			lines = append(lines, fmt.Sprintf("%s %s %s", f.Name, l.Op, l.Text.EN))
		}
	}
	return strings.Join(lines, "\n") + "\n" + sentences(v.Sections, lang.EN)
}

func view(p Payload, key string) (string, error) {
	v, err := NewViewer(gm.Emmansun()).View(p, key)
	return english(v), err
}

func wantsView(t *testing.T, p Payload, key string, texts ...string) {
	t.Helper()
	got, err := view(p, key)
	for _, text := range texts {
		if absent, ok := strings.CutPrefix(text, "not "); err != nil || strings.Contains(got, absent) == ok {
			t.Errorf("want %q in\n%s%v", text, got, err)
		}
	}
}

func TestStatementIsShownInFull(t *testing.T) {
	t.Parallel()
	body := Statement{Kind: "transfer", Origin: "o", Department: "minzheng", Fields: []Field{
		{"verdict", "misuse"}, {"verdict", "other"}, {"Verdict", "a\u202eb\u200b\r"}}}.Encode()
	wantsView(t, Payload{Domain: Domain, Body: body}, "", `"transfer"`, "! This page does not know",
		"Verdict: Misuse\nVerdict: \"other\"\n", `"Verdict": a<U+202E>b<U+200B><U+000D>`, "minzheng", "Ledger: o")

	hiddenField := append(slices.Clone(body), 0x05, 0x01)
	hiddenField[0]++
	for _, bad := range [][]byte{hiddenField, append(slices.Clone(body), 0), nil} {
		if _, err := view(Payload{Domain: Domain, Body: bad}, ""); !errors.Is(err, errMalformed) {
			t.Errorf("%x: %v", bad, err)
		}
	}
}

// versions returns a manifest for next, and the change from last, which by has signed.
func versions(kind rule.Kind, last, next map[string][]byte, by officer, version uint64) ([]byte, Change) {
	e := gm.Emmansun()
	m := rule.Manifest{Origin: "o", Publisher: "minzheng", Kind: kind, Version: 1}
	previous := must(rule.NewSigned(e, m, last))
	if err := previous.Sign(by.keys); err != nil {
		panic(err)
	}
	m.Version, m.Previous = version, e.Sum(previous.Manifest)
	return must(rule.NewSigned(e, m, next)).Manifest, Change{Files: next, Previous: &previous}
}

func TestRuleChangeMatchesManifest(t *testing.T) {
	t.Parallel()
	me := newOfficer("a")
	last := map[string][]byte{"a.yaml": []byte(sampleRule), "b.yaml": []byte("z: 3")}
	next := map[string][]byte{"a.yaml": ruleWith("P30D\n", "P9D\r\n")}
	manifest, change := versions(rule.KindRules, last, next, me, 2)
	honest := must(NewBundlePayload(manifest, change))
	wantsView(t, honest, me.Key, "a.yaml removed retain: P30D\na.yaml added retain: P9D\na.yaml kept onward",
		"b.yaml removed z: 3\n", "removed This page cannot read the previous version", "not !")
	wantsView(t, honest, newOfficer("b").Key, "! You did not sign", "a.yaml added onward")
	wantsView(t, must(NewBundlePayload(versions(rule.KindRules, last, next, me, 99))), me.Key, "this is version 99")

	_, other := versions(rule.KindRules, next, next, me, 2)
	for name, c := range map[string]Change{
		"other text":       {Files: map[string][]byte{"a.yaml": last["a.yaml"]}, Previous: change.Previous},
		"file left out":    {Previous: change.Previous},
		"no previous":      {Files: next},
		"other previous":   {Files: next, Previous: other.Previous},
		"altered previous": {Files: next, Previous: &rule.Signed{Manifest: change.Previous.Manifest, Files: next}},
	} {
		if _, err := view(must(NewBundlePayload(manifest, c)), me.Key); !errors.Is(err, ErrMismatch) {
			t.Errorf("%s: %v", name, err)
		}
	}
	admins := map[string][]byte{rule.AdministratorsFile: []byte("[]")}
	_, err := view(must(NewBundlePayload(versions(rule.KindAdministrators, admins, admins, me, 2))), me.Key)
	if !errors.Is(err, errDomain) {
		t.Errorf("a change of administrators: %v", err)
	}
}

func roster(names []exchange.Operator, keep ...authority.Ticket) (map[string][]byte, []authority.Ticket) {
	var people []authority.Operator
	for _, id := range names {
		people = append(people, authority.Operator{ID: id, Role: "case_handler"})
	}
	r, tickets, err := authority.NewRoster(gm.Emmansun(), rand.Reader, people, keep...)
	return map[string][]byte{rule.RosterFile: must(must(r, err).Encode())}, tickets
}

func TestRosterNamesEverybody(t *testing.T) {
	t.Parallel()
	me := newOfficer("a")
	last, before := roster([]exchange.Operator{"stays", "suspended", "leaves"})
	next, after := roster([]exchange.Operator{"stays", "suspended", "joins"}, before[0])
	manifest, change := versions(rule.KindRoster, last, next, me, 2)
	change.Tickets = slices.Concat(before, after)
	wantsView(t, must(NewBundlePayload(manifest, change)), me.Key, "added joins", "removed leaves", "kept stays",
		"reinstates them: suspended", "not reinstates them: stays", "# added joins\nadded May act as case_handler",
		"# changed suspended", "# kept stays")

	shown := must(NewViewer(gm.Emmansun()).View(must(NewBundlePayload(manifest, change)), me.Key))
	if f := shown.Files[0]; !f.Roster || !strings.HasPrefix(f.Text.ZH, "joins  角色代码：case_handler\n") ||
		slices.ContainsFunc(f.Diff, func(l Line) bool { return strings.Contains(l.Text.ZH, "role") }) {
		t.Errorf("the roster in Chinese: %+v", f)
	}

	change.Tickets = after
	wantsView(t, must(NewBundlePayload(manifest, change)), me.Key, "! 2 entries of the previous roster")
	change.Tickets = slices.Concat(before, after)
	change.Tickets[5].Operator = "harmless"
	if _, err := view(must(NewBundlePayload(manifest, change)), me.Key); !errors.Is(err, ErrMismatch) {
		t.Errorf("a person under another name: %v", err)
	}
}

// FuzzDiff checks that a diff reports every change, and that it shows new files in full.
func TestLargeRosterShowsWhoChanges(t *testing.T) {
	t.Parallel()
	me := newOfficer("a")
	var names []exchange.Operator
	for i := range 500 {
		names = append(names, exchange.Operator(fmt.Sprint("op-", i)))
	}
	last, before := roster(names)
	names[0] = "joins"
	next, after := roster(names, before...)
	manifest, change := versions(rule.KindRoster, last, next, me, 2)
	change.Tickets = []authority.Ticket{before[0], after[0]}
	wantsView(t, must(NewBundlePayload(manifest, change)), me.Key, "added joins", "removed op-0", ": 499", "not !")
	// Somebody who has not signed the previous version needs every name.
	if _, err := view(must(NewBundlePayload(manifest, change)), newOfficer("b").Key); !errors.Is(err, ErrMismatch) {
		t.Errorf("for a new signer: %v", err)
	}
	change.Tickets = before
	if _, err := view(must(NewBundlePayload(manifest, change)), me.Key); !errors.Is(err, ErrMismatch) {
		t.Errorf("a newcomer without a name: %v", err)
	}
}

func FuzzDiff(f *testing.F) {
	f.Add([]byte("a\nb\n"), []byte("a\n@@\n\\ c"))
	f.Add([]byte(nil), []byte("+++ new\n\xff\n\n"))
	f.Fuzz(func(t *testing.T, before, after []byte) {
		if same := len(diffLines(before, after)) == 0; same != slices.Equal(before, after) {
			t.Fatal("the diff disagrees about whether the texts differ")
		}
		var shown []string
		for _, l := range diffLines(nil, after) {
			shown = append(shown, l.Text.EN)
		}
		if got, want := strings.Join(shown, "\n"), strings.TrimSuffix(Visible(string(after)), "\n"); got != want {
			t.Fatalf("shown as %q, want %q", got, want)
		}
	})
}

func FuzzView(f *testing.F) {
	last, before := roster([]exchange.Operator{"a"})
	manifest, change := versions(rule.KindRoster, last, last, newOfficer("a"), 2)
	change.Tickets = before
	f.Add(rule.DomainBundle, manifest, must(NewBundlePayload(manifest, change)).Attachment)
	f.Add(Domain, Statement{Fields: []Field{{"reason", "x"}}}.Encode(), []byte(nil))
	viewer := NewViewer(gm.Emmansun())
	f.Fuzz(func(t *testing.T, domain string, body, attachment []byte) {
		v, err := viewer.View(Payload{Domain: domain, Body: body, Attachment: attachment}, "")
		if text := english(v); err == nil && Visible(text) != text {
			t.Fatalf("the view hides characters: %q", text)
		}
	})
}
