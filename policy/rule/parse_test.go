package rule_test

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// TestRefusals edits a rule that loads, one edit at a time. Each edit must be
// refused, with the line it stands on where that is one.
func TestRefusals(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	good := string(readFile(t, "minzheng", "civil-marriage-record.yaml"))
	if _, err := rule.ParseRule("r.yaml", []byte(good), v); err != nil {
		t.Fatal(err)
	}
	for name, edit := range map[string][2]string{
		"unknown key":                {"retain: P30D", "retain: P30D\nretian: P30D"},
		"duplicate key":              {"retain: P30D", "retain: P30D\nretain: P30D"},
		"duplicate key inside":       {"spouse_name: value", "spouse_name: value\n  spouse_name: value"},
		"missing key":                {"onward: deny\n", ""},
		"onward transfer":            {"onward: deny", "onward: allow"},
		"wildcard field":             {"spouse_name: value", `"*": value`},
		"unknown field":              {"spouse_name: value", "spouse_nam: value"},
		"unknown mode":               {"spouse_name: value", "spouse_name: all"},
		"unnamed predicate":          {"spouse_name: value", "spouse_name: predicate"},
		"predicate not in catalogue": {"spouse_name: value", `spouse_name: {predicate: ["age>=18"]}`},
		"mode twice":                 {"spouse_name: value", "spouse_name: [value, value]"},
		"unknown department":         {"dept: zhujian", "dept: zhujiam"},
		"shared with itself":         {"dept: zhujian", "dept: minzheng"},
		"unknown matter":             {"matters: [000725001000]", "matters: [725001000]"},
		"unknown role":               {"roles: [case_handler]", "roles: [anyone]"},
		"unknown purpose":            {"purposes: [housing-eligibility]", "purposes: [marketing]"},
		"empty purposes":             {"purposes: [housing-eligibility]", "purposes: []"},
		"purposes not a list":        {"purposes: [housing-eligibility]", "purposes: housing-eligibility"},
		"unknown basis":              {"basis: [consent,", "basis: [curiosity,"},
		"duty without statute":       {"statute: [\"公共租赁住房管理办法 第七条\"]\n", ""},
		"item of another holder":     {"provider: minzheng", "provider: gongan"},
		"limit nothing enforces":     {"batch: 1", "batch: 5"},
		"limit of zero":              {"per_case: 10", "per_case: 0"},
		"more reads than anybody":    {"batch: 1", "per_officer_day: 1001"},
		"more guesses than lawful":   {"batch: 1", "probes: 13"},
		"signatures waived":          {"dept: zhujian,", "dept: zhujian, signed: false,"},
		"signatures by another word": {"dept: zhujian,", "dept: zhujian, signed: required,"},
		"negative limit":             {"per_case: 10", "per_case: -1"},
		"minors waived":              {"onward: deny", "onward: deny\nminor: {supervisor_approval: waived}"},
		"no guardian":                {"onward: deny", "onward: deny\nminor: {guardian: never}"},
		"minors for nothing":         {"onward: deny", "onward: deny\nminor: {}"},
		"minors by another word":     {"onward: deny", "onward: deny\nminor: {parent: required}"},
		"a minor without approval":   {"- allow: {views: {marital_status: value}}", "- allow: {age: 17, supervisor: missing, views: {marital_status: value}}"},
		"a child that consents":      {"- allow: {views: {marital_status: value}}", "- allow: {age: 13, consent_by: subject, views: {marital_status: value}}"},
		"an age in words":            {"- allow: {views: {marital_status: value}}", "- allow: {age: minor, views: {marital_status: value}}"},
		"confirmed by nobody":        {"onward: deny", "onward: deny\nconfirm: no"},
		"a way that is no consent":   {"onward: deny", "onward: deny\nassurance: [S]"},
		"no way to consent":          {"onward: deny", "onward: deny\nassurance: []"},
		"confirmed without consent":  {"basis: [consent, statutory_duty]", "confirm: required\nbasis: [statutory_duty]"},
		"ways without consent":       {"basis: [consent, statutory_duty]", "assurance: [C2]\nbasis: [statutory_duty]"},
		"retention in prose":         {"retain: P30D", "retain: a month"},
		"retention of nothing":       {"retain: P30D", "retain: P"},
		"ends before it begins":      {"to: 2126-01-01}", "to: 2020-01-01}"},
		"no such date":               {"to: 2126-01-01}", "to: 2126-02-30}"},
		"anchor":                     {"retain: P30D", "retain: &x P30D"},
		"tag":                        {"retain: P30D", "retain: !!str P30D"},
		"alias":                      {"retain: P30D", "retain: *x"},
		"null":                       {"retain: P30D", "retain: ~"},
		"two documents":              {"retain: P30D", "retain: P30D\n---\na: b"},
		"not YAML":                   {"retain: P30D", "retain: [P30D"},
		"invalid UTF-8":              {"retain: P30D", "retain: \xff"},
		"example that lies":          {"because: operator", "because: basis"},
		"example of an allow denied": {"- allow: {views: {marital_status: value}}", "- allow: {views: {photo: value}}"},
		"deny without a reason":      {"    because: operator\n", ""},
		"unknown reason":             {"because: operator", "because: dislike"},
		"example without views":      {"- allow: {views: {marital_status: value}}", "- allow: {role: case_handler}"},
		"widened by mistake":         {"photo: never", "photo: value"},
		"narrowed by mistake":        {"marital_status: value\n  spouse_name", "marital_status: exists\n  spouse_name"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src := strings.Replace(good, edit[0], edit[1], 1)
			if src == good {
				t.Fatalf("the edit %q does nothing", edit[0])
			}
			_, err := rule.ParseRule("r.yaml", []byte(src), v)
			var e *rule.Error
			if !errors.As(err, &e) || e.File != "r.yaml" {
				t.Fatalf("accepted, or without its place: %v", err)
			}
		})
	}
}

