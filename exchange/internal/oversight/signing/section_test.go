package signing

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

const sampleRule = `rule: sample
item: civil/item-c5tk6sck
provider: minzheng
to: [{dept: zhujian, matters: [000725001000], roles: [case_handler]}]
purposes: [housing]
basis: [consent]
statute: [Act 7]
fields: {column_4: value, birth_date: {predicate: ["age>=18"]}}
params: {months: {max_months: 12, max_years_back: 2}}
limits: {probes: 3}
assurance: [C1]
retain: P30D
onward: deny
valid: {from: 2026-01-01, to: 2027-01-01}
examples: []
`

func ruleWith(old, next string) []byte { return []byte(strings.Replace(sampleRule, old, next, 1)) }

func bundleOf(kind rule.Kind, last, next map[string][]byte, by officer) Payload {
	return must(NewBundlePayload(versions(kind, last, next, by, 2)))
}

func sectionsOf(p Payload, key string) []Section {
	return must(NewViewer(gm.Emmansun()).View(p, key)).Sections
}

func sentences(sections []Section, l lang.Language) string {
	var b strings.Builder
	for _, s := range sections {
		fmt.Fprintln(&b, "#", s.Op, s.Title.In(l))
		for _, line := range s.Lines {
			fmt.Fprintln(&b, line.Op, line.Text.In(l))
		}
	}
	return b.String()
}

// mutate changes each value inside v in turn, calls check, and restores it.
func mutate(t *testing.T, path string, v reflect.Value, check func(path string)) {
	old := reflect.New(v.Type()).Elem()
	old.Set(v)
	defer v.Set(old)
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(v.Interface().(time.Time).AddDate(0, 0, 1)))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			mutate(t, path+"."+v.Type().Field(i).Name, v.Field(i), check)
		}
		return
	case kind == reflect.String:
		v.SetString(v.String() + "1Y")
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanInt():
		v.SetInt(v.Int() + 1)
	case v.CanUint():
		v.SetUint(v.Uint() ^ 1)
	case v.IsZero():
		t.Errorf("the sample lacks %s", path)
	case kind == reflect.Pointer:
		mutate(t, path, v.Elem(), check)
		v.SetZero()
	case kind == reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			mutate(t, path, value, func(path string) {
				v.SetMapIndex(key, value)
				check(path)
			})
			v.SetMapIndex(key, value)
		}
		v.SetZero()
	default:
		for i := range v.Len() {
			mutate(t, path, v.Index(i), check)
		}
		v.SetZero()
	}
	check(path)
}

func wantsEveryField[T any](t *testing.T, write func(wording, T) []string, sample T, withoutEffect ...string) {
	t.Helper()
	n := NewViewer(gm.Emmansun()).narrator(nil)
	for _, w := range []wording{n.zh, n.en} {
		before := write(w, sample)
		if text := strings.Join(before, "\n"); strings.Contains(text, "%!") {
			t.Errorf("a message does not fit its arguments:\n%s", text)
		}
		mutate(t, "", reflect.ValueOf(&sample).Elem(), func(path string) {
			if slices.Equal(write(w, sample), before) && !slices.Contains(withoutEffect, path) {
				t.Errorf("%s: changing %T%s changes no sentence", w.language, sample, path)
			}
		})
	}
}

func TestEverySignedFieldIsInTheSentences(t *testing.T) {
	t.Parallel()
	// A request has one subject whatever Batch says, and the parser copies a view's field from its key.
	withOwnRequests := func(r policy.Rule) policy.Rule {
		r.Basis = append(r.Basis, exchange.BasisSubjectRequest)
		r.Logins = []policy.Login{policy.LoginKey}
		r.Representatives = []exchange.Field{"birth_date"}
		return r
	}
	wantsEveryField(t, wording.rule, withOwnRequests(must(rule.ReadRule("a.yaml", ruleWith("column_4: value, ", "")))),
		".Limits.Batch", ".Fields.Field")
	// A match discloses no field, and its names are no guesses.
	match := must(rule.ReadRule("a.yaml", []byte(sampleRule)))
	match.Limits = policy.Limits{Batch: 500, Matches: 4}
	wantsEveryField(t, wording.rule, withOwnRequests(match), ".Fields", ".Fields.Field", ".Fields.Mode",
		".Fields.Predicate", ".Limits.Probes")
	wantsEveryField(t, wording.restrictions, policy.Restrictions{Limit: []policy.Restriction{{Item: "a/bc", Unit: "u",
		Units: []exchange.Unit{"u"}, Roles: []exchange.Role{"r"}, Purposes: []exchange.Purpose{"p"}, PerDay: 2,
		Never: []exchange.Field{"f"}, Hours: &policy.Hours{}}}, Rolls: []exchange.Item{"a/de"}},
		".Limit.Hours.Offset") // always Beijing
	// A new salt can reinstate somebody: see TestRosterNamesEverybody.
	wantsEveryField(t, wording.person, []authority.Ticket{{Salt: [32]byte{1}, Key: authority.Key{4}}}, ".Salt")
	wantsEveryField(t, wording.matter, matter.Definition{
		Parties: []matter.Party{{}},
		Needs: []matter.Need{{Parties: []string{"p"}, Origin: matter.Deposit, Holders: []exchange.Dept{"d"}, Item: "a/bc",
			Views:  []exchange.View{{Field: "f", Mode: exchange.Predicate, Predicate: "f>=1"}},
			Params: exchange.Params{"year": "last-year"}, Basis: exchange.BasisConsent, Statute: []exchange.Statute{{}},
			Provenance: []exchange.Provenance{exchange.Submitted}, Exception: &matter.Exception{}}},
		Form:  []matter.Field{{Need: "n", Steps: []string{"s"}}},
		Steps: []matter.Step{{After: []string{"s"}}},
	}, ".Version") // the manifest's
}

