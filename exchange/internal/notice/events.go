package notice

import (
	"context"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/event"
	"xinqiao/ledger"
)

// DueEvents returns the scanner that reports each notice when it becomes due, and again when its deferral ends.
func (tr *Tracker) DueEvents() event.Scanner {
	return event.Scanner{Name: "notices", List: func(_ context.Context, found func(event.Cause)) error {
		now := tr.party.Clock()
		return tr.undelivered(nil, func(id ledger.ID, due time.Time) error {
			if due.After(now) {
				return nil
			}
			key := string(id[:]) + strconv.FormatInt(due.UnixMilli(), 36)
			found(event.Cause{Key: key, At: due, Describe: func() (event.Draft, error) {
				d := event.Draft{Type: exchange.EventNoticeDue, Ref: id.String(), Key: key[len(id):]}
				n, err := tr.loadNotice(id)
				if exchange.Is(err, exchange.NotFound) {
					return d, nil // erased a moment ago: no system gets the event
				}
				d.Audience = event.Audience{Scope: "notice", Unit: n.Unit}
				return d, err
			}})
			return nil
		})
	}}
}
