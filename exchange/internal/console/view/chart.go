package view

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// Chart is the input of the template "chart": stacked bars by outcome.
type Chart struct {
	Title  string
	Levels []level
	Legend []string // the outcomes that occur
	Bars   []bar
	Ticks  []tick
}

// A level is a grid line of the vertical axis.
type level struct {
	Y     string
	Count int
}

// axisTop returns the least round, even number that is at least n.
func axisTop(n int) int {
	step := 2
	for n > 10*step {
		step *= 10
	}
	return max(1, (n+step-1)/step) * step
}

type bar struct {
	X, Width string
	Text     string // the period and its counts
	Address  string // of its rows; may be empty
	Segments []segment
}

type segment struct {
	Class     string
	Y, Height string
}

type tick struct {
	X, Anchor, Text string
	Minor           bool // hidden on narrow screens
}

func percent(share float64) string { return strconv.FormatFloat(100*share, 'f', 2, 64) + "%" }

// chart draws counts. label names bar i briefly for the axis, and in full; address may return "".
func chart(r *web.Request, title string, counts []audit.Counts, label func(i int) (brief, full string),
	address func(i int) string) *Chart {
	view := &Chart{Title: title, Legend: legend(audit.Sum(counts))}
	tallest := 0
	for _, n := range counts {
		tallest = max(tallest, n.Total())
	}
	tallest = axisTop(tallest)
	view.Levels = []level{{"0", tallest}, {"50%", tallest / 2}, {"100%", 0}}
	const gap, ticks = 0.15, 6
	slot, every := 1/float64(len(counts)), int(math.Ceil(float64(len(counts))/ticks))
	for i, n := range counts {
		brief, full := label(i)
		if i%every == 0 {
			t := tick{X: percent((float64(i) + 0.5) * slot), Anchor: "middle", Text: brief, Minor: i/every%2 == 1}
			if i == 0 {
				t.X, t.Anchor = "0", "start"
			} else if i >= len(counts)*19/20 {
				t.X, t.Anchor = "100%", "end"
			}
			view.Ticks = append(view.Ticks, t)
		}
		if n.Total() > 0 {
			view.Bars = append(view.Bars, bar{X: percent((float64(i) + gap/2) * slot), Width: percent((1 - gap) * slot),
				Text: r.T("chart.bar", full, n.Total(), n.Denied), Address: address(i), Segments: stack(n, tallest)})
		}
	}
	return view
}

type outcomeCount struct {
	outcome string
	count   int
}

// parts lists counts from the bottom of a bar to its top.
func parts(n audit.Counts) []outcomeCount {
	return []outcomeCount{{"allowed", n.Allowed}, {"no_record", n.NoRecord}, {"other", n.Other}, {"denied", n.Denied}}
}

func legend(sum audit.Counts) (outcomes []string) {
	for _, p := range parts(sum) {
		if p.count > 0 {
			outcomes = append(outcomes, p.outcome)
		}
	}
	return outcomes
}

// stack sizes a bar's segments. Each is tall enough to be seen, however small its count.
func stack(n audit.Counts, tallest int) (segments []segment) {
	const least = 0.02
	top := 1.0
	for _, p := range parts(n) {
		if p.count > 0 {
			height := max(least, float64(p.count)/float64(tallest))
			top -= height
			segments = append(segments, segment{p.outcome, percent(top), percent(height)})
		}
	}
	return segments
}

// TimeChart draws counts over time. Each bar leads to the search f, narrowed to its period.
func TimeChart(r *web.Request, title string, f Filter, p audit.Periods,
	counts []audit.Counts) *Chart {
	label := func(i int) (brief, full string) {
		from, to := p.At(i).In(exchange.Zone()), p.At(i+1).In(exchange.Zone())
		day := from.Format(time.DateOnly)
		switch {
		case p.Length > audit.Day:
			return day, day + " – " + to.Add(-audit.Day).Format(time.DateOnly)
		case p.Length == audit.Day:
			return from.Format("01-02"), day
		}
		full = day + from.Format(" 15:04") + to.Format(" – 15:04")
		if p.At(p.Count).Sub(p.Start) <= audit.Day {
			return from.Format("15:04"), full
		}
		return from.Format("01-02 15:04"), full
	}
	return chart(r, title, counts, label, func(i int) string { return f.During(p.At(i), p.At(i+1)).Address() })
}

// DayChart draws the counts of the last days, without links to their rows.
func DayChart(r *web.Request, key string, days []audit.Counts) *Chart {
	p := LastDays(r, len(days))
	label := func(i int) (brief, full string) { return p.At(i).Format("01-02"), web.Date(p.At(i)) }
	return chart(r, r.T(key, audit.Sum(days).Total()), days, label, func(int) string { return "" })
}

// HourChart draws counts by the hour of the day.
func HourChart(r *web.Request, title string, counts [24]audit.Counts) *Chart {
	label := func(hour int) (brief, full string) {
		return fmt.Sprintf("%02d:00", hour), fmt.Sprintf("%02d:00 – %02d:00", hour, hour+1)
	}
	return chart(r, title, counts[:], label, func(int) string { return "" })
}

// ChartOf charts the search f over fixed periods, and returns its counts too.
func (c *Reader) ChartOf(r *web.Request, title string, f Filter, p audit.Periods) (*Chart, []audit.Counts,
	error) {
	q, err := Query(r, f, Directory{})
	if err != nil {
		return nil, nil, err
	}
	counts, err := c.Audit.Histogram(q, p)
	if err != nil {
		return nil, nil, err
	}
	return TimeChart(r, title, f, p, counts), counts, nil
}
