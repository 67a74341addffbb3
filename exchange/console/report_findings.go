package console

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/view"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/audit"
)

// A count has changed much if it has doubled or halved, and by enough accesses not to be chance.
const (
	changeFactor = 2
	leastChange  = 20
)

// A reportMonth is the accesses of a month in which this department took part.
type reportMonth struct {
	view.Period
	counts   audit.Counts
	usage    audit.Usage
	complete bool // no entries lie in unreadable archives, and no details are awaited after a restore
}

// withoutDetail counts the accesses whose operator, item and case this node does not know.
func (m reportMonth) withoutDetail() int { return m.counts.Total() - sum(m.usage.Items) }

func sum[K comparable](counts map[K]int) (total int) {
	for _, n := range counts {
		total += n
	}
	return total
}

func accessLink(r *web.Request, key string, n int, f view.Filter) web.Figure {
	return web.Figure{Label: r.T(key, n), Count: n, Address: f.Address()}
}

// noCaseFinding reports this department's requests under a number that no case on the node had.
func noCaseFinding(r *web.Request, m reportMonth) web.Finding {
	own := view.Filter{"requester": string(r.Self)}.During(m.From, m.To)
	requests := accessLink(r, "finding.link.all", m.usage.Requesters[r.Self], own)
	finding := web.Finding{Check: "no-case"}
	switch {
	case m.usage.NoCase > 0:
		finding.Status = web.Found
		finding.Sentence = web.Say(r.T("finding.no_case.found", m.usage.NoCase, requests.Count),
			accessLink(r, "finding.link.no_case", m.usage.NoCase, own.With("cases", view.NoCase)), requests)
		finding.Details, finding.Hint = noCaseOperators(r, m)
	case !m.complete || m.counts.Total() > 0 && m.withoutDetail() == m.counts.Total():
		finding.Text = r.T("finding.no_case.unchecked")
	case requests.Count == 0:
		finding.Status = web.Clear
		finding.Text = r.T("finding.no_case.no_requests")
	default:
		finding.Status = web.Clear
		finding.Sentence = web.Say(r.T("finding.no_case.none"), requests)
		if n := m.withoutDetail(); n > 0 {
			finding.Hint = r.T("finding.without_detail", n)
		}
	}
	return finding
}

// noCaseOperators names those who made such requests, the largest share first, and returns the finding's hint.
func noCaseOperators(r *web.Request, m reportMonth) (list []web.Sentence, hint string) {
	operators := slices.DeleteFunc(slices.Clone(m.usage.Operators), func(a audit.Activity) bool { return a.NoCase == 0 })
	slices.SortStableFunc(operators,
		func(a, b audit.Activity) int { return cmp.Compare(b.NoCasePercent(), a.NoCasePercent()) })
	for _, a := range operators[:min(len(operators), view.MaxFigures)] {
		own := view.Filter{"department": string(a.Department), "operator": string(a.Operator)}.During(m.From, m.To)
		text := r.T("finding.no_case.operator", r.OperatorName("", a.Operator), a.NoCase, a.Total())
		list = append(list, web.Say(text, accessLink(r, "finding.link.no_case", a.NoCase, own.With("cases", view.NoCase)),
			accessLink(r, "finding.link.all", a.Total(), own), compareLink(r, own)))
	}
	hint = r.T("finding.no_case.hint")
	if more := len(operators) - len(list); more > 0 {
		hint = r.T("finding.more", more) + " " + hint
	}
	return list, hint
}

func compareLink(r *web.Request, operator view.Filter) web.Figure {
	return web.Figure{Label: r.T("flag.compare"), Address: operator.At("/console/operators")}
}

// A change is one count of a month, and the same count of the month before.
type change struct {
	what        func() string
	filter      view.Filter
	now, before int
}

func (c change) rose() bool { return c.now >= changeFactor*c.before && c.now-c.before >= leastChange }
func (c change) fell() bool { return c.before >= changeFactor*c.now && c.before-c.now >= leastChange }

