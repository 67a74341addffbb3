package search

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

const (
	operatorsAddress = "/console/operators"
	recentDays       = 7 // of an operator's page, unless its address has a period
	maxOperators     = 200
	maxDailyBars     = 120
)

type operatorsView struct {
	Period    string
	Presets   []view.Preset
	Total     int
	Operators []operatorRow
	Missing   exchange.Missing
}

type operatorRow struct {
	audit.Activity
	Address, Rows string
	Foreign       bool
}

func operatorFilter(dept exchange.Dept, operator exchange.Operator) view.Filter {
	return view.Filter{"department": string(dept), "operator": string(operator)}
}

// periodOf returns the period in the request's address, by default the last days, and the parameters that name it.
func periodOf(r *web.Request, days int) (view.Period, view.Filter, error) {
	given := view.ReadFilter(r.URL.Query())
	f := view.Filter{}.With("period", given["period"], "from", given["from"], "to", given["to"])
	if len(f) == 0 {
		f["period"] = view.RecentDays(days)
	}
	q, err := view.Query(r, f, view.Directory{})
	p := view.Period{From: q.From, To: q.To}
	if p.To.IsZero() {
		p.To = view.DaysAround(r.Clock(), slices.MaxFunc([]time.Time{r.Clock(), p.From}, time.Time.Compare)).To
	}
	if p.From.IsZero() {
		p.From = p.To.AddDate(0, 0, -days)
	}
	return p, f, err
}

// operators lists the busiest operators, or shows one.
func (c *pages) operators(r *web.Request) error {
	given := view.ReadFilter(r.URL.Query())
	if given["operator"] != "" {
		dept := exchange.Dept(cmp.Or(given["department"], string(r.Self)))
		return c.operator(r, dept, exchange.Operator(given["operator"]))
	}
	p, named, err := periodOf(r, view.TrendDays)
	if err != nil {
		return err
	}
	about := map[string]string{"operators": web.Date(p.From)}
	usage, err := c.Usage(r, view.Filter{"department": string(r.Self)}, p, about)
	if err != nil {
		return err
	}
	v := operatorsView{Period: p.Name(r), Presets: view.Presets(r, named, operatorsAddress),
		Total: len(usage.Operators), Missing: usage.Missing}
	for _, a := range usage.Operators[:min(v.Total, maxOperators)] {
		f := operatorFilter(a.Department, a.Operator)
		page := f.With("period", named["period"], "from", named["from"], "to", named["to"]).At(operatorsAddress)
		rows := f.During(p.From, p.To).Address()
		v.Operators = append(v.Operators, operatorRow{a, page, rows, a.Department != r.Self})
	}
	return r.Render("operators", v, nil)
}

type operatorView struct {
	view.Comparison
	Foreign     bool // of another department, whose requests to other holders are unknown here
	Presets     []view.Preset
	Days, Hours *view.Chart
	Ranking     web.FigureGroup
	Items       web.FigureGroup
	Rows, Flags string
	Decisions   []review.Decision
	Stopped     bool // suspended, or not on the roster
}

func (c *pages) operator(r *web.Request, dept exchange.Dept, operator exchange.Operator) error {
	own := operatorFilter(dept, operator)
	p, named, err := periodOf(r, recentDays)
	if err != nil {
		return err
	}
	usage, err := c.Usage(r, own, p, own)
	if err != nil {
		return err
	}
	compared, err := c.Compare(r, dept, []exchange.Operator{operator}, p, own)
	if err != nil {
		return err
	}
	v := operatorView{Comparison: compared[0], Foreign: dept != r.Self, Rows: own.Address(),
		Presets: view.Presets(r, own.With("period", named["period"]), operatorsAddress)}
	if c.HasFlags {
		v.Flags = own.At("/console/flags")
	}
	withPast := view.Period{From: p.From.AddDate(0, 0, -view.EarlierDays), To: p.To}
	bars := withPast.Days()
	if bars.Count > maxDailyBars {
		bars = audit.Covering(withPast.From, withPast.To.Add(-time.Nanosecond))
	}
	if v.Days, _, err = c.ChartOf(r, r.T("operator.days", withPast.Name(r)), own, bars); err != nil {
		return err
	}
	titles, err := c.Titles(r)
	if err != nil {
		return err
	}
	who := exchange.ReviewedOperator{Department: dept, Operator: operator}
	if v.Decisions, err = c.Decided(review.Scope{Operator: who}); err != nil {
		return err
	}
	if c.Decisions != nil && !v.Foreign {
		serving, err := c.Decisions.Serving(r.Context(), operator)
		if err != nil {
			return err
		}
		v.Stopped = !serving
	}
	v.Hours = view.HourChart(r, r.T("operator.hours", v.Period), v.Self.Hours)
	v.Items = web.FigureGroup{Title: r.T("operator.items", v.Period),
		Figures: view.Ranking(own.During(p.From, p.To), "item", usage.Items, titles.Item)}
	v.Ranking.Title = r.T("operator.ranking", v.Period)
	busiest := v.Colleagues[:min(len(v.Colleagues), view.MaxFigures-1)]
	for _, a := range slices.Concat([]audit.Activity{v.Self}, busiest) {
		v.Ranking.Figures = append(v.Ranking.Figures, web.Figure{Label: r.OperatorName(dept, a.Operator),
			Count: a.Total(), Address: operatorFilter(dept, a.Operator).During(p.From, p.To).Address()})
	}
	return r.Render("operator", v, nil)
}
