package public

import "fmt"

// A bar draws a figure: solid up to its minimum, and pale up to its maximum.
type bar struct {
	Label, Link   string
	Value, Counts string
	Min, Max      string // lengths in percent; empty without a figure

	// In a chart of months:
	X, Centre, Tick string
}

// tenths formats a number of tenths of a percent.
func tenths(n int64) string {
	if n%10 == 0 {
		return fmt.Sprintf("%d%%", n/10)
	}
	return fmt.Sprintf("%d.%d%%", n/10, n%10)
}

// Bar describes a figure. Percentages are rounded down, in integers, so that all platforms agree.
func (p page) Bar(label, link string, f Figure) bar {
	b := bar{Label: label, Link: link, Value: p.T("figure.none")}
	if f.Suppressed {
		b.Value = p.T("figure.suppressed")
	}
	if f.Total == 0 {
		return b
	}
	b.Min, b.Max = tenths(1000*int64(f.Min)/int64(f.Total)), tenths(1000*int64(f.Max)/int64(f.Total))
	b.Value, b.Counts = b.Min, p.T("figure.counts", fmt.Sprint(f.Min), f.Total)
	if f.Min != f.Max {
		b.Value, b.Counts = b.Min+"–"+b.Max, p.T("figure.counts", fmt.Sprintf("%d–%d", f.Min, f.Max), f.Total)
	}
	return b
}

// Columns returns the bars of a score's months, or nil if none has a figure.
func (p page) Columns(s Score) (bars []bar) {
	if s.Total == 0 {
		return nil
	}
	const slot, margin = 1000 / periodMonths, 12
	for i, m := range s.Months {
		b, left := p.Bar(m.Month, "", m.Figure), int64(i*slot)
		b.X, b.Centre, b.Tick = tenths(left+margin), tenths(left+slot/2), m.Month[len("2006-"):]
		bars = append(bars, b)
	}
	return bars
}
