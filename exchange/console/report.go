package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/view"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

const monthFormat = "2006-01"

type reportView struct {
	Month, Latest string
	Year, Number  int
	Partial       bool // the month has not ended
	Created       time.Time
	Totals        []web.Figure
	Days          *view.Chart
	Traffic       []web.FigureGroup
	Oversight     []web.FigureGroup
	Decisions     []review.Decision
	Unsearched    exchange.Unsearched
	Missing       exchange.Missing
}

// report shows a month of this department's accesses and of their review.
func (c *pages) report(r *web.Request) error {
	now := r.Clock().In(exchange.Zone())
	v := reportView{Latest: now.Format(monthFormat), Created: now}
	v.Month = cmp.Or(strings.TrimSpace(r.Query("month")), v.Latest)
	from, err := time.ParseInLocation("2006-1", v.Month, exchange.Zone())
	if err != nil || from.After(now) {
		r.Form.Set("month", v.Month)
		v.Month = v.Latest
		return r.Render("report", v, web.Invalid("month", "report.bad", v.Latest))
	}
	to := from.AddDate(0, 1, 0)
	v.Month, v.Partial = from.Format(monthFormat), now.Before(to)
	v.Year, v.Number = from.Year(), int(from.Month())
	if err := c.reportTraffic(r, audit.Periods{Start: from, Length: audit.Day, Count: int(to.Sub(from) / audit.Day)},
		&v); err != nil {
		return err
	}
	for _, a := range c.areas {
		for _, figures := range a.Figures {
			groups, err := figures(r, from, to)
			if err != nil {
				return err
			}
			v.Oversight = append(v.Oversight, groups...)
		}
	}
	if v.Decisions, err = c.Decided(review.Scope{From: from, To: to}); err != nil {
		return err
	}
	other, err := c.otherEntries(r, from, to, &v)
	v.Oversight = append(v.Oversight, other)
	return r.Render("report", v, err)
}

func (c *pages) reportTraffic(r *web.Request, days audit.Periods, v *reportView) error {
	self := string(r.Self)
	month := view.Filter{}.During(days.Start, days.At(days.Count))
	own := month.With("department", self)
	chart, counts, err := c.ChartOf(r, r.T("report.days"), own, days)
	if err != nil {
		return err
	}
	v.Days, v.Totals = chart, view.Totals(r, own, audit.Sum(counts))
	usage, err := c.Usage(r, own, days, map[string]string{"report": v.Month})
	if err != nil {
		return err
	}
	v.Missing = usage.Missing
	titles, err := c.Titles(r)
	if err != nil {
		return err
	}
	// Every access has this department on one side, so the other side's counts are those of a pair.
	delete(usage.Holders, r.Self)
	delete(usage.Requesters, r.Self)
	var operators []web.Figure
	for _, a := range usage.Operators[:min(len(usage.Operators), view.MaxFigures)] {
		who := r.Name(a.Department) + " " + r.OperatorName(a.Department, a.Operator)
		operators = append(operators, web.Figure{Label: who, Count: a.Total(),
			Address: month.With("department", string(a.Department), "operator", string(a.Operator)).Address()})
	}
	v.Traffic = []web.FigureGroup{
		{Title: r.T("report.requested"),
			Figures: view.Ranking(month.With("requester", self), "holder", usage.Holders, r.Name)},
		{Title: r.T("report.provided"),
			Figures: view.Ranking(month.With("holder", self), "requester", usage.Requesters, r.Name)},
		{Title: r.T("report.items"), Figures: view.Ranking(own, "item", usage.Items, titles.Item)},
		{Title: r.T("report.operators"), Figures: operators},
		{Title: r.T("report.reasons"), Figures: view.Ranking(own, "reason", usage.Reasons, r.Denial)},
		noCaseShares(r, usage.Operators),
	}
	return nil
}

// noCaseShares lists every operator who has read under a case number that no case had, the largest share first.
func noCaseShares(r *web.Request, operators []audit.Activity) web.FigureGroup {
	group := web.FigureGroup{Title: r.T("report.no_case")}
	slices.SortStableFunc(operators,
		func(a, b audit.Activity) int { return cmp.Compare(b.NoCasePercent(), a.NoCasePercent()) })
	for _, a := range operators {
		if a.NoCase > 0 {
			group.Figures = append(group.Figures, web.Figure{Count: a.NoCase,
				Label: r.T("report.no_case.share", r.OperatorName("", a.Operator), a.NoCasePercent(), a.Total())})
		}
	}
	return group
}

// otherEntries counts the entries besides accesses that a reader of the report asks about.
func (c *pages) otherEntries(r *web.Request, from, to time.Time, v *reportView) (web.FigureGroup, error) {
	counts, err := c.Ledger.Count(r.Context(), exchange.LedgerQuery{Dept: r.Self, From: from, To: to})
	v.Unsearched = counts.Unsearched
	own := view.Filter{"department": string(r.Self)}.During(from, to)
	group := web.FigureGroup{Title: r.T("report.other")}
	for _, kind := range []string{"view", "denials", "erase", "rules", "roster"} {
		group.Figures = append(group.Figures, web.Figure{Label: r.T("kind." + kind), Count: counts.Kinds[kind],
			Address: own.With("kind", kind).Address()})
	}
	return group, err
}
