package jobs

import (
	"context"
	"log/slog"
	"time"

	"xinqiao/exchange/internal/core/agreed"
	"xinqiao/ledger/outage"
)

// Every calls run at each Tick of the interval and returns when ctx ends. Calls never overlap. If run fails before ctx
// has ended, Every logs the error under the message warning and continues. Further failures are summarised every
// ten minutes. A turn is skipped while the clock is in doubt; see package agreed.
func Every(ctx context.Context, log *slog.Logger, interval time.Duration, warning string,
	run func(context.Context) error) {
	WhileBusy(ctx, log, interval, warning, func() <-chan struct{} { return nil }, run)
}

// WhileBusy is like Every, but pauses while there is no work. Before each call of run it calls idle, which returns nil
// if there is work, and otherwise a channel that is ready once there may be.
func WhileBusy(ctx context.Context, log *slog.Logger, interval time.Duration, warning string,
	idle func() <-chan struct{}, run func(context.Context) error) {
	failures := outage.New(log)
	for tick := Tick(interval); ctx.Err() == nil; {
		if work := idle(); work != nil {
			select {
			case <-ctx.Done():
			case <-work:
			}
			tick = Tick(interval)
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		tick = Tick(interval)
		if !agreed.Clock(ctx) {
			continue
		}
		if err := run(ctx); err != nil && ctx.Err() == nil {
			failures.Failed(slog.LevelWarn, warning, warning, "err", err)
		}
	}
}

// clockPoll is how soon EveryBy notices that its clock has moved.
const clockPoll = 5 * time.Second

// EveryBy is like Every, but measures the interval with a clock that may jump. The first call comes within clockPoll.
func EveryBy(ctx context.Context, log *slog.Logger, clock func() time.Time, interval time.Duration, warning string,
	run func(context.Context) error) {
	var last time.Time
	Every(ctx, log, clockPoll, warning, func(ctx context.Context) error {
		now := clock()
		if now.Sub(last).Abs() < interval {
			return nil
		}
		last = now
		return run(ctx)
	})
}
