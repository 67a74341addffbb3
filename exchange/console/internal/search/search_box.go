package search

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/view"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/normalize"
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
	return key == unknownName
}

var (
	entryNumber    = regexp.MustCompile(`^#\s*0*(\d{1,15})$`)
	likeIdentifier = regexp.MustCompile(`^[0-9][0-9A-Z]{14,18}$`)
)

// interpretText returns f with the text of the search box. It takes out periods and outcomes, unless they are a name
// or a part of one, and reads the rest as names.
func (c *pages) interpretText(r *web.Request, text string, f view.Filter, d view.Directory) (view.Filter, error) {
	isName := func(text string) bool {
		parameter, _, err := c.knownValue(r.Context(), text) // after an error, interpret meets it again
		_, item := view.LookUp(d.Items, text)
		_, purpose := view.LookUp(d.Purposes, text)
		return parameter != "" || err != nil || item || purpose || r.OperatorsNamed(text) != nil
	}
	if text == "" || isName(text) {
		return c.interpretAll(r, text, f, d)
	}
	said, rest, why := readWords(text, r.Clock(), isName)
	if why == nil && len(said) > 0 {
		narrowed := f.With()
		if said["period"] != "" || said["from"] != "" {
			narrowed = f.With("period", "", "from", "", "to", "")
		}
		maps.Copy(narrowed, said)
		if narrowed, why = c.interpretAll(r, rest, narrowed, d); !refused(why) {
			return narrowed, why
		}
	}
	whole, err := c.interpretAll(r, text, f, d)
	if refused(err) && why != nil && !likeIdentifier.MatchString(strings.Join(strings.Fields(text), "")) {
		return whole, why
	}
	return whole, err
}

// interpretAll returns f with a text, read as one name or else as several.
func (c *pages) interpretAll(r *web.Request, text string, f view.Filter, d view.Directory) (view.Filter, error) {
	const maxWords = 5
	whole := f.With()
	if text == "" {
		return whole, nil
	}
	why := c.interpret(r, text, whole, d)
	words := strings.Fields(text)
	if !refused(why) || len(words) < 2 || len(words) > maxWords {
		return whole, why
	}
	named := view.Filter{}
	for _, word := range words {
		one := view.Filter{}
		if err := c.interpret(r, word, one, d); refused(err) {
			return whole, why
		} else if err != nil {
			return whole, err
		}
		for name, value := range one { // its only parameter
			if named[name] != "" && d.Of(name) == nil {
				return whole, why
			}
			named[name] = strings.TrimSpace(named[name] + " " + value)
		}
	}
	maps.Copy(whole, named)
	return whole, nil
}

// knownValue returns the parameter and value by which the ledger has rows for text, in any letter case.
func (c *pages) knownValue(ctx context.Context, text string) (name, value string, err error) {
	narrow := width.Fold.String(text)
	for _, spelling := range slices.Compact([]string{narrow, strings.ToLower(narrow), strings.ToUpper(narrow)}) {
		for _, q := range []exchange.LedgerQuery{{Operator: exchange.Operator(spelling)},
			{Case: normalize.Case(exchange.Case(spelling))}, {Unit: exchange.Unit(text)}, {Authority: spelling}} {
			counts, err := c.Ledger.Count(ctx, q)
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
func (c *pages) interpret(r *web.Request, text string, f view.Filter, d view.Directory) error {
	if name, value, err := c.knownValue(r.Context(), text); err != nil || name != "" {
		f[name] = value
		return err
	}
	if r.OperatorsNamed(text) != nil {
		f["operator"] = text
		return nil
	}
	var parameters []string
	for _, name := range []string{"department", "item", "purpose"} {
		found, exact := view.LookUp(d.Of(name), text)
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
		return nil
	case len(parameters) > 1:
		f["about"] = text
		return nil
	case !strings.Contains(text, " ") && d.Everyday(text) != "":
		f["item"] = d.Everyday(text)
		return nil
	case likeIdentifier.MatchString(strings.ToUpper(strings.Join(strings.Fields(width.Fold.String(text)), ""))):
		return web.Invalid("q", "person.bad")
	}
	return web.Invalid("q", unknownName, text)
}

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
