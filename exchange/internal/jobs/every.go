package jobs

import (
	"context"
	"log/slog"
	"time"
)

// Every calls run once per interval and returns when ctx ends. The first call comes after one interval, and calls
// never overlap. If run fails before ctx has ended, Every logs the error under the message warning and continues.
func Every(ctx context.Context, log *slog.Logger, interval time.Duration, warning string,
	run func(context.Context) error) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := run(ctx); err != nil && ctx.Err() == nil {
			log.Warn(warning, "err", err)
		}
	}
}
