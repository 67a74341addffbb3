package event

import (
	"cmp"
	"context"

	"xinqiao/exchange/internal/core/records"
)

// Announce journals the event of each due timer and deletes the timer, in one transaction for a batch. describe is not
// ok if the cause has ended. A timer before the horizon is no news. One that cannot be described stays for the next
// call and delays no other.
func (j *Journal) Announce(ctx context.Context, timers *records.Timers,
	describe func(records.Timer) (d Draft, ok bool, err error)) error {
	var failed error
	err := timers.EachDue(j.cfg.Clock(), func(batch []records.Timer) error {
		var drafts []Draft
		var done []records.Change
		for _, t := range batch {
			if t.At.UnixMilli() >= j.Horizon().UnixMilli() {
				d, ok, err := describe(t)
				if err != nil {
					failed = err
					continue
				}
				if ok {
					drafts = append(drafts, d)
				}
			}
			done = append(done, timers.Unset(t))
		}
		return cmp.Or(j.Commit(drafts, done...), ctx.Err())
	})
	return cmp.Or(err, failed)
}
