package policydraft

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
)

const oddMatter = `matter: 000714003000 # 事项
lead: renshe
title:
  zh: 补贴 # 全称
  en: "Subsidy"
purpose: subsidy
parties: [{role: applicant, title: {zh: "申请人", en: 'It''s me'}, min: 2}]
needs:
- optional: true # 可不交
  id: lease
  title: {zh: 合同, en: Lease}
  type: lease
  origin: upload
  parties:
  - applicant
# 第二项
- title: {zh: 收入, en: Income}
  id: income
  parties: [applicant]
  type: income
  origin: own
`

func parseMatter(t *testing.T, text []byte) matter.Definition {
	t.Helper()
	f, err := matterfile.Parse("a.yaml", text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return f.Definition
}

func matterEdits() map[string]func(*matter.Definition) {
	title := matter.Text{ZH: `甲: "乙", {丙} \ 𬱖`, EN: "no"}
	return map[string]func(*matter.Definition){
		"nothing": func(*matter.Definition) {},
		"settings": func(d *matter.Definition) {
			d.Title = title
			d.Parties[0].Title = title
			d.Parties[0].Min = 1
			for i := range d.Needs {
				d.Needs[i].Title = title
				d.Needs[i].Optional = !d.Needs[i].Optional
			}
			for i := range d.Form {
				d.Form[i].Title = title
				d.Form[i].Required = !d.Form[i].Required
				d.Form[i].Need, d.Form[i].From = "", ""
			}
		},
		"additions": func(d *matter.Definition) {
			d.Parties = append(d.Parties, matter.Party{Role: "agent", Title: title, Max: 2})
			d.Needs[0].Parties = append(d.Needs[0].Parties, "agent")
			d.Needs = append(d.Needs, matter.Need{ID: "new", Title: title, Parties: []string{"agent"}, Type: "t",
				Origin: matter.Exchange, Holders: []exchange.Dept{"shuiwu"}, Item: "tax/income", MustExist: true,
				Views: []exchange.View{{Field: "z", Mode: exchange.Value},
					{Field: "a", Mode: exchange.Predicate, Predicate: "a<=5"}}, Params: exchange.Params{"year": "2025"},
				Basis: exchange.BasisStatutoryDuty, Statute: []exchange.Statute{{Act: "法", Article: "7", Duty: "审核"}}},
				matter.Need{ID: "paper", Title: title, Parties: []string{"agent"}, Type: "t", Origin: matter.Upload,
					Exception: &matter.Exception{Reason: "未补录", Until: "2030-01-01"}})
			d.Form = append(d.Form, matter.Field{ID: "z", Title: title, Party: "agent", Need: "new", From: "z"})
		},
		"removals": func(d *matter.Definition) {
			d.Needs = slices.Delete(d.Needs, 0, 1)
			d.Form = nil
		},
	}
}

func TestRewriteMatterKeepsTheRest(t *testing.T) {
	t.Parallel()
	texts := []string{oddMatter, "\ufeff" + strings.ReplaceAll(oddMatter, "\n", "\r\n")}
	paths, _ := filepath.Glob("../../../demo/matters/*/*.yaml")
	if len(paths) == 0 {
		t.Fatal("the demo's matters have moved")
	}
	for _, path := range paths {
		text, _ := os.ReadFile(path) // an empty text does not parse
		texts = append(texts, string(text))
	}
	for name, edit := range matterEdits() {
		for i, text := range texts {
			want := parseMatter(t, []byte(text))
			edit(&want)
			got, err := rewriteMatter([]byte(text), parseMatter(t, []byte(text)), want)
			if err != nil {
				t.Errorf("%s of text %d: %v", name, i, err)
				continue
			}
			if diff := cmp.Diff(want, parseMatter(t, got)); diff != "" || name == "nothing" && string(got) != text ||
				strings.Count(string(got), "# ") != strings.Count(text, "# ") {
				t.Errorf("%s: %s\n%s", name, diff, got)
			}
		}
	}
}

func TestRewriteMatterCreates(t *testing.T) {
	t.Parallel()
	want := parseMatter(t, []byte(oddMatter))
	matterEdits()["additions"](&want)
	got, err := rewriteMatter(nil, matter.Definition{}, want)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, parseMatter(t, got)); diff != "" {
		t.Errorf("%s\n%s", diff, got)
	}
}
