package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange"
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
}

type operatorRow struct {
	audit.Activity
	Address, Rows string
	Foreign       bool
}

func operatorFilter(dept exchange.Dept, operator exchange.Operator) filter {
	return filter{"department": string(dept), "operator": string(operator)}
}

// lastDays returns the n days that end with today.
func (c *console) lastDays(n int) audit.Periods {
	start := audit.Floor(c.cfg.Clock(), audit.Day).AddDate(0, 0, 1-n)
	return audit.Periods{Start: start, Length: audit.Day, Count: n}
}

// usage counts the accesses that match f during p. about describes the read in its record.
func (c *console) usage(r *http.Request, f filter, p audit.Periods, about map[string]string) (audit.Usage, error) {
	q, err := c.ownQuery(r, f.during(p.Start, p.At(p.Count)))
	if err != nil {
		return audit.Usage{}, err
	}
	return c.cfg.Audit.Usage(r.Context(), visitOf(r).officer, q, about)
}

// operators lists the busiest operators, or shows one.
func (c *console) operators(w http.ResponseWriter, r *http.Request) error {
	if f := readFilter(r.URL.Query()); f["operator"] != "" {
		return c.operator(w, r, exchange.Dept(cmp.Or(f["department"], string(c.cfg.Self))),
			exchange.Operator(f["operator"]))
	}
	days := c.lastDays(trendDays)
	usage, err := c.usage(r, filter{"department": string(c.cfg.Self)}, days,
		map[string]string{"operators": days.Start.Format(time.DateOnly)})
	if err != nil {
		return err
	}
	view := operatorsView{Days: trendDays, Total: len(usage.Operators)}
	for _, a := range usage.Operators[:min(view.Total, maxOperators)] {
		f := operatorFilter(a.Department, a.Operator)
		view.Operators = append(view.Operators,
			operatorRow{a, f.at("/console/operators"), f.during(days.Start, days.At(days.Count)).address(),
				a.Department != c.cfg.Self})
	}
	return c.page(w, r, http.StatusOK, "operators", view)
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
	Days, Hours *chartView
	Ranking     figureGroup
	Items       figureGroup
	Rows, Flags string
	Decisions   []review.Decision
	Stopped     bool // suspended, or not on the roster
}

// A measure compares one aspect of an operator's recent work. A value is empty if there is nothing to measure.
type measure struct {
	Key                        string
	Recent, Earlier, Colleague string
	High                       bool // well above their own past or their colleagues
}

func (c *console) operator(w http.ResponseWriter, r *http.Request, dept exchange.Dept,
	operator exchange.Operator) error {
	own := operatorFilter(dept, operator)
	recent, all := c.lastDays(recentDays), c.lastDays(recentDays+earlierDays)
	earlier := audit.Periods{Start: all.Start, Length: audit.Day, Count: earlierDays}
	view := operatorView{Department: dept, Operator: operator, Foreign: dept != c.cfg.Self, Recent: recentDays,
		Earlier: earlierDays, Rows: own.address()}
	if c.cfg.Flags != nil {
		view.Flags = own.at("/console/flags")
	}
	now, err := c.usage(r, own, recent, own)
	if err != nil {
		return err
	}
	before, err := c.usage(r, own, earlier, own)
	if err != nil {
		return err
	}
	department, err := c.usage(r, filter{"requester": string(dept)}, recent, own)
	if err != nil {
		return err
	}
	if view.Days, _, err = c.chartOf(r, c.text(r, "operator.days", all.Count), own, all); err != nil {
		return err
	}
	titles, err := c.titles(r.Context(), visitOf(r).lang)
	if err != nil {
		return err
	}
	who := exchange.ReviewedOperator{Department: dept, Operator: operator}
	if view.Decisions, err = c.decisions(review.Scope{Operator: who}); err != nil {
		return err
	} else if c.cfg.Decisions != nil && !view.Foreign {
		serving, err := c.cfg.Decisions.Serving(r.Context(), operator)
		if view.Stopped = !serving; err != nil {
			return err
		}
	}
	self, past := activityOf(now, operator), activityOf(before, operator)
	view.Unit = cmp.Or(self.Unit, past.Unit)
	colleagues := slices.DeleteFunc(department.Operators, func(a audit.Activity) bool {
		return a.Operator == operator || a.Unit != view.Unit
	})
	view.Colleagues, view.Measures = len(colleagues), compare(self, past, colleagues)
	view.Measures = slices.DeleteFunc(view.Measures, func(m measure) bool { return view.Foreign && m.Key == "no_case" })
	view.Hours = c.hourChart(r, c.text(r, "operator.hours", recentDays), self.Hours)
	week := func(f filter) filter { return f.during(recent.Start, recent.At(recent.Count)) }
	view.Items = figureGroup{c.text(r, "operator.items", recentDays), ranking(week(own),
		"item", now.Items, titles.item)}
	view.Ranking.Title = c.text(r, "operator.ranking", recentDays)
	for _, a := range slices.Concat([]audit.Activity{self}, colleagues[:min(len(colleagues), maxFigures-1)]) {
		view.Ranking.Figures = append(view.Ranking.Figures,
			figure{c.frame(r).OperatorName(dept, a.Operator), a.Total(),
				week(operatorFilter(dept, a.Operator)).address()})
	}
	return c.page(w, r, http.StatusOK, "operator", view)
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
