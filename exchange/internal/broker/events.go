package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// JournalTo makes the broker commit its events to a journal, and returns the scanners that derive the others. Call it
// before the broker serves requests.
func (b *Broker) JournalTo(j event.Committer) []event.Scanner {
	b.member.Journal, b.member.Asker = j, b.tables.asker
	return []event.Scanner{{Name: "lapses", Step: b.licenceEvents.step},
		{Name: "disposals", Step: disposalEvents{b}.step}}
}

// asker returns the system that received a response, or nobody once the response is gone.
func (t tables) asker(request ledger.ID) (event.Audience, error) {
	a, known, err := t.answers.Get(request[:])
	if !known || err != nil {
		return event.Audience{}, err
	}
	return event.Asker(a.System), nil
}

// disposalEvents reports the responses that this department received and may no longer keep.
type disposalEvents struct{ b *Broker }

func (e disposalEvents) step(ctx context.Context, j *event.Journal) error {
	return j.Announce(ctx, e.b.retention.announce, func(t records.Timer) (d event.Draft, ok bool, err error) {
		if _, retained, err := e.b.tables.retained.Get(t.Key); err != nil || !retained {
			return d, false, err
		}
		holder, entry := ofBody(t.Key)
		o, err := e.b.describe(ctx, holder, entry)
		return event.Draft{Type: exchange.EventDisposalDue, Ref: o.Exchange, Key: entry.String(),
			Audience: event.Audience{Scope: "disposal"}}, true, err
	})
}
