package source

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

// A source can only say that a subject has no rows where it has rows at all: for that kind of subject, and in the
// requested period. An export of last year's payments says nothing about this year's.

const (
	// thinFactor is how many times fewer rows than usual make a period a gap. A few early payments do not fill a
	// month. Data that usually has fewer rows than this in a period has no gaps, because its periods can be empty by
	// chance.
	thinFactor = 10
	// maxCachedCells bounds the spellings of periods that wait for their conversion.
	maxCachedCells = 4096
	// endOfTime is the last month of the gap after the data.
	endOfTime = exchange.Month(9999 * 12)
)

// A Gap is a period that a parameter can select, and that the data does not cover.
type Gap struct {
	Param  string
	Period exchange.Period
}

// CheckKind refuses a kind of subject that the catalogue offers and the source does not look up.
func (m *Mapping) CheckKind(kind exchange.SubjectKind) error {
	if kind == m.SubjectKind || !slices.Contains(m.About, kind) || m.IsMatch() {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrIncomplete, m.uncoveredKind(kind))
}

func (m *Mapping) uncoveredKind(kind exchange.SubjectKind) *exchange.Message {
	return exchange.Messagef("the source has about: %s, so requests about the catalogue's %s are denied; "+
		"offer each kind of subject as an item of its own", string(m.SubjectKind), string(kind))
}

// uncoveredKinds describes what CheckKind refuses.
func (m *Mapping) uncoveredKinds() (texts []*exchange.Message) {
	for _, kind := range m.About {
		if m.CheckKind(kind) != nil {
			texts = append(texts, m.uncoveredKind(kind))
		}
	}
	return texts
}

// checkGaps refuses periods that reach into a gap. A month that has not ended yet may still be empty.
func checkGaps(gaps []Gap, params exchange.Params, now time.Time) error {
	for _, g := range gaps {
		asked, _, _ := exchange.ParsePeriod(params[g.Param])
		first := max(asked.First, g.Period.First)
		if first <= min(asked.Last, g.Period.Last, exchange.MonthOf(now)-1) {
			return fmt.Errorf("%w: the data does not cover %s", ErrIncomplete, first)
		}
	}
	return nil
}

// A periodTally counts the rows of a load by the period in one parameter's field.
type periodTally struct {
	item  *Mapping
	param exchange.Param
	field int
	cells map[string]*int // not yet in rows
	rows  map[exchange.Period]int
}

// newPeriodTallies returns a tally for each parameter whose empty periods the owner has not declared to be real.
func newPeriodTallies(item *Mapping) (tallies []periodTally) {
	for _, p := range item.Params {
		field := item.Position(p.Field)
		if !item.Contract.byColumn[profile.Fold(item.Contract.FieldColumns[field])].AllowEmpty {
			tallies = append(tallies, periodTally{item, p, field, map[string]*int{}, map[exchange.Period]int{}})
		}
	}
	return tallies
}

// add takes the values of a row, in the catalogue's order.
func (t periodTally) add(values []string) {
	count := t.cells[values[t.field]]
	if count == nil {
		if len(t.cells) == maxCachedCells {
			t.flush()
		}
		count = new(int)
		t.cells[strings.Clone(values[t.field])] = count
	}
	*count++
}

func (t periodTally) flush() {
	for cell, count := range t.cells {
		value, bad := t.item.Convert(t.item.Fields[t.field], cell)
		if period, ok := exchange.PeriodOf(value); ok && bad == nil {
			t.rows[period] += *count
		}
	}
	clear(t.cells)
}

// covered returns the runs of periods that the data covers, in order. It is empty if the data cannot show gaps.
func (t periodTally) covered() []exchange.Period {
	t.flush()
	runs := filledRuns(t.rows)
	everyMonth := len(runs) == 1 && runs[0].Months() > 1
	if t.param.Type == exchange.ParamMonths || everyMonth {
		return runs
	}
	byYear := map[exchange.Period]int{} // the rows of a year may all be dated in one season
	for period, rows := range t.rows {
		january := exchange.Month(period.First.Year() * 12)
		byYear[exchange.Period{First: january, Last: january + 11}] += rows
	}
	return filledRuns(byYear)
}

// filledRuns joins the consecutive periods that are not much thinner than the period of the median row.
func filledRuns(rows map[exchange.Period]int) (runs []exchange.Period) {
	usual := usualRows(slices.Sorted(maps.Values(rows)))
	if usual < thinFactor {
		return nil
	}
	byFirst := func(a, b exchange.Period) int { return cmp.Compare(a.First, b.First) }
	for _, period := range slices.SortedFunc(maps.Keys(rows), byFirst) {
		switch last := len(runs) - 1; {
		case rows[period]*thinFactor < usual:
		case last >= 0 && period.First <= runs[last].Last+1:
			runs[last].Last = max(runs[last].Last, period.Last)
		default:
			runs = append(runs, period)
		}
	}
	return runs
}

// usualRows returns the size of the period that has the median row, given the sizes in ascending order.
func usualRows(sizes []int) int {
	var total, below int
	for _, size := range sizes {
		total += size
	}
	for _, size := range sizes {
		if below += size; 2*below >= total {
			return size
		}
	}
	return 0
}

// findGaps returns the gaps of a load, and a description of them for each parameter.
func findGaps(tallies []periodTally) (gaps []Gap, texts []*exchange.Message) {
	for _, t := range tallies {
		runs := t.covered()
		if len(runs) == 0 {
			continue
		}
		var next exchange.Month
		var names []string
		for _, run := range runs {
			gaps = append(gaps, Gap{t.param.Name, exchange.Period{First: next, Last: run.First - 1}})
			names = append(names, run.String())
			next = run.Last + 1
		}
		gaps = append(gaps, Gap{t.param.Name, exchange.Period{First: next, Last: endOfTime}})
		texts = append(texts, exchange.Messagef("the data covers %s, so requests that include any other past month "+
			"are denied; if no rows are missing there, set allow_empty for column %s in the item's contract",
			strings.Join(names, ", "), t.item.Contract.FieldColumns[t.field]))
	}
	return gaps, texts
}
