package view

import (
	"cmp"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// EarlierDays is how many days before a period count as an operator's own past.
const EarlierDays = 56

// A Comparison sets an operator's work in a period beside their own past and their colleagues. It is the input of the
// template "comparison", which names no colleague and no subject.
type Comparison struct {
	Self       audit.Activity
	Colleagues []audit.Activity // of the same unit, busiest first
	Period     string
	Earlier    int // days
	Measures   []Measure
	Missing    exchange.Missing
}

// A Measure compares one aspect of an operator's work. A value is empty if there is nothing to measure.
type Measure struct {
	Key                        string
	Recent, Earlier, Colleague string
	High                       bool // well above their own past or their colleagues
}

// Compare returns a comparison for each of a department's operators. about describes the read in its record.
func (c *Reader) Compare(r *web.Request, dept exchange.Dept, operators []exchange.Operator, p Period,
	about map[string]string) ([]Comparison, error) {
	staff := Filter{"requester": string(dept)}
	during, err := c.Usage(r, staff, p, about)
	if err != nil {
		return nil, err
	}
	if len(operators) == 1 {
		staff = staff.With("operator", string(operators[0]))
	}
	before, err := c.Usage(r, staff, Period{p.From.AddDate(0, 0, -EarlierDays), p.From}, about)
	if err != nil {
		return nil, err
	}
	var list []Comparison
	for _, operator := range operators {
		v := Comparison{Self: activityOf(during, dept, operator), Period: p.Name(r), Earlier: EarlierDays,
			Missing: during.Missing}
		past := activityOf(before, dept, operator)
		v.Self.Unit = cmp.Or(v.Self.Unit, past.Unit)
		for _, a := range during.Operators {
			if a.Operator != operator && a.Unit == v.Self.Unit {
				v.Colleagues = append(v.Colleagues, a)
			}
		}
		v.Measures = measures(v.Self, past, v.Colleagues)
		if dept != r.Self { // only their own node knows their cases
			v.Measures = slices.DeleteFunc(v.Measures, func(m Measure) bool { return m.Key == "no_case" })
		}
		list = append(list, v)
	}
	return list, nil
}

func activityOf(u audit.Usage, dept exchange.Dept, operator exchange.Operator) audit.Activity {
	if i := slices.IndexFunc(u.Operators, func(a audit.Activity) bool { return a.Operator == operator }); i >= 0 {
		return u.Operators[i]
	}
	return audit.Activity{Department: dept, Operator: operator}
}

// measures sets an operator's recent work beside their earlier work and the median of their colleagues.
func measures(recent, earlier audit.Activity, colleagues []audit.Activity) (list []Measure) {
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
		{"off_hours", "%.0f%%", 10, audit.Activity.OffHoursPercent},
		{"no_case", "%.0f%%", 10, audit.Activity.NoCasePercent},
	} {
		row := Measure{Key: m.key}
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
			usual = append(usual, median)
			row.Colleague = fmt.Sprintf(m.format, median)
		}
		if recent.Total() > 0 {
			row.Recent = fmt.Sprintf(m.format, m.of(recent))
			row.High = len(usual) > 0 && m.of(recent) > 2*slices.Min(usual)+m.margin
		}
		list = append(list, row)
	}
	return list
}