// changeFinding compares a month with the one before. A running month is compared with as many days.
func (c *pages) changeFinding(r *web.Request, m reportMonth) (web.Finding, error) {
	finding := web.Finding{Check: "changes", Sentence: web.Say(r.T("finding.changes.unchecked"))}
	previous := view.Period{From: m.From.AddDate(0, -1, 0), To: m.From}
	running := r.Clock().Before(m.To)
	if elapsed := view.DaysAround(m.From, r.Clock()).Days().Count; running && elapsed < previous.Days().Count {
		previous.To = previous.From.AddDate(0, 0, elapsed)
	}
	q := exchange.LedgerQuery{Party: r.Self, Kind: "access", From: previous.From, To: previous.To}
	before, err := c.Ledger.Count(r.Context(), q)
	if err != nil || !m.complete || before.Unsearched.Entries > 0 {
		return finding, err
	}
	if before.Rows == 0 && m.counts.Total() > 0 {
		finding.Text = r.T("finding.changes.first", previous.Name(r))
		return finding, nil
	}
	detailed, compared, err := c.detailedRises(r, m, q, before.Rows)
	if err != nil {
		return finding, err
	}
	total := change{func() string { return r.T("finding.changes.total") }, view.Filter{}, m.counts.Total(), before.Rows}
	changes := append(detailed, publicRises(r, m, before)...)
	if total.rose() || total.fell() && !running {
		changes = slices.Insert(changes, 0, total)
	}
	for _, ch := range changes[:min(len(changes), view.MaxFigures)] {
		f := ch.filter.During(m.From, m.To)
		s := web.Say(r.T("finding.changes.one", ch.what(), ch.before, ch.now), accessLink(r, "finding.link.now", ch.now, f),
			accessLink(r, "finding.link.before", ch.before, ch.filter.During(previous.From, previous.To)))
		if f["operator"] != "" {
			s.Links = append(s.Links, compareLink(r, f))
		}
		finding.Details = append(finding.Details, s)
	}
	finding.Hint = r.T("finding.changes.hint", changeFactor, leastChange)
	if more := len(changes) - len(finding.Details); more > 0 {
		finding.Hint = r.T("finding.more", more) + " " + finding.Hint
	}
	switch {
	case len(changes) > 0:
		finding.Status = web.Found
		finding.Text = r.T("finding.changes.found", previous.Name(r), len(changes))
	case compared:
		finding.Status = web.Clear
		finding.Sentence = web.Say(r.T("finding.changes.none", previous.Name(r)),
			accessLink(r, "finding.link.now", total.now, total.filter.During(m.From, m.To)),
			accessLink(r, "finding.link.before", total.before, total.filter.During(previous.From, previous.To)))
	}
	if !compared {
		finding.Hint += " " + r.T("finding.changes.no_details")
	}
	return finding, nil
}

// publicRises lists the outcomes and the other departments whose counts rose much.
func publicRises(r *web.Request, m reportMonth, before exchange.LedgerCounts) (list []change) {
	for outcome, n := range map[exchange.Outcome]int{exchange.Refused: m.counts.Denied, exchange.NoRecord: m.counts.NoRecord} {
		what := func() string { return r.T("finding.changes." + outcome.String()) }
		list = append(list, change{what, view.Filter{"outcome": outcome.String()}, n, before.Outcomes[outcome]})
	}
	others := map[exchange.Dept]int{}
	for _, side := range []map[exchange.Dept]int{m.usage.Requesters, m.usage.Holders} {
		for dept, n := range side {
			others[dept] += n
		}
	}
	delete(others, r.Self)
	for dept, n := range others {
		what := func() string { return r.T("finding.changes.department", r.Name(dept)) }
		list = append(list, change{what, view.Filter{"department": string(dept)}, n, before.Depts[dept]})
	}
	return largestRises(list)
}

// detailedRises lists the operators, and then the items, whose counts rose much since the rows of q. It compares nothing
// if many accesses of either month lack their details, because every count would then seem to have changed.
func (c *pages) detailedRises(r *web.Request, m reportMonth, q exchange.LedgerQuery,
	rows int) (list []change, compared bool, err error) {
	const tolerated = 10 // one in so many
	analysis, ok := c.Audit.(view.Analysis)
	if !ok {
		return nil, false, nil
	}
	before, err := analysis.Breakdown(q)
	if err != nil || (rows-sum(before.Items))*tolerated > rows || m.withoutDetail()*tolerated > m.counts.Total() {
		return nil, false, err
	}
	titles, err := c.Titles(r)
	var operators, items []change
	for _, a := range m.usage.Operators {
		what := func() string { return r.T("finding.changes.operator", view.StaffName(r, a.Department, a.Operator)) }
		f := view.Filter{"department": string(a.Department), "operator": string(a.Operator)}
		operators = append(operators, change{what, f, a.Total(), before.Operators[a.Department][a.Operator]})
	}
	for item, n := range m.usage.Items {
		what := func() string { return r.T("finding.changes.item", titles.Item(item)) }
		items = append(items, change{what, view.Filter{"item": string(item)}, n, before.Items[item]})
	}
	return append(largestRises(operators), largestRises(items)...), true, err
}

func largestRises(list []change) []change {
	list = slices.DeleteFunc(list, func(c change) bool { return !c.rose() })
	slices.SortFunc(list, func(a, b change) int {
		if order := (b.now - b.before) - (a.now - a.before); order != 0 {
			return order
		}
		return cmp.Compare(a.what(), b.what())
	})
	return list
}
