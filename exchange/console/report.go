package console

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

const monthFormat = "2006-01"

type reportView struct {
	Month, Latest string
	Year, Number  int
	Refused       refusal
	Partial       bool // the month has not ended
	Created       time.Time
	Totals        []figure
	Days          *chartView
	Traffic       []figureGroup
	Oversight     []figureGroup
	Decisions     []review.Decision
	Unsearched    exchange.Unsearched
}

// report shows a month of this department's accesses and of their review.
func (c *console) report(w http.ResponseWriter, r *http.Request) error {
	now := c.cfg.Clock().In(exchange.Zone())
	view := reportView{Latest: now.Format(monthFormat), Created: now}
	view.Month = cmp.Or(strings.TrimSpace(r.URL.Query().Get("month")), view.Latest)
	from, err := time.ParseInLocation("2006-1", view.Month, exchange.Zone())
	if err != nil || from.After(now) {
		view.Month, view.Refused = view.Latest, refusal(c.text(r, "report.bad", view.Latest))
		return c.page(w, r, http.StatusBadRequest, "report", view)
	}
	to := from.AddDate(0, 1, 0)
	view.Month, view.Partial = from.Format(monthFormat), now.Before(to)
	view.Year, view.Number = from.Year(), int(from.Month())
	if err := c.reportTraffic(r, audit.Periods{Start: from, Length: audit.Day, Count: int(to.Sub(from) / audit.Day)},
		&view); err != nil {
		return err
	}
	for _, a := range c.areas {
		if a.figures != nil {
			groups, err := a.figures(r, from, to)
			if err != nil {
				return err
			}
			view.Oversight = append(view.Oversight, groups...)
		}
	}
	if view.Decisions, err = c.decisions(review.Scope{From: from, To: to}); err != nil {
		return err
	}
	other, err := c.otherEntries(r, from, to, &view)
	if err != nil {
		return err
	}
	view.Oversight = append(view.Oversight, other)
	return c.page(w, r, http.StatusOK, "report", view)
}

func (c *console) reportTraffic(r *http.Request, days audit.Periods, view *reportView) error {
	page, self := c.frame(r), string(c.cfg.Self)
	month := filter{}.during(days.Start, days.At(days.Count))
	own := month.with("department", self)
	chart, counts, err := c.chartOf(r, page.T("report.days"), own, days)
	if err != nil {
		return err
	}
	view.Days, view.Totals = chart, c.totals(r, own, audit.Sum(counts))
	usage, err := c.usage(r, own, days, map[string]string{"report": view.Month})
	if err != nil {
		return err
	}
	titles, err := c.titles(r.Context(), page.Lang)
	if err != nil {
		return err
	}
	// Every access has this department on one side, so the other side's counts are those of a pair.
	delete(usage.Holders, c.cfg.Self)
	delete(usage.Requesters, c.cfg.Self)
	var operators []figure
	for _, a := range usage.Operators[:min(len(usage.Operators), maxFigures)] {
		who := page.Name(a.Department) + " " + page.OperatorName(a.Department, a.Operator)
		operators = append(operators, figure{who, a.Total(),
			month.with("department", string(a.Department), "operator", string(a.Operator)).address()})
	}
	explain := func(code exchange.Code) string {
		text, _, _ := c.cfg.Explain(code, string(page.Lang))
		return cmp.Or(text, string(code))
	}
	view.Traffic = []figureGroup{
		{page.T("report.requested"), ranking(month.with("requester", self), "holder", usage.Holders, page.Name)},
		{page.T("report.provided"), ranking(month.with("holder", self), "requester", usage.Requesters, page.Name)},
		{page.T("report.items"), ranking(own, "item", usage.Items, titles.item)},
		{page.T("report.operators"), operators},
		{page.T("report.reasons"), ranking(own, "reason", usage.Reasons, explain)},
		noCaseShares(page, usage.Operators),
	}
	return nil
}

// noCaseShares lists every operator who has read under a case number that no case had, the largest share first.
func noCaseShares(page frame, operators []audit.Activity) figureGroup {
	group := figureGroup{Title: page.T("report.no_case")}
	slices.SortStableFunc(operators,
		func(a, b audit.Activity) int { return cmp.Compare(b.NoCasePercent(), a.NoCasePercent()) })
	for _, a := range operators {
		if a.NoCase > 0 {
			group.Figures = append(group.Figures, figure{Count: a.NoCase,
				Label: page.T("report.no_case.share", page.OperatorName("", a.Operator), a.NoCasePercent(), a.Total())})
		}
	}
	return group
}

// otherEntries counts the entries besides accesses that a reader of the report asks about.
func (c *console) otherEntries(r *http.Request, from, to time.Time, view *reportView) (figureGroup, error) {
	counts, err := c.cfg.Ledger.Count(r.Context(), exchange.LedgerQuery{Dept: c.cfg.Self, From: from, To: to})
	view.Unsearched = counts.Unsearched
	own := filter{"department": string(c.cfg.Self)}.during(from, to)
	group := figureGroup{Title: c.text(r, "report.other")}
	for _, kind := range []string{"view", "denials", "erase", "rules", "roster"} {
		group.Figures = append(group.Figures, figure{c.text(r,
			"kind."+kind), counts.Kinds[kind], own.with("kind", kind).address()})
	}
	return group, err
}
