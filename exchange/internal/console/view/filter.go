package view

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/normalize"
)

// Values that widen a search.
const (
	AllKinds  = "all"
	AllScopes = "all" // includes the accesses between other departments
)

// NoCase is the only value of the parameter "cases". It selects the requests under a number that no case had.
const NoCase = "none"

// A Filter is a search as it appears in an address: parameters by name, none of them empty. The parameter "person"
// is a session's token for a subject, never an identifier.
type Filter map[string]string

// FilterNames lists the parameters.
func FilterNames() []string {
	return []string{"person", "department", "requester", "holder", "operator", "unit", "case", "item", "purpose",
		"about", "authority", "outcome", "reason", "cases", "kind", "scope", "period", "from", "to", "sort"}
}

// SortColumns are the values of the parameter "sort". A minus sign before one reverses the order.
func SortColumns() []string {
	return web.AsTexts[string]([]audit.Column{audit.ByTime, audit.ByOperator, audit.ByItem, audit.ByOutcome})
}

// namedFilters are the parameters that take names from the directory.
func namedFilters() []string {
	return []string{"department", "requester", "holder", "item", "purpose", "about"}
}

// Outcomes are those that the filter offers.
func Outcomes() []string { return []string{"allowed", "no_record", "denied"} }

// Kinds are those of a ledger entry, as the filter offers them.
func Kinds() []string {
	return []string{"access", "denials", "emergency", "emergency-review", "authority", "authority-withdrawn",
		"confirmation", "confirmation-denied", "case", "case-withdrawn", "ack", "disposal", "correction", "erase",
		"view", "rules", "rules-withdrawn", "restrictions", "restrictions-withdrawn", "roster", "roster-withdrawn",
		"status", "earlier-status", "systems", "verdict", "catalogue", "catalogue-withdrawn", "catalogue-review",
		"matters", "matters-withdrawn",
		"share-step", "grant", "grant-withdrawn", "member", "member-withdrawn", "cert", "cert-withdrawn", "baseline",
		"clock", "recovery", "feature", "statement", "witnesses", "witnesses-withdrawn", "recall", "host", "load",
		"part", "succession", "block-key", "block", "signed-systems"}
}

// ReadFilter picks the parameters from a query or form.
func ReadFilter(values url.Values) Filter {
	f := Filter{}
	for _, name := range FilterNames() {
		if value := strings.TrimSpace(values.Get(name)); value != "" {
			f[name] = value
		}
	}
	if f["from"] != "" || f["to"] != "" {
		delete(f, "period")
	}
	return f
}

// With returns a copy with parameters changed. Names and values alternate; an empty value removes the parameter.
func (f Filter) With(pairs ...string) Filter {
	changed := maps.Clone(f)
	for pair := range slices.Chunk(pairs, 2) {
		if changed[pair[0]] = pair[1]; pair[1] == "" {
			delete(changed, pair[0])
		}
	}
	return changed
}

// During returns a copy that is narrowed to the period [from, to). A named period must be Fixed first.
func (f Filter) During(from, to time.Time) Filter {
	if start, _, ok := parseTime(f["from"]); ok && start.After(from) {
		from = start
	}
	if _, end, ok := parseTime(f["to"]); ok && end.Before(to) {
		to = end
	}
	from, to = from.In(exchange.Zone()), to.In(exchange.Zone())
	if from.Equal(audit.Floor(from, audit.Day)) && to.Equal(audit.Floor(to, audit.Day)) {
		return f.With("from", from.Format(time.DateOnly), "to", to.Add(-audit.Day).Format(time.DateOnly))
	}
	return f.With("from", from.Format(web.InputTime), "to", to.Format(web.InputTime))
}

// At returns the address of a page that takes the filter.
func (f Filter) At(path string) string {
	values := url.Values{}
	for name, value := range f {
		values.Set(name, value)
	}
	return (&url.URL{Path: path, RawQuery: values.Encode()}).String()
}

// Address returns the address of the search.
func (f Filter) Address() string { return f.At("/console/ledger") }

// parseTime reads a day or a moment in China. A day ends at the next midnight; a moment ends where it starts.
func parseTime(text string) (start, end time.Time, ok bool) {
	if t, err := time.ParseInLocation(time.DateOnly, text, exchange.Zone()); err == nil {
		return t.UTC(), t.Add(audit.Day).UTC(), true
	}
	t, err := time.ParseInLocation(web.InputTime, text, exchange.Zone())
	return t.UTC(), t.UTC(), err == nil
}

// Query translates a filter, and replaces each name in it that has one meaning with its code.
func Query(r *web.Request, f Filter, d Directory) (q exchange.LedgerQuery, err error) {
	of := Filter{} // the codes
	for _, name := range namedFilters() {
		if f[name] == "" {
			continue
		}
		codes, err := resolve(r, name, f[name], d.Of(name))
		if err != nil {
			return q, err
		}
		if of[name] = strings.Join(codes, ","); len(codes) == 1 {
			f[name] = codes[0]
		}
	}
	q = exchange.LedgerQuery{Dept: exchange.Dept(of["department"]), Requester: exchange.Dept(of["requester"]),
		Holder: exchange.Dept(of["holder"]), Item: exchange.Item(of["item"]), Purpose: exchange.Purpose(of["purpose"]),
		Authority: f["authority"], Case: normalize.Case(exchange.Case(f["case"])), Reason: exchange.Code(f["reason"]),
		Operator: exchange.Operator(f["operator"]), Unit: exchange.Unit(f["unit"]), Kind: cmp.Or(f["kind"], "access"),
		About: of["about"], NoCase: f["cases"] == NoCase}
	valid := map[string]bool{"authority": exchange.ValidID(q.Authority),
		"case": q.Case.Valid(), "operator": q.Operator.Valid(), "unit": q.Unit.Valid(),
		"reason": strings.HasPrefix(f["reason"], "XQ-DENY-"), "outcome": slices.Contains(Outcomes(), f["outcome"]),
		"kind": q.Kind == AllKinds || slices.Contains(Kinds(), q.Kind), "person": true,
		"scope": f["scope"] == AllScopes, "cases": q.NoCase,
		"sort": slices.Contains(SortColumns(), strings.TrimPrefix(f["sort"], "-"))}
	if q.Kind == "access" && f["scope"] == "" {
		q.Party = r.Self
	}
	if q.Kind == AllKinds {
		q.Kind = ""
	}
	if valid["outcome"] {
		q.Outcome, _ = exchange.ParseOutcome(f["outcome"])
	}
	dated := f.Fixed(r.Clock())
	valid["period"] = dated["period"] == ""
	q.From, _, valid["from"] = parseTime(dated["from"])
	_, q.To, valid["to"] = parseTime(dated["to"])
	for _, name := range FilterNames() {
		if f[name] != "" && of[name] == "" && !valid[name] {
			return q, web.Invalid(name, "filter.bad", r.T("filter."+name))
		}
	}
	if f["to"] != "" && !q.From.Before(q.To) {
		return q, web.Invalid("to", "filter.reversed")
	}
	if f["person"] != "" {
		q.Subject = r.Session.Recall(f["person"])
		if !exchange.Real.Has(q.Subject) && !exchange.Synthetic.Has(q.Subject) {
			return q, web.Invalid("", "person.expired")
		}
	}
	return q, nil
}
