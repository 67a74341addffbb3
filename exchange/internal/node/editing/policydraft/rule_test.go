package policydraft

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

const handWritten = `# 经局务会同意
rule: income-01
item: tax/income
provider: shuiwu
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]} # 函 12 号
purposes: [housing]
basis: [consent]
confirm: required
watch: allowed
fields:
  name: value # 核对用
  amount: never
params: {months: {max_months: 12, max_years_back: 0}}
limits: {per_case: 10, batch: 1}
retain: P2W
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {name: value}}
  - allow: {views: {name: mask}}
  - deny: {views: {amount: value}}
    because: field
  - deny: {dept: renshe, views: {name: value}}
    because: no_rule
  - deny: {at: 2126-01-01, views: {name: value}}
    because: rule_expired
`

func testBook(t *testing.T, text string) book {
	t.Helper()
	value := []exchange.Mode{exchange.Value}
	vocabulary := rule.Vocabulary{Law: profile.Profile{Guesses: 5},
		Depts:    []policy.Term{{Code: "shuiwu"}, {Code: "zhujian"}, {Code: "renshe"}},
		Matters:  []policy.Term{{Code: "000725001000"}, {Code: "000714003000"}},
		Purposes: []policy.Term{{Code: "housing"}}, Roles: []policy.Term{{Code: "case_handler"}, {Code: "supervisor"}},
		Items: []exchange.CatalogueItem{{Item: "tax/income", Holder: "shuiwu",
			Params: []exchange.Param{{Name: "months", Type: exchange.ParamMonths}},
			Fields: []exchange.CatalogueField{{Name: "name", Modes: value},
				{Name: "amount", Modes: value, Predicates: []string{"amount<=5"}}}}}}
	if _, err := rule.ParseRule("a.yaml", []byte(text), vocabulary); err != nil {
		t.Fatal(err)
	}
	texts := map[string][]byte{"a.yaml": []byte(text)}
	b := book{vocabulary: vocabulary, texts: texts, read: readRule}
	b.rules = b.parse(texts)
	return b
}

func TestRewriteChangesOnlyWhatDiffers(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*policy.Rule){
		"nothing": func(*policy.Rule) {},
		"fields": func(r *policy.Rule) {
			r.Fields = map[exchange.Field][]exchange.View{"amount": {{Field: "amount", Mode: exchange.Value}}}
		},
		"recipient": func(r *policy.Rule) { r.To[0].Dept, r.To[0].Signed = "renshe", true },
		"period":    func(r *policy.Rule) { r.NotAfter = r.NotAfter.AddDate(1, 0, 0) },
		"limits": func(r *policy.Rule) {
			r.Limits.PerCase, r.Limits.PerOfficerDay = 0, 5
			r.Params["months"] = policy.ParamLimit{MaxMonths: 3, MaxYearsBack: 2}
		},
		"basis": func(r *policy.Rule) {
			r.Basis, r.Statute, r.Confirm = []exchange.BasisKind{exchange.BasisStatutoryDuty}, []string{`办法: "七" #1`}, false
		},
	} {
		for _, text := range []string{handWritten, "\ufeff" + strings.ReplaceAll(handWritten, "\n", "\r\n")} {
			b, want := testBook(t, text), testBook(t, text).rules["a.yaml"]
			edit(&want)
			err := b.put(want)
			got := string(b.texts["a.yaml"])
			if err != nil || !reflect.DeepEqual(b.rules["a.yaml"], want) || strings.Count(got, "# ") != 3 ||
				name == "nothing" && got != text {
				t.Errorf("%s: %v\n%s", name, err, got)
			}
		}
	}
}

func TestPermitFollowsTheMatters(t *testing.T) {
	t.Parallel()
	view := exchange.View{Field: "amount", Mode: exchange.Predicate, Predicate: "amount<=5"}
	for requester, file := range map[exchange.Dept]string{"zhujian": "a.yaml", "renshe": "tax-income-01.yaml"} {
		b := testBook(t, handWritten)
		d := matter.Definition{Matter: "000714003000", Lead: requester, Purpose: "housing", Needs: []matter.Need{{
			Item: "tax/income", Holders: []exchange.Dept{"shuiwu"}, Basis: exchange.BasisStatutoryDuty,
			Params:  exchange.Params{"months": "last-60-months"},
			Statute: []exchange.Statute{{Act: "办法", Article: "第七条"}}}}}
		wanted := policy.GrantItem{Views: []exchange.View{view}, Purposes: []exchange.Purpose{"housing"}}
		err := b.put(b.permit(b.item("tax/income"), requester, wanted, time.Now(), time.Now().AddDate(1, 0, 0),
			[]matter.Definition{d}))
		r := b.rules[file]
		if err != nil || !slices.Contains(r.To[0].Matters, d.Matter) || len(r.To[0].Roles) != 1 ||
			!r.PermitsParam("months", d.Needs[0].ParamsAt(time.Now())["months"], time.Now()) ||
			!slices.Equal(r.Fields["amount"], wanted.Views) || !slices.Equal(r.Statute, []string{"办法 第七条"}) {
			t.Errorf("%s: %v\n%s", requester, err, b.texts[file])
		}
	}
}
