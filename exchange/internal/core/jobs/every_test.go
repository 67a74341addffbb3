package jobs

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestEveryContinuesAfterFailureUntilCancelled(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var logs strings.Builder
		var calls []time.Duration
		start := time.Now()
		Every(ctx, slog.New(slog.NewTextHandler(&logs, nil)), time.Minute, "job failed", func(context.Context) error {
			calls = append(calls, time.Since(start))
			switch len(calls) {
			case 1:
				return errors.New("disk full")
			case 3:
				cancel()
			}
			return ctx.Err()
		})
		if want := []time.Duration{time.Minute, 2 * time.Minute, 3 * time.Minute}; !slices.Equal(calls, want) {
			t.Errorf("calls at %v, want %v", calls, want)
		}
		if got := logs.String(); strings.Count(got, "job failed") != 1 || !strings.Contains(got, "disk full") {
			t.Errorf("want one warning, for the first call; got:\n%s", got)
		}
	})
}

func TestEveryByFollowsItsClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		var calls []time.Duration
		start := time.Now()
		clock := func() time.Time { // jumps by a day after a minute, and otherwise stands still
			return start.Add(min(time.Since(start)/time.Minute, 1) * 24 * time.Hour)
		}
		EveryBy(ctx, slog.New(slog.DiscardHandler), clock, time.Minute, "", func(context.Context) error {
			calls = append(calls, time.Since(start))
			return nil
		})
		if want := []time.Duration{clockPoll, time.Minute}; !slices.Equal(calls, want) {
			t.Errorf("calls at %v, want %v", calls, want)
		}
	})
}
