package source

import (
	"context"
	"time"

	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

const (
	// MaxScanPause bounds the pauses of one scan together, because it may hold a transaction with a timeout.
	MaxScanPause = time.Minute
	// rowsPerYield take well under a millisecond. A yield reads the clock, which is too slow for every row.
	rowsPerYield = 50
)

type yieldKey struct{}

// Yielding marks a load as background work, which calls Office.Yield whenever allowed, given its pauses so far, returns
// true. Only one goroutine may use the results.
func (o Office) Yielding(ctx context.Context, allowed func(time.Duration) bool) (context.Context, *time.Duration) {
	var paused time.Duration
	return context.WithValue(ctx, yieldKey{}, func() {
		if o.Yield != nil && allowed(paused) {
			start := realtime.Start()
			o.Yield(ctx)
			paused += start.Elapsed()
		}
	}), &paused
}

// Yield lets background work pause between two steps.
func Yield(ctx context.Context) {
	if pause, ok := ctx.Value(yieldKey{}).(func()); ok {
		pause()
	}
}

// RowYielder returns a function that background work calls for each row, and that lets it pause at some of them.
func RowYielder(ctx context.Context) func() {
	rows := 0
	return func() {
		rows++
		if rows%rowsPerYield == 0 {
			Yield(ctx)
		}
	}
}
