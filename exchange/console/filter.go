package console

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/normalize"
)

const (
	inputTime = "2006-01-02T15:04"
	allKinds  = "all"
	allScopes = "all" // includes the accesses between other departments
)

// A filter is a search as it appears in an address: parameters by name, none of them empty. The parameter "person"
// is a session's token for a subject, never an identifier.
type filter map[string]string

func filterNames() []string {
	return []string{"person", "department", "requester", "holder", "operator", "unit", "case", "item", "purpose",
		"about", "authority", "outcome", "reason", "kind", "scope", "from", "to"}
}

// namedFilters are the parameters that take names from the directory.
func namedFilters() []string {
	return []string{"department", "requester", "holder", "item", "purpose", "about"}
}

func outcomes() []string { return []string{"allowed", "no_record", "denied"} }

// kinds are those of a ledger entry, as the filter offers them.
func kinds() []string {
	return []string{"access", "denials", "emergency", "emergency-review", "authority", "authority-withdrawn",
		"confirmation", "confirmation-denied", "case", "case-withdrawn", "ack", "disposal", "correction", "erase",
		"view", "rules", "rules-withdrawn", "restrictions", "restrictions-withdrawn", "roster", "roster-withdrawn",
		"status", "earlier-status", "systems", "verdict", "catalogue", "catalogue-withdrawn", "catalogue-review",
		"matters", "matters-withdrawn",
		"share-step", "grant", "grant-withdrawn", "member", "member-withdrawn", "cert", "cert-withdrawn", "baseline",
		"clock", "recovery", "feature", "statement", "witnesses", "witnesses-withdrawn", "recall", "host"}
}

func readFilter(values url.Values) filter {
	f := filter{}
	for _, name := range filterNames() {
		if value := strings.TrimSpace(values.Get(name)); value != "" {
			f[name] = value
		}
	}
	return f
}

// with returns a copy with parameters changed. Names and values alternate; an empty value removes the parameter.
func (f filter) with(pairs ...string) filter {
	changed := maps.Clone(f)
	for pair := range slices.Chunk(pairs, 2) {
		if changed[pair[0]] = pair[1]; pair[1] == "" {
			delete(changed, pair[0])
		}
	}
	return changed
}

// during returns a copy that is narrowed to the period [from, to).
func (f filter) during(from, to time.Time) filter {
	if start, _, ok := parseTime(f["from"]); ok && start.After(from) {
		from = start
	}
	if _, end, ok := parseTime(f["to"]); ok && end.Before(to) {
		to = end
	}
	from, to = from.In(exchange.Zone()), to.In(exchange.Zone())
	if from.Equal(audit.Floor(from, audit.Day)) && to.Equal(audit.Floor(to, audit.Day)) {
		return f.with("from", from.Format(time.DateOnly), "to", to.Add(-audit.Day).Format(time.DateOnly))
	}
	return f.with("from", from.Format(inputTime), "to", to.Format(inputTime))
}

// at returns the address of a page that takes the filter.
func (f filter) at(path string) string {
	values := url.Values{}
	for name, value := range f {
		values.Set(name, value)
	}
	return (&url.URL{Path: path, RawQuery: values.Encode()}).String()
}

func (f filter) address() string { return f.at("/console/ledger") }

// parseTime reads a day or a moment in China. A day ends at the next midnight; a moment ends where it starts.
func parseTime(text string) (start, end time.Time, ok bool) {
	if t, err := time.ParseInLocation(time.DateOnly, text, exchange.Zone()); err == nil {
		return t.UTC(), t.Add(audit.Day).UTC(), true
	}
	t, err := time.ParseInLocation(inputTime, text, exchange.Zone())
	return t.UTC(), t.UTC(), err == nil
}

// A refusal tells an officer, in their language, what is wrong with their input.
type refusal string

// query translates a filter, and replaces each name in it that has one meaning with its code.
func (c *console) query(r *http.Request, f filter, d directory) (q exchange.LedgerQuery, refused refusal) {
	of := filter{} // the codes
	for _, name := range namedFilters() {
		if f[name] == "" {
			continue
		}
		codes, refused := c.resolve(r, name, f[name], d.of(name))
		if refused != "" {
			return q, refused
		}
		if of[name] = strings.Join(codes, ","); len(codes) == 1 {
			f[name] = codes[0]
		}
	}
	q = exchange.LedgerQuery{Dept: exchange.Dept(of["department"]), Requester: exchange.Dept(of["requester"]),
		Holder: exchange.Dept(of["holder"]), Item: exchange.Item(of["item"]), Purpose: exchange.Purpose(of["purpose"]),
		Authority: f["authority"], Case: normalize.Case(exchange.Case(f["case"])), Reason: exchange.Code(f["reason"]),
		Operator: exchange.Operator(f["operator"]), Unit: exchange.Unit(f["unit"]), Kind: cmp.Or(f["kind"], "access"),
		About: of["about"]}
	valid := map[string]bool{"authority": exchange.ValidID(q.Authority),
		"case": q.Case.Valid(), "operator": q.Operator.Valid(), "unit": q.Unit.Valid(),
		"reason": strings.HasPrefix(f["reason"], "XQ-DENY-"), "outcome": slices.Contains(outcomes(), f["outcome"]),
		"kind": q.Kind == allKinds || slices.Contains(kinds(), q.Kind), "person": true,
		"scope": f["scope"] == allScopes}
	if q.Kind == "access" && f["scope"] == "" {
		q.Party = c.cfg.Self
	}
	if q.Kind == allKinds {
		q.Kind = ""
	}
	if valid["outcome"] {
		q.Outcome, _ = exchange.ParseOutcome(f["outcome"])
	}
	q.From, _, valid["from"] = parseTime(f["from"])
	_, q.To, valid["to"] = parseTime(f["to"])
	for _, name := range filterNames() {
		if f[name] != "" && of[name] == "" && !valid[name] {
			return q, refusal(c.text(r, "filter.bad", c.text(r, "filter."+name)))
		}
	}
	if f["to"] != "" && !q.From.Before(q.To) {
		return q, refusal(c.text(r, "filter.reversed"))
	}
	if f["person"] != "" {
		q.Subject = visitOf(r).session.recall(f["person"])
		if !exchange.Real.Has(q.Subject) && !exchange.Synthetic.Has(q.Subject) {
			return q, refusal(c.text(r, "person.expired"))
		}
	}
	return q, ""
}

// ownQuery translates a filter that the console has built from codes.
func (c *console) ownQuery(r *http.Request, f filter) (exchange.LedgerQuery, error) {
	q, why := c.query(r, f, directory{})
	if why != "" {
		return q, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: string(why)}
	}
	return q, nil
}
