package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/everyday"
	"xinqiao/policy"
)

// A Directory has the names that officers know for the codes that the ledger holds.
type Directory struct {
	departments, Items, Purposes []policy.Term
	Catalogue                    []exchange.CatalogueItem
	IssuedCodes                  []string
}

// Directory reads the names.
func (c *Reader) Directory(r *web.Request) (d Directory, err error) {
	if c.Audit != nil {
		names, err := c.Audit.Names(r.Context())
		if err != nil {
			return d, fmt.Errorf("read the names of departments and purposes: %w", err)
		}
		d.departments, d.Purposes = names.Departments, names.Purposes
	}
	if c.Catalogue != nil {
		items, err := c.Catalogue.Catalogue(r.Context())
		if err != nil {
			return d, fmt.Errorf("read the catalogue: %w", err)
		}
		d.Catalogue = items
		for _, i := range items {
			d.Items = append(d.Items, policy.Term{Code: string(i.Item), ZH: i.Title, EN: i.TitleEN})
			d.IssuedCodes = append(d.IssuedCodes, i.IssuedCodes...)
		}
	}
	return d, nil
}

// Of returns the terms that a filter parameter takes.
func (d Directory) Of(parameter string) []policy.Term {
	switch parameter {
	case "department", "requester", "holder":
		return d.departments
	case "item":
		return d.Items
	case "purpose":
		return d.Purposes
	case "about":
		return slices.Concat(d.Items, d.Purposes)
	}
	return nil
}

// LookUp returns the terms whose code or name is text, or failing that, those whose name contains it. Letter case
// and character width do not matter.
func LookUp(terms []policy.Term, text string) (found []policy.Term, exact bool) {
	text = foldText(text)
	var partial []policy.Term
	for _, t := range terms {
		zh, en := foldText(t.ZH), foldText(t.EN)
		list := &partial
		if t.Code == text || zh == text || en == text {
			list = &found
		} else if !strings.Contains(zh, text) && !strings.Contains(en, text) && !abbreviates(text, zh) {
			continue
		}
		if !slices.ContainsFunc(*list, func(other policy.Term) bool { return other.Code == t.Code }) {
			*list = append(*list, t)
		}
	}
	if len(found) > 0 {
		return found, true
	}
	return partial, false
}

// abbreviates reports whether short is a Chinese abbreviation of name, as 住建局 is of 住房和城乡建设局, or adds the
// word for an office to it, as 住建局 does to 住建.
func abbreviates(short, name string) bool {
	letters := []rune(strings.TrimRight(short, "局厅委"))
	if len(letters) < 2 || !unicode.Is(unicode.Han, letters[0]) {
		return false
	}
	for _, r := range name {
		if len(letters) > 0 && r == letters[0] {
			letters = letters[1:]
		}
	}
	return len(letters) == 0
}

// Meanings returns the terms that text names. Several words name the terms that match all of them or, if there is no
// such term, any of them.
func Meanings(terms []policy.Term, text string) []policy.Term {
	found, _ := LookUp(terms, text)
	if len(found) > 0 {
		return found
	}
	common := terms
	for word := range strings.FieldsSeq(text) {
		some, _ := LookUp(terms, word)
		if len(some) == 0 {
			return nil
		}
		common, _ = LookUp(common, word)
		found = append(found, some...)
	}
	if len(common) > 0 {
		return common
	}
	return found
}

// resolve returns the codes that an officer means by text. Items and purposes that are no longer listed can still be
// found by their codes.
func resolve(r *web.Request, parameter, text string, terms []policy.Term) (codes []string, _ error) {
	for _, t := range Meanings(terms, text) {
		codes = append(codes, t.Code)
	}
	valid, retires := map[string]bool{"item": exchange.Item(text).Valid(),
		"purpose": exchange.Purpose(text).Valid()}[parameter]
	switch {
	case len(codes) > 0:
		return codes, nil
	case valid, !retires && exchange.Dept(text).Valid() && (len(terms) == 0 || text == string(exchange.Authority)):
		return []string{text}, nil
	case len(terms) == 0:
		return nil, web.Invalid(parameter, "filter.bad", r.T("filter."+parameter))
	}
	return nil, web.Invalid(parameter, "filter.unknown", r.T("filter."+parameter), text)
}

// Names returns what a parameter's text stands for, or the text if the directory has nothing for it.
func (d Directory) Names(r *web.Request, parameter, text string) string {
	const most = 8
	var names []string
	for _, t := range Meanings(d.Of(parameter), text) {
		names = append(names, r.Term(t))
	}
	if len(names) > most {
		names = append(names[:most], r.T("filter.others", len(names)-most))
	}
	return cmp.Or(strings.Join(names, r.T("filter.or")), text)
}

func foldText(s string) string { return strings.ToLower(width.Fold.String(s)) }

// OperatorOf returns the ID of this department's operator with a name, or "" if nobody has it.
func OperatorOf(r *web.Request, name string) (string, error) {
	found := r.OperatorsNamed(name)
	if len(found) < 2 {
		return string(cmp.Or(found...)), nil
	}
	var names []string
	for _, id := range found {
		names = append(names, r.OperatorName("", id))
	}
	return "", web.Invalid("", "filter.namesakes", strings.Join(names, r.T("comma")))
}

// Everyday returns the codes of the items that the catalogue's search finds by name, as a value of the parameter item.
func (d Directory) Everyday(text string) string {
	words := everyday.Parse(text)
	var codes []string
	for i, item := range d.Catalogue {
		if len(words) > 0 && len(words.WithoutItem(&d.Catalogue[i])) == 0 {
			codes = append(codes, string(item.Item))
		}
	}
	return strings.Join(codes, " ")
}
