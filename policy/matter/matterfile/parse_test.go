package matterfile_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

const sample = `matter: 000725001000
lead: zhujian
title: {zh: 公租房, en: Housing}
purpose: housing-eligibility
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
  - {role: spouse, title: {zh: 配偶, en: Spouse}, min: 0}
steps:
  - {id: pay, title: {zh: 发放, en: Pay}, department: renshe, after: [decide], working_days: 3}
  - {id: decide, title: {zh: 核定, en: Decide}, department: zhujian, working_days: 5}
needs:
  - id: household
    title: {zh: 户籍, en: Household}
    parties: [applicant]
    type: household-register
    origin: exchange
    holder: gongan
    item: population/household-record
    views: {name: value, birth_date: {predicate: ["age>=18"]}}
    basis: consent
  - id: photo
    title: {zh: 照片, en: Photograph}
    parties: [applicant, spouse]
    type: photo
    origin: upload
form:
  - {id: name, title: {zh: 姓名, en: Name}, party: applicant, from: household.name}
`

func parse(t *testing.T, text string) matterfile.File {
	t.Helper()
	f, err := matterfile.Parse("m.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestParse(t *testing.T) {
	f := parse(t, sample)
	if f.Matter != "000725001000" || f.Parties[0].Min != 1 || f.Parties[1].Min != 0 || f.Parties[1].Max != 1 {
		t.Errorf("code or parties: %+v", f)
	}
	if f.Steps[0].ID != "decide" || f.Steps[1].Purpose != "housing-eligibility" {
		t.Errorf("steps are not in order, or lack the matter's purpose: %+v", f.Steps)
	}
	want := []exchange.View{{Field: "name", Mode: exchange.Value},
		{Field: "birth_date", Mode: exchange.Predicate, Predicate: "age>=18"}}
	if !slices.Equal(f.Needs[0].Views, want) || f.Form[0].Need != "household" || f.Form[0].From != "name" {
		t.Errorf("views or form: %+v", f)
	}
	if windows := parse(t, "\ufeff"+strings.ReplaceAll(sample, "\n", "\r\n")); !reflect.DeepEqual(windows, f) {
		t.Errorf("as Notepad saves it: %+v", windows)
	}
}

func TestParseErrorsNameLineAndFix(t *testing.T) {
	for _, c := range []struct {
		old, new string
		line     int
		want     string
	}{
		{"\nlead:", "\rlead:", 1, "ends in CR alone"},
		{"lead:", "leader: x\nlead:", 2, `unknown key "leader"`},
		{"000725001000", "72", 1, "6 to 31 digits"},
		{"role: spouse", "role: applicant", 7, "appears twice"},
		{"min: 0", "min: 3, max: 2", 7, "max is below min"},
		{"en: Applicant}}", "en: Applicant}, min: 0}", 6, "every party is optional"},
		{"working_days: 5", "working_days: 5, after: [pay]", 9, "cycle, pay -> decide -> pay"},
		{"[decide]", "[pay]", 9, "cycle, pay -> pay"},
		{"[decide]", "[decision]", 9, `unknown step "decision"`},
		{"working_days: 5", "working_days: 5, optional: true", 9, "required step pay waits for optional step decide"},
		{"working_days: 3", "working_days: 0", 9, "from 1 to 250"},
		{"id: photo", "id: household", 21, "appears twice"},
		{"[applicant]", "[child]", 14, `unknown party "child"`},
		{"holder: gongan", "holder: zhujian", 17, "use origin: own"},
		{"holder: gongan", "holder: renshe\n    step: pay", 17, "renshe would ask itself"},
		{"origin: upload", "origin: paper", 25, `unknown origin "paper"`},
		{"origin: upload", "origin: upload\n    holder: gongan", 26, `unknown key "holder"`},
		{"origin: upload", "origin: upload\n    exception: {reason: 补录}", 26, `"until" is missing`},
		{"population/household-record", "deposit/lease", 18, "origin: deposit"},
		{"origin: upload", "origin: upload\n    must_exist: true", 26, `unknown key "must_exist"`},
		{`name: value, birth_date: {predicate: ["age>=18"]}}`,
			`name: {predicate: ["count(name)>=1"]}}` + "\n    must_exist: true", 20, "totals do not show"},
		{"name: value", "name: compare", 19, "no value to compare"},
		{"basis: consent", "basis: statutory_duty", 20, "cites a statute"},
		{"basis: consent", "basis: consent\n    params: {year: last-yaer}", 21, "last-year"},
		{"household.name", "household.birth_date", 27, "never fills a field"},
		{"household.name", "photo.name", 27, "no values to fill in"},
		{"party: applicant", "party: spouse", 27, "not obtained for spouse"},
		{"公租房", "\xb9\xab\xd7\xe2\xb7\xbf", 3, "save the file as UTF-8"},
		{"form:\n", "form:\n" + manyFields(matterfile.MaxFields), 27 + matterfile.MaxFields, "the limit is 128"},
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			text := strings.ReplaceAll(strings.Replace(sample, c.old, c.new, 1), "\n", newline)
			_, err := matterfile.Parse("m.yaml", []byte(text))
			if e, ok := errors.AsType[*rule.Error](err); !ok || e.Line != c.line || !strings.Contains(e.Msg, c.want) {
				t.Errorf("want %q in line %d, got: %v", c.want, c.line, err)
			}
		}
	}
}

