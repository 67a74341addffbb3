package demo

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

//go:embed rules
var ruleFiles embed.FS

// rules returns every holder's shipped rules.
func rules() ([]policy.Rule, error) {
	vocabulary := rule.Vocabulary{}
	for _, d := range demodata.Departments() {
		vocabulary.Depts = append(vocabulary.Depts, policy.Term{Code: string(d.Dept), ZH: d.Name, EN: d.NameEN})
		vocabulary.Items = append(vocabulary.Items, demodata.Catalogue(d.Dept)...)
	}
	raw, err := ruleFiles.ReadFile("rules/" + rule.BaselineFile)
	if err != nil {
		return nil, err
	}
	baseline, err := rule.ParseBaseline(rule.BaselineFile, raw, vocabulary)
	if err != nil {
		return nil, err
	}
	vocabulary = vocabulary.WithBaseline(baseline)
	var all []policy.Rule
	for _, d := range demodata.Departments() {
		files, err := filesOf(d.Dept)
		if err != nil {
			return nil, err
		}
		delete(files, rule.RestrictionsFile)
		own := vocabulary
		own.Items = append(demodata.Catalogue(d.Dept),
			vocabulary.Items...) // several departments hold deposits under one name
		bundle, err := rule.ParseBundle(files, own)
		if err != nil {
			return nil, fmt.Errorf("rules of %s: %w", d.Dept, err)
		}
		all = append(all, bundle.Rules...)
	}
	return all, nil
}

// filesOf returns a department's shipped rule files by name.
func filesOf(dept exchange.Dept) (map[string][]byte, error) {
	names, err := ruleFiles.ReadDir("rules/" + string(dept))
	if errors.Is(err, fs.ErrNotExist) {
		return bystanderRules(dept), nil
	}
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, entry := range names {
		if files[entry.Name()], err = ruleFiles.ReadFile("rules/" + string(dept) + "/" + entry.Name()); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// ReadsPerConsent is how many reads the shipped rules allow in a case, and so a consent to carry.
const ReadsPerConsent = 10

// Subsidy is the i-th case of a subsidy in which 人社 asks 税务 whether an income
// lies under a bound: the consent to register, and the question to ask under it.
// It repeats after as many cases as there are certificates.
func (p *Population) Subsidy(i int) (exchange.ConsentForm, exchange.Question) {
	records := p.Records(demodata.Shuiwu)
	subject := records[i%len(records)].Subject
	view := exchange.View{Field: "taxable_income", Mode: exchange.Predicate, Predicate: "taxable_income<=120000"}
	number := exchange.Case(fmt.Sprintf("RS-2026-%04d", i))
	form := consentFor(subject, number, ReadsPerConsent)
	form.Provider, form.Matter, form.Purposes = demodata.Shuiwu, "000714003000", []exchange.Purpose{"social-subsidy"}
	form.Views = []exchange.ItemView{{Item: demodata.IncomeCertificate, View: view}}
	form.NotAfter = form.NotAfter.Truncate(24 * time.Hour)
	return form, requestUnder(form.Covered, "")
}

// Housing is the i-th case like that of the story: 住建 asks 民政 for two fields of
// a marriage record.
func (p *Population) Housing(i int) (exchange.ConsentForm, exchange.Question) {
	return p.HousingAbout(i%len(p.Records(demodata.Minzheng)), i)
}

// HousingAbout is the i-th case, about the person of one of the marriage records.
func (p *Population) HousingAbout(record, i int) (exchange.ConsentForm, exchange.Question) {
	subject, number := p.Records(demodata.Minzheng)[record].Subject, exchange.Case(fmt.Sprintf("ZJ-2026-%06d", i))
	form := consentFor(subject, number, ReadsPerConsent)
	return form, requestUnder(form.Covered, "")
}

// Sized returns the population with texts of these many bytes in the first marriage records,
// in the place of a name that Housing asks for.
func (p *Population) Sized(bytes []int) *Population {
	records := slices.Clone(p.records[demodata.Minzheng])
	for i, n := range bytes {
		records[i].Fields = slices.Clone(records[i].Fields)
		for j := range records[i].Fields {
			if f := &records[i].Fields[j]; f.Field == "spouse_name" {
				f.Value = strings.Repeat("x", n)
			}
		}
	}
	sized := &Population{subjects: p.subjects, records: maps.Clone(p.records)}
	sized.records[demodata.Minzheng] = records
	return sized
}