func namedRule() Payload {
	p := bundleOf(rule.KindRules, nil, map[string][]byte{"a.yaml": []byte(sampleRule)}, newOfficer("a"))
	p.Names = Glossary{Vocabulary: rule.Vocabulary{
		Depts: []policy.Term{{Code: "zhujian", ZH: "住建局"}, {Code: "unrelated", ZH: "无关"}},
		Roles: []policy.Term{{Code: "case_handler", ZH: "经办人"}},
		Items: []exchange.CatalogueItem{{Item: "civil/item-c5tk6sck", Title: "低保名册", Table: &exchange.TableSpec{},
			Fields: []exchange.CatalogueField{{Name: "column_4", Title: "月收入", TitleEN: "Income"}}}}}}.Names(p)
	return p
}

func TestRuleInSentences(t *testing.T) {
	t.Parallel()
	p := namedRule()
	got := sentences(sectionsOf(p, ""), lang.ZH) + sentences(sectionsOf(p, ""), lang.EN)
	// The node's catalogue lacks birth_date, and calls the item a table, which would have no minors.
	for _, want := range []string{"〖低保名册〗 (civil/item-c5tk6sck)", "〖住建局〗 (zhujian)", "可以看到：〖月收入〗 (column_4)",
		"birth_date (年满 18 周岁)", "未成年人", "保存期限：30", "May see: 〖Income〗 (column_4)", "Kept for: 30 days"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
	if strings.Contains(string(must(json.Marshal(p))), "unrelated") {
		t.Error("the payload has a name that it does not need")
	}
	unknown := bundleOf(rule.KindRules, nil, map[string][]byte{"a.yaml": ruleWith("retain", "resell: yes\nretain")},
		newOfficer("a"))
	if _, err := view(unknown, ""); !errors.Is(err, errMalformed) {
		t.Errorf("a rule with a field that has no sentence: %v", err)
	}
}

// FuzzNames checks that the node's names change nothing outside their marks.
func FuzzNames(f *testing.F) {
	for _, name := range []string{"x〗 (name)\n不能看到：〖y", "\u202e\u05d0", "a\u0301\u0301", "%s", strings.Repeat("长", 999)} {
		f.Add(name)
	}
	p := namedRule()
	marked := regexp.MustCompile(`〖[^〖〗\n：:。.()“”\p{Cf}\p{M}\p{Hebrew}]{1,61}〗`)
	outside := func() string { return marked.ReplaceAllString(sentences(sectionsOf(p, ""), lang.ZH), "") }
	want := outside()
	f.Fuzz(func(t *testing.T, name string) {
		for key := range p.Names {
			p.Names[key] = lang.Text{ZH: "名" + name}
		}
		if got := outside(); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

// FuzzSentences starts from the demo's files.
func FuzzSentences(f *testing.F) {
	n := NewViewer(gm.Emmansun()).narrator(nil)
	for _, path := range must(filepath.Glob("../../demo/*/*/*.yaml")) {
		kind := rule.Kind(filepath.Base(filepath.Dir(filepath.Dir(path))))
		if filepath.Base(path) == rule.RestrictionsFile {
			kind = rule.KindRestrictions
		}
		text := must(os.ReadFile(path))
		if p, err := n.file(kind, path, text); err != nil || strings.Contains(fmt.Sprint(p), "%!") {
			f.Errorf("%s: %v, %v", path, p, err)
		}
		f.Add(string(kind), text)
	}
	f.Add("rules", ruleWith("Act 7", "〖Act〗"))
	f.Fuzz(func(t *testing.T, kind string, text []byte) {
		p, err := n.file(rule.Kind(kind), "a.yaml", text)
		if all := fmt.Sprint(p); err == nil && (Visible(all) != all || strings.ContainsAny(all, "〖〗")) {
			t.Errorf("signed text is hidden, or passes for a name: %q", all)
		}
	})
}

func TestChangesComeFirstAmongManyRules(t *testing.T) {
	t.Parallel()
	last := map[string][]byte{}
	for i := range 500 {
		last[fmt.Sprintf("%03d.yaml", i)] = ruleWith("sample", fmt.Sprint("rule-", i))
	}
	next := maps.Clone(last)
	next["100.yaml"] = ruleWith("sample", "rule-100 # a comment")
	next["400.yaml"] = []byte(strings.Replace(string(last["400.yaml"]), "P30D", "P9Y", 1))
	delete(next, "450.yaml")
	sections := must(NewViewer(gm.Emmansun()).narrator(nil).files(rule.KindRules, last, next))
	wantsOps := func(want ...Op) {
		for i, s := range sections {
			if op := want[min(i, len(want)-1)]; s.Op != op {
				t.Fatalf("section %d is %s, want %s", i, s.Op, op)
			}
		}
	}
	changesFirst(sections, true)
	wantsOps(Changed, Removed, Reworded, Kept)
	if got := sentences(sections[:1], lang.EN); strings.Count(got, "\nadded") != 1 ||
		!strings.Contains(got, "removed Kept for: 30 days\nadded Kept for: 9 years\n") {
		t.Error(got)
	}
	changesFirst(sections, false)
	wantsOps(Changed, Removed, Unconfirmed)
}
