package search

import (
	"cmp"
	"errors"
	"net/url"
	"regexp"
	"slices"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/webui"
)

// submitSearch takes the search form. It is posted because its box takes identity numbers, which must stay out of
// addresses. Every result is a redirect, so that the browser's Back button works.
func (c *pages) submitSearch(r *web.Request) error {
	return c.followSearch(r, r.Form.Values)
}

// followSearch leads to the page that a search form asks for, or shows why there is none.
func (c *pages) followSearch(r *web.Request, typed url.Values) error {
	d, err := c.Directory(r)
	if err != nil {
		return err
	}
	f, session := view.ReadFilter(typed), r.Session
	text := normalize.Trim(cmp.Or(typed.Get("subject"), typed.Get("q")))
	id := normalize.SearchID(text, c.Population)
	if c.Population.Has(id) || slices.Contains(d.IssuedCodes, id) {
		return r.Redirect(view.Filter{"person": session.Remember(id)}.At("/console/person"))
	}
	if typed.Has("subject") { // the released form, which takes nothing else
		return refuseSearch(r, f, d, text, web.Invalid("q", "person.bad"))
	}
	if m := entryNumber.FindStringSubmatch(width.Fold.String(text)); m != nil {
		return r.Redirect("/console/entries/" + m[1])
	}
	found, why := c.interpretText(r, text, f, d)
	if why == nil {
		why = c.resolveOperator(r, found)
	}
	var q exchange.LedgerQuery
	if why == nil {
		q, why = view.Query(r, found, d)
	}
	// Beside an operator, a department is their employer. If it has no such operator, the officer means the holder.
	if why == nil && q.Operator != "" && q.Dept != "" {
		if n, err := c.Ledger.Count(r.Context(),
			exchange.LedgerQuery{Dept: q.Dept, Operator: q.Operator}); err != nil {
			return err
		} else if n.Rows == 0 && len(n.Missing.Awaited) == 0 {
			found = found.With("holder", found["department"], "department", "")
		}
	}
	switch {
	case why == nil:
		return r.Redirect(found.Address())
	case r.Posted() && refused(why):
		return r.Redirect(view.Filter{"typed": session.Remember(typed.Encode())}.Address())
	case text != "" && refused(why): // only an access that is missing may have the name
		counts, err := c.Ledger.Count(r.Context(), exchange.LedgerQuery{Case: exchange.Case(text)})
		if err != nil {
			return err
		}
		v := newSearchView(r, f, d)
		v.Text = text
		v.Missing = counts.Missing
		if !v.Missing.IsZero() && isUnknownName(why) {
			why = web.Invalid("q", "search.unrecovered", text)
		}
		return r.Render("ledger", v, why)
	}
	return refuseSearch(r, f, d, text, why)
}

func refused(err error) bool { return errors.As(err, new(webui.Refusal)) }

const unknownName = "search.unknown"

func isUnknownName(err error) bool {
	refusal, ok := errors.AsType[webui.Refusal](err)
	if !ok {
		return false
	}
	_, _, key, _ := refusal.Refusal()
	return key == unknownName || key == "search.masked"
}

var entryNumber = regexp.MustCompile(`^#\s*0*(\d{1,15})$`)

// resolveOperator replaces an operator's name in f with their ID, unless the ledger knows it as somebody's ID.
func (c *pages) resolveOperator(r *web.Request, f view.Filter) error {
	id, ambiguous := view.OperatorOf(r, f["operator"])
	if id == "" && ambiguous == nil {
		return nil
	}
	if name, _, err := c.knownValue(r.Context(), f["operator"]); err != nil || name == "operator" {
		return err
	}
	f["operator"] = id
	if f["kind"] == "" { // another department may use the same ID
		f["requester"] = string(r.Self)
	} else {
		f["department"] = string(r.Self)
	}
	return ambiguous
}