func manyFields(n int) (text string) {
	for i := range n {
		text += fmt.Sprintf("  - {id: f%d, title: {zh: 项, en: Field}, party: applicant}\n", i)
	}
	return text
}

func TestParseBundle(t *testing.T) {
	if _, err := matterfile.ParseBundle("renshe", 1, map[string][]byte{"a.yaml": []byte(sample)}); err == nil ||
		!strings.Contains(err.Error(), "only the lead publishes") {
		t.Errorf("another department's matter: %v", err)
	}
	twice := map[string][]byte{"a.yaml": []byte(sample), "b.yaml": []byte(sample)}
	if _, err := matterfile.ParseBundle("zhujian", 1, twice); err == nil ||
		!strings.Contains(err.Error(), "also defined in a") {
		t.Errorf("one matter in two files: %v", err)
	}
}

func TestParamsAt(t *testing.T) {
	need := matter.Need{Params: exchange.Params{"a": "last-year", "b": "this-year", "c": "last-24-months",
		"d": "last-month", "e": "2020"}}
	got := need.ParamsAt(time.Date(2026, 12, 31, 16, 0, 0, 0, time.UTC)) // the new year in Beijing
	want := exchange.Params{"a": "2026", "b": "2027", "c": "2025-01/2026-12", "d": "2026-12/2026-12", "e": "2020"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
}

// FuzzParse checks what the case engine relies on in every definition that parses.
func FuzzParse(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte(strings.Replace(sample, "basis: consent", "basis: consent\n    params: {months: last-3-months}", 1)))
	f.Fuzz(func(t *testing.T, src []byte) {
		d, err := matterfile.Parse("m.yaml", src)
		if err != nil {
			return
		}
		var earlier []string
		for _, s := range d.Steps {
			if slices.ContainsFunc(s.After, func(id string) bool { return !slices.Contains(earlier, id) }) {
				t.Errorf("step %s comes before one that it waits for", s.ID)
			}
			earlier = append(earlier, s.ID)
		}
		for _, n := range d.Needs {
			obtainer, _ := d.Obtainer(n)
			asks := n.Origin == matter.Exchange || n.Origin == matter.Deposit
			if n.ID == "" || len(n.Parties) == 0 || slices.Contains(n.Holders, obtainer) ||
				asks && (len(n.Holders) == 0 || len(n.Views) == 0 || !n.Item.Valid()) {
				t.Errorf("need %+v", n)
			}
		}
	})
}

func BenchmarkParse(b *testing.B) {
	for b.Loop() {
		if _, err := matterfile.Parse("m.yaml", []byte(sample)); err != nil {
			b.Fatal(err)
		}
	}
}
