package console

import (
	"cmp"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

// A count has changed much if it has doubled or halved, and by enough accesses not to be chance.
const (
	changeFactor = 2
	leastChange  = 20
)

// A change is one count of a month, and the same count of the month before.
type change struct {
	what        string
	filter      view.Filter
	now, before int
}

func muchMore(a, b int) bool { return a >= changeFactor*b && a-b >= leastChange }

// links lead to the accesses behind both counts.
func (c change) links(r *web.Request, month, previous view.Period) []web.Figure {
	now := c.filter.During(month.From, month.To)
	links := []web.Figure{accessLink(r, "finding.link.now", c.now, now),
		accessLink(r, "finding.link.before", c.before, c.filter.During(previous.From, previous.To))}
	if now["operator"] != "" {
		links = append(links, compareLink(r, now))
	}
	return links
}

// periodBefore returns the month before m. While m is running, it returns as many of that month's days.
func periodBefore(r *web.Request, m view.Period) view.Period {
	previous := view.Period{From: m.From.AddDate(0, -1, 0), To: m.From}
	elapsed := view.DaysAround(m.From, r.Clock()).Days().Count
	if r.Clock().Before(m.To) && elapsed < previous.Days().Count {
		previous.To = previous.From.AddDate(0, 0, elapsed)
	}
	return previous
}

// changeFinding compares a month with the one before.
func (c *pages) changeFinding(r *web.Request, m reportMonth) (web.Finding, error) {
	finding := web.Finding{Check: "changes", Sentence: web.Sentencef(r.T("finding.changes.unchecked"))}
	previous := periodBefore(r, m.Period)
	q := exchange.LedgerQuery{Party: r.Self, Kind: "access", From: previous.From, To: previous.To}
	before, err := c.Ledger.Count(r.Context(), q)
	if err != nil || !m.complete || before.Unsearched.Entries > 0 {
		return finding, err
	}
	if before.Rows == 0 {
		finding.Text = r.T("finding.changes.first", previous.Name(r))
		if m.counts.Total() == 0 {
			finding.Status = web.Clear
			finding.Text = r.T("finding.changes.idle")
		}
		return finding, nil
	}
	changes, detailed, err := c.detailedRises(r, m, q, before.Rows)
	if err != nil {
		return finding, err
	}
	changes = append(changes, publicRises(r, m, before)...)
	total := change{r.T("finding.changes.total"), view.Filter{}, m.counts.Total(), before.Rows}
	ended := !r.Clock().Before(m.To)
	if muchMore(total.now, total.before) || ended && muchMore(total.before, total.now) {
		changes = slices.Insert(changes, 0, total)
	}
	switch {
	case len(changes) > 0:
		finding.Status = web.Found
		finding.Text = r.T("finding.changes.found", previous.Name(r), len(changes))
	case detailed:
		finding.Status = web.Clear
		finding.Text = r.T("finding.changes.none", previous.Name(r))
		finding.Links = total.links(r, m.Period, previous)
	}
	for _, ch := range changes[:min(len(changes), view.MaxFigures)] {
		text := r.T("finding.changes.one", ch.what, ch.before, ch.now)
		finding.Details = append(finding.Details, web.Sentencef(text, ch.links(r, m.Period, previous)...))
	}
	finding.Hint = changesHint(r, len(changes)-len(finding.Details), detailed)
	return finding, nil
}

func changesHint(r *web.Request, unlisted int, detailed bool) string {
	hint := r.T("finding.changes.hint", changeFactor, leastChange)
	if unlisted > 0 {
		hint = r.T("finding.more", unlisted) + " " + hint
	}
	if !detailed {
		hint += " " + r.T("finding.changes.no_details")
	}
	return hint
}

// publicRises lists the outcomes and the other departments whose counts rose much.
func publicRises(r *web.Request, m reportMonth, before exchange.LedgerCounts) (list []change) {
	outcomes := map[exchange.Outcome]int{exchange.Refused: m.counts.Denied, exchange.NoRecord: m.counts.NoRecord}
	for outcome, n := range outcomes {
		what := r.T("finding.changes." + outcome.String())
		list = append(list, change{what, view.Filter{"outcome": outcome.String()}, n, before.Outcomes[outcome]})
	}
	others := maps.Clone(m.usage.Requesters)
	for dept, n := range m.usage.Holders {
		others[dept] += n
	}
	delete(others, r.Self)
	for dept, n := range others {
		what := r.T("finding.changes.department", r.Name(dept))
		list = append(list, change{what, view.Filter{"department": string(dept)}, n, before.Depts[dept]})
	}
	return largestRises(list)
}

// detailedRises lists the operators, and then the items, whose counts rose much since the rows of q. It compares
// nothing if many accesses of either month lack their details, because every count would then seem to have changed.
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
		what := r.T("finding.changes.operator", view.StaffName(r, a.Department, a.Operator))
		f := view.Filter{"department": string(a.Department), "operator": string(a.Operator)}
		operators = append(operators, change{what, f, a.Total(), before.Operators[a.Department][a.Operator]})
	}
	for item, n := range m.usage.Items {
		what := r.T("finding.changes.item", titles.Item(item))
		items = append(items, change{what, view.Filter{"item": string(item)}, n, before.Items[item]})
	}
	return append(largestRises(operators), largestRises(items)...), true, err
}

func largestRises(list []change) []change {
	list = slices.DeleteFunc(list, func(c change) bool { return !muchMore(c.now, c.before) })
	slices.SortFunc(list,
		func(a, b change) int { return cmp.Or((b.now-b.before)-(a.now-a.before), cmp.Compare(a.what, b.what)) })
	return list
}
