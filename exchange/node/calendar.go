package node

import (
	"context"
	"time"

	"xinqiao/policy"
	"xinqiao/policy/calendar"
)

// workingDays returns the baseline in force, an empty one while there is none, and the calendar with its years.
func (n *Node) workingDays(ctx context.Context) (*policy.Baseline, calendar.Calendar, error) {
	base, err := n.broker.Baseline(ctx)
	if err != nil {
		return nil, calendar.Calendar{}, err
	}
	if base == nil {
		base = &policy.Baseline{}
	}
	days, err := calendar.Shipped().With(base.Calendar...)
	return base, days, err
}

// calendarEnds returns from when on this node knows no holidays.
func (n *Node) calendarEnds() time.Time {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, days, err := n.workingDays(ctx)
	if err != nil {
		days = calendar.Shipped() // that the ledger cannot be read, other metrics say
	}
	return days.KnownUntil(n.host.Clock())
}
