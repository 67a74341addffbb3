package web

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// Discloses says what a view discloses of its field.
func (l Locale) Discloses(item *exchange.CatalogueItem, v exchange.View) string {
	if zh, en, ok := item.DescribeTotal(v); ok {
		return l.Either(zh, en)
	}
	signs := strings.NewReplacer(">=", "≥ ", "<=", "≤ ", ">", "> ", "<", "< ")
	if at := strings.IndexAny(v.Predicate, "<>"); at > 0 {
		switch v.Predicate[:at] {
		case "age":
			return l.T("catalogue.predicate.age", signs.Replace(v.Predicate[at:]))
		case string(v.Field):
			return l.T("catalogue.predicate.value", signs.Replace(v.Predicate[at:]))
		}
	}
	return strings.TrimSpace(l.T("mode."+v.Mode.String()) + " " + v.Predicate)
}

// Condition words a predicate on a field whose item is not at hand.
func (l Locale) Condition(field, title, predicate string) string {
	f := exchange.CatalogueField{Name: exchange.Field(field), Title: title, TitleEN: title}
	item := exchange.CatalogueItem{Fields: []exchange.CatalogueField{f}}
	return l.Discloses(&item, exchange.View{Field: f.Name, Mode: exchange.Predicate, Predicate: predicate})
}

// WithoutCodes removes from a rule's paraphrase the codes that only its signers need.
func (l Locale) WithoutCodes(text string, rule policy.Rule) string {
	departments := []exchange.Dept{rule.Provider}
	for _, to := range rule.To {
		departments = append(departments, to.Dept)
	}
	for _, dept := range departments {
		text = strings.ReplaceAll(text, " ("+string(dept)+l.Either(") ", ")"), "")
		text = strings.ReplaceAll(text, " ("+string(dept)+")", "")
	}
	for _, views := range rule.Fields {
		for _, v := range views {
			if v.Mode == exchange.Predicate { // the paraphrase already has totals in words
				text = strings.ReplaceAll(text, "("+v.Predicate+")", "("+l.Discloses(&exchange.CatalogueItem{}, v)+")")
			}
		}
	}
	return text
}
