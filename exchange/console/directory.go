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
	}
	return nil
}

// name returns the name of a parameter's code, or the code if it has none.
func (d directory) name(parameter, code string, l lang.Language) string {
	terms := d.of(parameter)
	if i := slices.IndexFunc(terms, func(t policy.Term) bool { return t.Code == code }); i >= 0 {
		return termName(terms[i], l)
	}
	return code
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

// resolve returns the code that an officer means by text. Items and purposes that are no longer listed can still be
// found by their codes.
func (c *console) resolve(r *http.Request, parameter, text string, terms []policy.Term) (string, refusal) {
	found, _ := lookUp(terms, text)
	retired := parameter == "item" && exchange.Item(text).Valid() ||
		parameter == "purpose" && exchange.Purpose(text).Valid()
	switch {
	case len(found) == 1:
		return found[0].Code, ""
	case len(found) > 1:
		return "", c.ambiguous(r, text, found)
	case len(terms) == 0 || retired || text == string(exchange.Authority):
		return text, ""
	}
	return "", refusal(c.text(r, "filter.unknown", c.text(r, "filter."+parameter), text))
}

func (c *console) ambiguous(r *http.Request, text string, found []policy.Term) refusal {
	const most = 8
	var names []string
	for _, t := range found[:min(len(found), most)] {
		names = append(names, termName(t, visitOf(r).lang))
	}
	return refusal(c.text(r, "filter.ambiguous", text, strings.Join(names, c.text(r, "comma"))))
}
