package console

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

const monthFormat = "2006-01"

type reportView struct {
	Month, Latest    string
	Previous, Next   string // months; Next is empty for the running one
	Year, Number     int
	Partial          bool // the month has not ended
	Created          time.Time
	Findings         []web.Finding
	Found, Unchecked int // findings
	Totals           []web.Figure
	Days             *view.Chart
	Operators        string // address of the page that compares them
	Traffic          figureGroups
	Oversight        figureGroups
	Decisions        []review.Decision
	Unsearched       exchange.Unsearched
	Missing          exchange.Missing
}

// figureGroups is a section of the report. The page folds the groups that count nothing.
type figureGroups struct{ Shown, Empty []web.FigureGroup }

func (s *figureGroups) add(groups ...web.FigureGroup) {
	for _, g := range groups {
		counted := slices.DeleteFunc(slices.Clone(g.Figures), func(f web.Figure) bool { return f.Count == 0 })
		if len(counted) == 0 {
			s.Empty = append(s.Empty, g)
		} else {
			s.Shown = append(s.Shown, web.FigureGroup{Title: g.Title, Figures: counted})
		}
	}
}

// report shows a month of this department's accesses and of their review.
func (c *pages) report(r *web.Request) error {
	now := r.Clock().In(exchange.Zone())
	v := reportView{Latest: now.Format(monthFormat), Created: now}
	v.Month = cmp.Or(strings.TrimSpace(r.Query("month")), v.Latest)
	from, err := time.ParseInLocation("2006-1", v.Month, exchange.Zone())
	if err != nil || from.After(now) || from.Year() == 0 {
		r.Form.Set("month", v.Month)
		v.Month = v.Latest
		return r.Render("report", v, web.Invalid("month", "report.bad", v.Latest))
	}
	m := reportMonth{Period: view.Period{From: from, To: from.AddDate(0, 1, 0)}}
	v.Month = from.Format(monthFormat)
	v.Previous = from.AddDate(0, -1, 0).Format(monthFormat)
	v.Partial = now.Before(m.To)
	if !v.Partial {
		v.Next = m.To.Format(monthFormat)
	}
	v.Year = from.Year()
	v.Number = int(from.Month())
	if err := c.reportTraffic(r, &m, &v); err != nil {
		return err
	}
	if err := c.reportOversight(r, m.Period, &v); err != nil {
		return err
	}
	m.complete = v.Unsearched.Entries == 0 && v.Missing.IsZero()
	return r.Render("report", v, c.reportFindings(r, m, &v))
}

// reportFindings runs the checks. What they have found comes first, and then what they could not check.
func (c *pages) reportFindings(r *web.Request, m reportMonth, v *reportView) error {
	for _, a := range slices.Backward(c.areas) { // flags and reviews before the ledger's proof
		for _, check := range a.Findings {
			findings, err := check(r, m.From, m.To)
			if err != nil {
				return err
			}
			for _, f := range findings {
				if f.Status == web.Clear && f.FromDetails && !m.complete {
					f.Status = web.Unchecked
					f.Hint = r.T("finding.incomplete")
				}
				v.Findings = append(v.Findings, f)
			}
		}
	}
	changes, err := c.changeFinding(r, m)
	v.Findings = append(v.Findings, noCaseFinding(r, m), changes)
	rank := map[web.FindingStatus]int{web.Found: 0, web.Unchecked: 1, web.Clear: 2}
	slices.SortStableFunc(v.Findings, func(a, b web.Finding) int { return rank[a.Status] - rank[b.Status] })
	for _, f := range v.Findings {
		switch f.Status {
		case web.Found:
			v.Found++
		case web.Unchecked:
			v.Unchecked++
		}
	}
	return err
}

// reportTraffic counts the month's accesses into m, and presents them in v.
func (c *pages) reportTraffic(r *web.Request, m *reportMonth, v *reportView) error {
	self := string(r.Self)
	month := view.Filter{}.During(m.From, m.To)
	own := month.With("department", self)
	chart, counts, err := c.ChartOf(r, r.T("report.days"), own, m.Days())
	if err != nil {
		return err
	}
	m.counts = audit.Sum(counts)
	if m.usage, err = c.Usage(r, own, m.Period, map[string]string{"report": v.Month}); err != nil {
		return err
	}
	titles, err := c.Titles(r)
	if err != nil {
		return err
	}
	v.Days = chart
	v.Totals = view.Totals(r, own, m.counts)
	v.Missing = m.usage.Missing
	v.Operators = month.At("/console/operators")
	var operators []web.Figure
	for _, a := range m.usage.Operators[:min(len(m.usage.Operators), view.MaxFigures)] {
		who := r.Name(a.Department) + " " + r.OperatorName(a.Department, a.Operator)
		operators = append(operators, web.Figure{Label: who, Count: a.Total(),
			Address: month.With("department", string(a.Department), "operator", string(a.Operator)).Address()})
	}
	// Every access has this department on one side, so the other side's counts are those of a pair.
	pairs := func(ownSide, otherSide string, counts map[exchange.Dept]int) []web.Figure {
		others := maps.Clone(counts)
		delete(others, r.Self)
		return view.Ranking(month.With(ownSide, self), otherSide, others, r.Name)
	}
	v.Traffic.add(
		web.FigureGroup{Title: r.T("report.requested"), Figures: pairs("requester", "holder", m.usage.Holders)},
		web.FigureGroup{Title: r.T("report.provided"), Figures: pairs("holder", "requester", m.usage.Requesters)},
		web.FigureGroup{Title: r.T("report.items"), Figures: view.Ranking(own, "item", m.usage.Items, titles.Item)},
		web.FigureGroup{Title: r.T("report.operators"), Figures: operators},
		web.FigureGroup{Title: r.T("report.reasons"), Figures: view.Ranking(own, "reason", m.usage.Reasons, r.Denial)})
	return nil
}

// reportOversight counts flags, reviews and the entries besides accesses that a reader of the report asks about.
func (c *pages) reportOversight(r *web.Request, p view.Period, v *reportView) error {
	for _, a := range c.areas {
		for _, figures := range a.Figures {
			groups, err := figures(r, p.From, p.To)
			if err != nil {
				return err
			}
			v.Oversight.add(groups...)
		}
	}
	counts, err := c.Ledger.Count(r.Context(), exchange.LedgerQuery{Dept: r.Self, From: p.From, To: p.To})
	if err != nil {
		return err
	}
	v.Unsearched = counts.Unsearched
	own := view.Filter{"department": string(r.Self)}.During(p.From, p.To)
	other := web.FigureGroup{Title: r.T("report.other")}
	for _, kind := range []string{"view", "denials", "erase", "rules", "roster"} {
		other.Figures = append(other.Figures, web.Figure{Label: r.T("kind." + kind), Count: counts.Kinds[kind],
			Address: own.With("kind", kind).Address()})
	}
	v.Oversight.add(other)
	v.Decisions, err = c.Decided(review.Scope{From: p.From, To: p.To})
	return err
}
