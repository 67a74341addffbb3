package console

import (
	"cmp"
	"net/http"
	"regexp"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/policy"
)

// submitSearch turns the form into an address. The form is posted because its box takes identity numbers, which must
// stay out of addresses, and the redirect lets the browser's Back button work.
func (c *console) submitSearch(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	d, err := c.directory(r)
	if err != nil {
		return err
	}
	f := readFilter(r.PostForm)
	subject, text := r.PostForm.Get("subject"), strings.TrimSpace(r.PostForm.Get("q"))
	if id := normalize.SearchID(cmp.Or(subject, text), c.cfg.Population); c.cfg.Population.Has(id) {
		redirect(w, r, filter{"person": visitOf(r).session.remember(id)}.at("/console/person"))
		return nil
	}
	var why refusal
	if r.PostForm.Has("subject") {
		text, why = subject, refusal(c.text(r, "person.bad"))
	} else if text != "" {
		if why, err = c.interpret(r, text, f, d); err != nil {
			return err
		}
	}
	if why == "" {
		_, why = c.query(r, f, d)
	}
	if why != "" {
		return c.refuseSearch(w, r, f, d, text, why)
	}
	redirect(w, r, f.address())
	return nil
}

var likeIdentifier = regexp.MustCompile(`^[0-9][0-9A-Z]{14,18}$`)

// interpret adds the text of the search box to the filter, as the parameter that it names.
func (c *console) interpret(r *http.Request, text string, f filter, d directory) (refusal, error) {
	narrow := width.Fold.String(text)
	for _, known := range []struct {
		name  string
		query exchange.LedgerQuery
	}{
		{"operator", exchange.LedgerQuery{Operator: exchange.Operator(narrow)}},
		{"case", exchange.LedgerQuery{Case: normalize.Case(exchange.Case(text))}},
		{"unit", exchange.LedgerQuery{Unit: exchange.Unit(text)}},
		{"authority", exchange.LedgerQuery{Authority: narrow}},
	} {
		value := known.query.Looked()[known.name]
		if value == "" {
			continue
		}
		counts, err := c.cfg.Ledger.Count(r.Context(), known.query)
		if err != nil {
			return "", err
		}
		if counts.Rows > 0 {
			f[known.name] = value
			return "", nil
		}
	}
	var partial []policy.Term
	var parameter string
	for _, name := range []string{"department", "item", "purpose"} {
		found, exact := lookUp(d.of(name), text)
		if len(found) == 1 && (exact || name == "department") {
			f[name] = found[0].Code
			return "", nil
		}
		if len(found) > 0 {
			partial, parameter = append(partial, found...), name
		}
	}
	switch {
	case len(partial) == 1:
		f[parameter] = partial[0].Code
		return "", nil
	case len(partial) > 1:
		return c.ambiguous(r, text, partial), nil
	case likeIdentifier.MatchString(strings.ToUpper(strings.Join(strings.Fields(narrow), ""))):
		return refusal(c.text(r, "person.bad")), nil
	}
	return refusal(c.text(r, "search.unknown", text)), nil
}
