package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

// A directory has the names that officers know for the codes that the ledger holds.
type directory struct {
	departments, items, purposes []policy.Term
	issuedCodes                  []string
}

func (c *console) directory(r *http.Request) (d directory, err error) {
	if c.cfg.Audit != nil {
		names, err := c.cfg.Audit.Names(r.Context())
		if err != nil {
			return d, fmt.Errorf("read the names of departments and purposes: %w", err)
		}
		d.departments, d.purposes = names.Departments, names.Purposes
	}
	if c.cfg.Catalogue != nil {
		items, err := c.cfg.Catalogue.Catalogue(r.Context())
		if err != nil {
			return d, fmt.Errorf("read the catalogue: %w", err)
		}
		for _, i := range items {
			d.items = append(d.items, policy.Term{Code: string(i.Item), ZH: i.Title, EN: i.TitleEN})
			d.issuedCodes = append(d.issuedCodes, i.IssuedCodes...)
		}
	}
	return d, nil
}

// of returns the terms that a filter parameter takes.
func (d directory) of(parameter string) []policy.Term {
	switch parameter {
	case "department", "requester", "holder":
		return d.departments
	case "item":
		return d.items
	case "purpose":
		return d.purposes
	case "about":
		return slices.Concat(d.items, d.purposes)
	}
	return nil
}

func termName(t policy.Term, l lang.Language) string {
	return cmp.Or(lang.Text{ZH: t.ZH, EN: t.EN}.In(l), t.Code)
}

// lookUp returns the terms whose code or name is text, or failing that, those whose name contains it. Letter case
// and character width do not matter.
func lookUp(terms []policy.Term, text string) (found []policy.Term, exact bool) {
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

// meanings returns the terms that text names. Several words name the terms that match all of them or, if there is no
// such term, any of them.
func meanings(terms []policy.Term, text string) []policy.Term {
	found, _ := lookUp(terms, text)
	if len(found) > 0 {
		return found
	}
	common := terms
	for word := range strings.FieldsSeq(text) {
		some, _ := lookUp(terms, word)
		if len(some) == 0 {
			return nil
		}
		common, _ = lookUp(common, word)
		found = append(found, some...)
	}
	if len(common) > 0 {
		return common
	}
	return found
}

// resolve returns the codes that an officer means by text. Items and purposes that are no longer listed can still be
// found by their codes.
func (c *console) resolve(r *http.Request, parameter, text string, terms []policy.Term) (codes []string, _ refusal) {
	for _, t := range meanings(terms, text) {
		codes = append(codes, t.Code)
	}
	valid, retires := map[string]bool{"item": exchange.Item(text).Valid(),
		"purpose": exchange.Purpose(text).Valid()}[parameter]
	switch {
	case len(codes) > 0:
		return codes, ""
	case valid, !retires && exchange.Dept(text).Valid() && (len(terms) == 0 || text == string(exchange.Authority)):
		return []string{text}, ""
	case len(terms) == 0:
		return nil, refusal(c.text(r, "filter.bad", c.text(r, "filter."+parameter)))
	}
	return nil, refusal(c.text(r, "filter.unknown", c.text(r, "filter."+parameter), text))
}

// names returns what a parameter's text stands for, or the text if the directory has nothing for it.
func (d directory) names(page frame, parameter, text string) string {
	const most = 8
	var names []string
	for _, t := range meanings(d.of(parameter), text) {
		names = append(names, termName(t, page.Lang))
	}
	if len(names) > most {
		names = append(names[:most], page.T("filter.others", len(names)-most))
	}
	return cmp.Or(strings.Join(names, page.T("filter.or")), text)
}
