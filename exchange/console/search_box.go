package console

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
)

// submitSearch takes the search form. It is posted because its box takes identity numbers, which must stay out of
// addresses. Every result is a redirect, so that the browser's Back button works.
func (c *console) submitSearch(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	return c.followSearch(w, r, r.PostForm)
}

// followSearch leads to the page that a search form asks for, or shows why there is none.
func (c *console) followSearch(w http.ResponseWriter, r *http.Request, typed url.Values) error {
	d, err := c.directory(r)
	if err != nil {
		return err
	}
	f, session := readFilter(typed), visitOf(r).session
	text := normalize.Trim(cmp.Or(typed.Get("subject"), typed.Get("q")))
	id := normalize.SearchID(text, c.cfg.Population)
	if c.cfg.Population.Has(id) || slices.Contains(d.issuedCodes, id) {
		redirect(w, r, filter{"person": session.remember(id)}.at("/console/person"))
		return nil
	}
	if typed.Has("subject") { // the released form, which takes nothing else
		return c.refuseSearch(w, r, f, d, text, refusal(c.text(r, "person.bad")))
	}
	if m := entryNumber.FindStringSubmatch(width.Fold.String(text)); m != nil {
		redirect(w, r, "/console/entries/"+m[1])
		return nil
	}
	found, why, err := c.interpretAll(r, text, f, d)
	if err != nil {
		return err
	}
	var q exchange.LedgerQuery
	if why == "" {
		q, why = c.query(r, found, d)
	}
	// Beside an operator, a department is their employer. If it has no such operator, the officer means the holder.
	if why == "" && q.Operator != "" && q.Dept != "" {
		if n, err := c.cfg.Ledger.Count(r.Context(),
			exchange.LedgerQuery{Dept: q.Dept, Operator: q.Operator}); err != nil {
			return err
		} else if n.Rows == 0 {
			found = found.with("holder", found["department"], "department", "")
		}
	}
	switch {
	case why == "":
		redirect(w, r, found.address())
	case r.Method == http.MethodPost:
		redirect(w, r, filter{"typed": session.remember(typed.Encode())}.address())
	default:
		return c.refuseSearch(w, r, f, d, text, why)
	}
	return nil
}

var (
	entryNumber    = regexp.MustCompile(`^#\s*0*(\d{1,15})$`)
	likeIdentifier = regexp.MustCompile(`^[0-9][0-9A-Z]{14,18}$`)
)

// interpretAll returns f with the text of the search box, read as one name or else as several.
func (c *console) interpretAll(r *http.Request, text string, f filter, d directory) (filter, refusal, error) {
	const maxWords = 5
	whole := f.with()
	if text == "" {
		return whole, "", nil
	}
	why, err := c.interpret(r, text, whole, d)
	words := strings.Fields(text)
	if why == "" || err != nil || len(words) < 2 || len(words) > maxWords {
		return whole, why, err
	}
	named := filter{}
	for _, word := range words {
		one := filter{}
		if unknown, err := c.interpret(r, word, one, d); unknown != "" || err != nil {
			return whole, why, err
		}
		for name, value := range one { // its only parameter
			if named[name] != "" && d.of(name) == nil {
				return whole, why, nil
			}
			named[name] = strings.TrimSpace(named[name] + " " + value)
		}
	}
	maps.Copy(whole, named)
	return whole, "", nil
}

// knownValue returns the parameter and value by which the ledger has rows for text, in any letter case.
func (c *console) knownValue(ctx context.Context, text string) (name, value string, err error) {
	narrow := width.Fold.String(text)
	for _, spelling := range slices.Compact([]string{narrow, strings.ToLower(narrow), strings.ToUpper(narrow)}) {
		for _, q := range []exchange.LedgerQuery{{Operator: exchange.Operator(spelling)},
			{Case: normalize.Case(exchange.Case(spelling))}, {Unit: exchange.Unit(text)}, {Authority: spelling}} {
			counts, err := c.cfg.Ledger.Count(ctx, q)
			for name, value := range q.Looked() { // its only parameter
				if err != nil || counts.Rows > 0 {
					return name, value, err
				}
			}
		}
	}
	return "", "", nil
}

// interpret adds a name to the filter, as the parameter that it belongs to.
func (c *console) interpret(r *http.Request, text string, f filter, d directory) (refusal, error) {
	if name, value, err := c.knownValue(r.Context(), text); err != nil || name != "" {
		f[name] = value
		return "", err
	}
	var parameters []string
	for _, name := range []string{"department", "item", "purpose"} {
		found, exact := lookUp(d.of(name), text)
		if exact || len(found) > 0 && name == "department" {
			parameters = []string{name}
			break
		} else if len(found) > 0 {
			parameters = append(parameters, name)
		}
	}
	switch {
	case len(parameters) == 1:
		f[parameters[0]] = text
		return "", nil
	case len(parameters) > 1:
		f["about"] = text
		return "", nil
	case likeIdentifier.MatchString(strings.ToUpper(strings.Join(strings.Fields(width.Fold.String(text)), ""))):
		return refusal(c.text(r, "person.bad")), nil
	}
	return refusal(c.text(r, "search.unknown", text)), nil
}
