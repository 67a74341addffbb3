package search

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/view"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

// An operator's last week is compared with the eight weeks before it.
const (
	recentDays   = 7
	earlierDays  = 56
	maxOperators = 200
)

type operatorsView struct {
	Days      int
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

// operators lists the busiest operators, or shows one.
func (c *pages) operators(r *web.Request) error {
	if f := view.ReadFilter(r.URL.Query()); f["operator"] != "" {
		return c.operator(r, exchange.Dept(cmp.Or(f["department"], string(r.Self))),
			exchange.Operator(f["operator"]))
	}
	days := view.LastDays(r, view.TrendDays)
	usage, err := c.Usage(r, view.Filter{"department": string(r.Self)}, days,
		map[string]string{"operators": days.Start.Format(time.DateOnly)})
	if err != nil {
		return err
	}
	v := operatorsView{Days: view.TrendDays, Total: len(usage.Operators), Missing: usage.Missing}
	for _, a := range usage.Operators[:min(v.Total, maxOperators)] {
		f := operatorFilter(a.Department, a.Operator)
		v.Operators = append(v.Operators,
			operatorRow{a, f.At("/console/operators"), f.During(days.Start, days.At(days.Count)).Address(),
				a.Department != r.Self})
	}
	return r.Render("operators", v, nil)
}

type operatorView struct {
	Department  exchange.Dept
	Operator    exchange.Operator
	Unit        exchange.Unit
	Foreign     bool // of another department, whose requests to other holders are unknown here
	Recent      int  // days
	Earlier     int
	Colleagues  int
	Measures    []measure
	Days, Hours *view.Chart
	Ranking     web.FigureGroup
	Items       web.FigureGroup
	Rows, Flags string
	Decisions   []review.Decision
	Stopped     bool // suspended, or not on the roster
	Missing     exchange.Missing
}

// A measure compares one aspect of an operator's recent work. A value is empty if there is nothing to measure.
type measure struct {
	Key                        string
	Recent, Earlier, Colleague string
	High                       bool // well above their own past or their colleagues
}

func (c *pages) operator(r *web.Request, dept exchange.Dept,
	operator exchange.Operator) error {
	own := operatorFilter(dept, operator)
	recent, all := view.LastDays(r, recentDays), view.LastDays(r, recentDays+earlierDays)
	earlier := audit.Periods{Start: all.Start, Length: audit.Day, Count: earlierDays}
	v := operatorView{Department: dept, Operator: operator, Foreign: dept != r.Self, Recent: recentDays,
		Earlier: earlierDays, Rows: own.Address()}
	if c.HasFlags {
		v.Flags = own.At("/console/flags")
	}
	now, err := c.Usage(r, own, recent, own)
	if err != nil {
		return err
	}
	v.Missing = now.Missing
	before, err := c.Usage(r, own, earlier, own)
	if err != nil {
		return err
	}
	department, err := c.Usage(r, view.Filter{"requester": string(dept)}, recent, own)
	if err != nil {
		return err
	}
	if v.Days, _, err = c.ChartOf(r, r.T("operator.days", all.Count), own, all); err != nil {
		return err
	}
	titles, err := c.Titles(r)
	if err != nil {
		return err
	}
	who := exchange.ReviewedOperator{Department: dept, Operator: operator}
	if v.Decisions, err = c.Decided(review.Scope{Operator: who}); err != nil {
		return err
	} else if c.Decisions != nil && !v.Foreign {
		serving, err := c.Decisions.Serving(r.Context(), operator)
		v.Stopped = !serving
		if err != nil {
			return err
		}
	}
	self, past := activityOf(now, operator), activityOf(before, operator)
	v.Unit = cmp.Or(self.Unit, past.Unit)
	colleagues := slices.DeleteFunc(department.Operators, func(a audit.Activity) bool {
		return a.Operator == operator || a.Unit != v.Unit
	})
	v.Colleagues, v.Measures = len(colleagues), compare(self, past, colleagues)
	v.Measures = slices.DeleteFunc(v.Measures, func(m measure) bool { return v.Foreign && m.Key == "no_case" })
	v.Hours = view.HourChart(r, r.T("operator.hours", recentDays), self.Hours)
	week := func(f view.Filter) view.Filter { return f.During(recent.Start, recent.At(recent.Count)) }
	v.Items = web.FigureGroup{Title: r.T("operator.items", recentDays), Figures: view.Ranking(week(own),
		"item", now.Items, titles.Item)}
	v.Ranking.Title = r.T("operator.ranking", recentDays)
	for _, a := range slices.Concat([]audit.Activity{self}, colleagues[:min(len(colleagues), view.MaxFigures-1)]) {
		v.Ranking.Figures = append(v.Ranking.Figures,
			web.Figure{Label: r.OperatorName(dept, a.Operator), Count: a.Total(),
				Address: week(operatorFilter(dept, a.Operator)).Address()})
	}
	return r.Render("operator", v, nil)
}

func activityOf(u audit.Usage, operator exchange.Operator) audit.Activity {
	if i := slices.IndexFunc(u.Operators, func(a audit.Activity) bool { return a.Operator == operator }); i >= 0 {
		return u.Operators[i]
	}
	return audit.Activity{Operator: operator}
}

// compare sets an operator's recent work beside their earlier work and the median of their colleagues.
func compare(recent, earlier audit.Activity, colleagues []audit.Activity) (list []measure) {
	ratio := func(part, whole int) float64 { return float64(part) / float64(max(whole, 1)) }
	for _, m := range []struct {
		key, format string
		margin      float64 // that a value must exceed twice the others by, so that small numbers do not stand out
		of          func(audit.Activity) float64
	}{
		{"per_day", "%.1f", 10, func(a audit.Activity) float64 { return ratio(a.Total(), a.Days) }},
		{"subjects_per_day", "%.1f", 5, func(a audit.Activity) float64 { return ratio(a.Subjects, a.Days) }},
		{"subjects_per_case", "%.1f", 1, func(a audit.Activity) float64 { return ratio(a.Subjects, a.Cases) }},
		{"no_record", "%.0f%%", 10, func(a audit.Activity) float64 { return 100 * ratio(a.NoRecord, a.Total()) }},
		{"denied", "%.0f%%", 10, func(a audit.Activity) float64 { return 100 * ratio(a.Denied, a.Total()) }},
		{"no_case", "%.0f%%", 10, audit.Activity.NoCasePercent},
	} {
		row := measure{Key: m.key}
		var usual []float64
		if earlier.Total() > 0 {
			usual = append(usual, m.of(earlier))
			row.Earlier = fmt.Sprintf(m.format, m.of(earlier))
		}
		if n := len(colleagues); n > 0 {
			values := make([]float64, n)
			for i, a := range colleagues {
				values[i] = m.of(a)
			}
			slices.Sort(values)
			median := (values[(n-1)/2] + values[n/2]) / 2
			usual, row.Colleague = append(usual, median), fmt.Sprintf(m.format, median)
		}
		if recent.Total() > 0 {
			row.Recent = fmt.Sprintf(m.format, m.of(recent))
			row.High = len(usual) > 0 && m.of(recent) > 2*slices.Min(usual)+m.margin
		}
		list = append(list, row)
	}
	return list
}