// TestNothingUnseen: no text that is signed can move the cursor of the terminal in which it
// is read, or hide a part of itself.
func TestNothingUnseen(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	for file, parse := range map[string]func(src string) error{
		"civil-marriage-record.yaml": func(src string) error { _, err := rule.ParseRule("r.yaml", []byte(src), v); return err },
		"restrictions.yaml":          func(src string) error { _, err := rule.ParseRestrictions("r.yaml", []byte(src), v); return err },
	} {
		good := string(readFile(t, "minzheng", file))
		for _, fine := range []string{strings.ReplaceAll(good, "\n", "\r\n"), good + "# 全角\u3000空格\tand a tab\n"} {
			if err := parse(fine); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
		for _, c := range []string{"\x1b[2K", "\b", "\r", "\u202e", "\u200b", "\u0085"} {
			var at *rule.Error
			if err := parse(good + "# one\n# t" + c + "wo\n"); !errors.As(err, &at) || at.Line != strings.Count(good, "\n")+2 {
				t.Errorf("%s: %q in a comment: %v", file, c, err)
			}
		}
	}
	good := string(readFile(t, "minzheng", "civil-marriage-record.yaml"))
	for _, c := range []string{`\e[1A`, `\b`, `\n`, `\t`, `\u202e`} {
		if _, err := rule.ParseRule("r.yaml", []byte(strings.Replace(good, `statute: ["`, `statute: ["`+c, 1)), v); err == nil {
			t.Errorf("%s in the statute is read", c)
		}
	}
}

func TestErrorsNameLineAndColumnAndComeTogether(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	src := "\ufeff" + strings.NewReplacer("roles: [case_handler]", "roles: [nobody]", "purposes: [housing-eligibility]", "purposes: [marketing]").
		Replace(string(readFile(t, "minzheng", "civil-marriage-record.yaml")))
	_, err := rule.ParseRule("m.yaml", []byte(src), v)
	for _, place := range []string{"m.yaml:5:", "m.yaml:6:12:"} {
		if err == nil || !strings.Contains(err.Error(), place) {
			t.Errorf("%s is not named in: %v", place, err)
		}
	}
}

// TestConsentsInRules: an owner may demand how a consent is given, and that the person
// confirms it; it says so in plain words, and in what changes between two versions.
func TestConsentsInRules(t *testing.T) {
	t.Parallel()
	v, base := demoVocabulary(t)
	src := string(readFile(t, "minzheng", "civil-marriage-record.yaml"))
	const examples = `  - allow: {age: 13, views: {marital_status: value}}
  - allow: {basis: statutory_duty, confirmation: missing, assurance: C3, views: {marital_status: value}}
  - deny: {confirmation: missing, views: {marital_status: value}}
    because: unconfirmed
  - deny: {assurance: C3, views: {marital_status: value}}
    because: assurance
`
	strict := strings.Replace(src, "examples:\n", "assurance: [C2, C4]\nconfirm: required\nexamples:\n"+examples, 1)
	r, err := rule.ParseRule("r.yaml", []byte(strict), v)
	if err != nil || !r.Confirm || !slices.Equal(r.Assurance, []policy.Assurance{policy.C2, policy.C4}) {
		t.Fatalf("%+v, %v", r, err)
	}
	if _, err := rule.ParseRule("r.yaml", []byte(strings.Replace(src, "examples:\n", "examples:\n"+examples, 1)), v); err == nil {
		t.Error("a rule that demands neither passes the examples of one that does")
	}
	lax, err := rule.ParseRule("r.yaml", []byte(src), v)
	if err != nil {
		t.Fatal(err)
	}
	for _, lang := range []string{policy.LangZH, policy.LangEN} {
		if more := len(strings.Split(rule.Paraphrase(r, v, lang), "\n")) - len(strings.Split(rule.Paraphrase(lax, v, lang), "\n")); more != 2 {
			t.Errorf("%s: the paraphrase has %d lines more", lang, more)
		}
	}
	before, errBefore := rule.Accesses([]policy.Rule{lax}, base, r.NotBefore)
	after, errAfter := rule.Accesses([]policy.Rule{r}, base, r.NotBefore)
	gained, lost := rule.Changes(before, after)
	if errors.Join(errBefore, errAfter) != nil || len(after) != len(before) || len(gained) != len(lost) || len(gained) == 0 {
		t.Errorf("%d accesses and then %d, %d gained and %d lost", len(before), len(after), len(gained), len(lost))
	}
}

// TestMinorsInRules: an owner may demand a guardian's consent up to full age, and the
// examples tell a rule that does from one that has the law's minimum.
func TestMinorsInRules(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	src := string(readFile(t, "minzheng", "civil-marriage-record.yaml"))
	const strict, lawful = "minor: {guardian: required, supervisor_approval: required}\n", "minor: {supervisor_approval: required}\n"
	always := `  - allow: {age: 13, views: {marital_status: value}}
  - allow: {age: 17, views: {marital_status: value}}
  - allow: {age: 13, basis: statutory_duty, consent_by: subject, views: {marital_status: value}}
  - deny: {age: 13, consent_by: subject, views: {marital_status: value}}
    because: guardian
  - deny: {age: 17, supervisor: missing, views: {marital_status: value}}
    because: supervisor
  - deny: {age: 18, consent_by: guardian, views: {marital_status: value}}
    because: auth_expired
`
	alone := "  - allow: {age: 14, consent_by: subject, views: {marital_status: value}}\n" +
		"  - deny: {age: 14, consent_by: guardian, views: {marital_status: value}}\n    because: auth_expired\n"
	guarded := "  - allow: {age: 17, consent_by: guardian, views: {marital_status: value}}\n" +
		"  - deny: {age: 17, consent_by: subject, views: {marital_status: value}}\n    because: guardian\n"
	var under []int
	for _, c := range []struct{ minor, right, wrong string }{{"", alone, guarded}, {lawful, alone, guarded}, {strict, guarded, alone}} {
		with := func(examples string) string {
			return strings.Replace(src, "examples:\n", c.minor+"examples:\n"+always+examples, 1)
		}
		r, err := rule.ParseRule("r.yaml", []byte(with(c.right)), v)
		if err != nil || r.GuardianOfYouth != (c.minor == strict) {
			t.Errorf("%q: %v", c.minor, err)
		}
		if _, err := rule.ParseRule("r.yaml", []byte(with(c.wrong)), v); err == nil {
			t.Errorf("%q: examples of the other kind hold", c.minor)
		}
		_, base := demoVocabulary(t)
		can, err := rule.Accesses([]policy.Rule{r}, base, r.NotBefore)
		if err != nil || len(can) == 0 {
			t.Fatal(err)
		}
		under = append(under, can[0].GuardianUnder)
		for _, lang := range []string{policy.LangZH, policy.LangEN} {
			if !strings.Contains(rule.Paraphrase(r, v, lang), strconv.Itoa(can[0].GuardianUnder)) {
				t.Errorf("%q: the paraphrase is silent about the guardian's consent in %s", c.minor, lang)
			}
		}
	}
	if !slices.Equal(under, []int{14, 14, 18}) {
		t.Errorf("a guardian consents under %v", under)
	}
	noConsent := strings.NewReplacer("basis: [consent, statutory_duty]", "basis: [statutory_duty]", "examples:\n", strict+"examples:\n").Replace(src)
	if _, err := rule.ParseRule("r.yaml", []byte(noConsent), v); err == nil || !strings.Contains(err.Error(), "r.yaml:21:") {
		t.Errorf("a guardian's consent where none is accepted: %v", err)
	}
}

// TestLimitsInRules: what a rule says of signatures, reads and guesses is what its
// examples are held to and what the paraphrase tells.
func TestLimitsInRules(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	src := strings.NewReplacer("dept: zhujian,", "dept: zhujian, signed: true,", "batch: 1", "per_officer_day: 50, probes: 7",
		"spouse_name: value\n", "spouse_name: [value, compare]\n", "examples:\n", `examples:
  - allow: {reads_today: 49, probes: 7, views: {spouse_name: compare}}
  - allow: {probes: 8, views: {spouse_name: value}}
  - deny: {signature: missing, views: {marital_status: value}}
    because: unsigned
  - deny: {reads_today: 50, views: {marital_status: value}}
    because: exhausted
  - allow: {reads_in_case: 9, views: {marital_status: value}}
  - deny: {reads_in_case: 10, views: {marital_status: value}}
    because: exhausted
  - deny: {probes: 8, views: {spouse_name: compare}}
    because: probes
`).Replace(string(readFile(t, "minzheng", "civil-marriage-record.yaml")))
	r, err := rule.ParseRule("r.yaml", []byte(src), v)
	if err != nil || !r.To[0].Signed || r.Limits != (policy.Limits{PerCase: 10, PerOfficerDay: 50, Probes: 7}) {
		t.Fatalf("%+v, %v", r, err)
	}
	for _, lang := range []string{policy.LangZH, policy.LangEN} {
		said := rule.Paraphrase(r, v, lang)
		r.To[0].Signed = false
		if !strings.Contains(said, "50") || !strings.Contains(said, "7") || said == rule.Paraphrase(r, v, lang) {
			t.Errorf("the paraphrase is silent about a limit:\n%s", said)
		}
		r.To[0].Signed = true
	}
}

func TestTooFewExamplesAreRefused(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	src := string(readFile(t, "minzheng", "civil-marriage-record.yaml"))
	head, _, _ := strings.Cut(src, "examples:\n")
	few := head + `examples:
  - allow: {views: {marital_status: value}}
  - allow: {views: {spouse_name: value}}
  - deny: {role: reviewer, views: {marital_status: value}}
    because: operator
  - deny: {views: {photo: value}}
    because: field
`
	if _, err := rule.ParseRule("r.yaml", []byte(few), v); err == nil {
		t.Error("two examples that deny are enough")
	}
	more := few + "  - deny: {authority: missing, views: {spouse_name: value}}\n    because: no_authority\n"
	if _, err := rule.ParseRule("r.yaml", []byte(more), v); err != nil {
		t.Error(err)
	}
}

func TestBundlesAreCheckedAsAWhole(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	a, b := readFile(t, "shuiwu", "income-for-housing.yaml"), readFile(t, "minzheng", "civil-marriage-record.yaml")
	same := []byte(strings.Replace(string(a), "shuiwu-income-01", "shuiwu-income-09", 1))
	for name, files := range map[string]map[string][]byte{
		"none":                  {},
		"same id twice":         {"a.yaml": a, "b.yaml": a},
		"same purpose twice":    {"a.yaml": a, "b.yaml": same},
		"two holders":           {"a.yaml": a, "b.yaml": b},
		"path in a name":        {"../a.yaml": a},
		"not a YAML name":       {"a.txt": a},
		"baseline among rules":  {"a.yaml": a, rule.BaselineFile: readFile(t, "baseline.yaml")},
		"one of the files bad":  {"a.yaml": a, "b.yaml": []byte("rule: x")},
		"baseline of two files": {rule.BaselineFile: readFile(t, "baseline.yaml"), rule.RestrictionsFile: readFile(t, "zhujian", "restrictions.yaml")},
	} {
		if got, err := rule.ParseBundle(files, v); err == nil || len(got.Rules) > 0 || got.Owner() != "" {
			t.Errorf("%s: accepted: %v, %v", name, got, err)
		}
	}
}

func TestBundleEncoding(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{"b.yaml": []byte("b"), "a.yaml": []byte("a")}
	x, err := rule.EncodeBundle(files)
	if err != nil {
		t.Fatal(err)
	}
	y, _ := rule.EncodeBundle(map[string][]byte{"a.yaml": []byte("a"), "b.yaml": []byte("b")})
	if string(x) != string(y) {
		t.Error("the encoding depends on the order of the map")
	}
	for i := range x {
		for _, bit := range []byte{1, 0x80} {
			z := append([]byte(nil), x...)
			z[i] ^= bit
			got, err := rule.DecodeBundle(z)
			if err == nil && string(got["a.yaml"]) == "a" && string(got["b.yaml"]) == "b" {
				t.Errorf("a flip in byte %d is not noticed", i)
			}
		}
	}
	if _, err := rule.DecodeBundle(append(x, 0)); err == nil {
		t.Error("trailing bytes are accepted")
	}
	if _, err := rule.DecodeBundle(x[:len(x)-1]); err == nil {
		t.Error("a truncated bundle is accepted")
	}
	if _, err := rule.EncodeBundle(map[string][]byte{"a.yaml": make([]byte, rule.MaxBundle)}); !errors.Is(err, rule.ErrBundle) {
		t.Errorf("a bundle over the limit: %v", err)
	}
}

// TestNamesInRules: where anybody may ask under a name, wrong ones are guesses, whatever the rule
// shows; the owner is told how many are answered.
func TestNamesInRules(t *testing.T) {
	t.Parallel()
	v, _ := demoVocabulary(t)
	src := strings.Replace(string(readFile(t, "minzheng", "civil-marriage-record.yaml")), "batch: 1", "probes: 7", 1)
	r, err := rule.ParseRule("r.yaml", []byte(src), v)
	if err != nil {
		t.Fatal(err)
	}
	r.Fields = map[exchange.Field][]exchange.View{"marital_status": {{Field: "marital_status", Mode: exchange.Value}}}
	at := slices.IndexFunc(v.Items, func(c exchange.CatalogueItem) bool { return c.Item == r.Item })
	v.Items = slices.Clone(v.Items)
	for _, lang := range []string{policy.LangZH, policy.LangEN} {
		v.Items[at].NameField = ""
		without := rule.Paraphrase(r, v, lang)
		v.Items[at].NameField = "holder_name"
		if named := rule.Paraphrase(r, v, lang); strings.Contains(without, "7") || !strings.Contains(named, "7") {
			t.Errorf("without a name\n%swith one\n%s", without, named)
		}
	}
}
