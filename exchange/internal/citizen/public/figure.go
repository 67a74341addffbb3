package public

import (
	"time"

	"xinqiao/exchange"
)

// smallCount is the least count about people that is published.
const smallCount = 10

// periodMonths is how many months the indicators cover, the checkpoint's month included.
const periodMonths = 12

// An Indicator is a ratio that is published for each department.
type Indicator string

// The indicators.
const (
	TimelyReplies    Indicator = "timely_replies"
	MaterialsSpared  Indicator = "materials_spared"
	ComplaintsClosed Indicator = "complaints_closed"
	Satisfaction     Indicator = "satisfaction"
)

func indicators() []Indicator {
	return []Indicator{TimelyReplies, MaterialsSpared, ComplaintsClosed, Satisfaction}
}

func (i Indicator) declared() bool { return i == MaterialsSpared || i == Satisfaction }

// A Figure says that from Min to Max of Total things meet an indicator. The zero Figure means that there is no data.
type Figure struct {
	Suppressed bool `json:"suppressed" cbor:"1,keyasint,omitempty"` // then the numbers are zero
	Total      int  `json:"total" cbor:"2,keyasint,omitempty"`
	Min        int  `json:"min" cbor:"3,keyasint,omitempty"`
	Max        int  `json:"max" cbor:"4,keyasint,omitempty"`
}

// suppress returns what may be published of a count about people. If the count or its complement is small, the figure
// says only that. Below twice the threshold, even that could give the count away.
func suppress(count, total int) Figure {
	switch {
	case total < 2*smallCount:
		return Figure{Suppressed: true}
	case count < smallCount:
		return Figure{Total: total, Max: smallCount - 1}
	case total-count < smallCount:
		return Figure{Total: total, Min: total - smallCount + 1, Max: total}
	}
	return Figure{Total: total, Min: count, Max: count}
}

// plus adds published figures, so that a sum tells nothing more about its parts. It leaves out suppressed ones.
func (f Figure) plus(g Figure) Figure {
	sum := Figure{Total: f.Total + g.Total, Min: f.Min + g.Min, Max: f.Max + g.Max}
	sum.Suppressed = sum.Total == 0 && (f.Suppressed || g.Suppressed)
	return sum
}

// observed returns the exact figure of one thing.
func observed(met bool) Figure {
	if met {
		return Figure{Total: 1, Min: 1, Max: 1}
	}
	return Figure{Total: 1}
}

const monthLayout = "2006-01"

func monthOf(t time.Time) string { return t.In(exchange.Zone()).Format(monthLayout) }

// monthStart returns the beginning of the month that is n months after that of t.
func monthStart(t time.Time, n int) time.Time {
	year, month, _ := t.In(exchange.Zone()).Date()
	return time.Date(year, month+time.Month(n), 1, 0, 0, 0, 0, exchange.Zone())
}
