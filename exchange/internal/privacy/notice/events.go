package notice

import (
	"context"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// DueEvents returns the scanner that reports each notice when it becomes due, and again when its deferral ends.
func (tr *Tracker) DueEvents() event.Scanner {
	return event.Scanner{Name: "notices", Step: func(ctx context.Context, j *event.Journal) error {
		if tr.CheckHold(holdAll) != nil {
			return nil // the timers wait
		}
		return j.Announce(ctx, tr.announce, tr.dueEvent)
	}}
}

func (tr *Tracker) dueEvent(t records.Timer) (d event.Draft, ok bool, err error) {
	due, undelivered, err := tr.due.Get(t.Key)
	if err != nil || !undelivered || !due.Equal(t.At) || len(t.Key) != len(ledger.ID{}) {
		return d, false, err
	}
	id := ledger.ID(t.Key)
	n, err := tr.loadNotice(id)
	if exchange.Is(err, exchange.NotFound) {
		return d, false, nil // erased a moment ago
	}
	return event.Draft{Type: exchange.EventNoticeDue, Ref: id.String(), Key: strconv.FormatInt(due.UnixMilli(), 36),
		Audience: event.Audience{Scope: "notice", Unit: n.Unit}}, true, err
}
