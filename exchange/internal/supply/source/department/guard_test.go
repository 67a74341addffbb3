package department

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestConcurrencyBoundsLookups(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		config *source.Concurrency
		want   source.Limits
	}{
		{nil, source.Limits{Running: 4, Waiting: 128, PerRequester: 66}},
		{&source.Concurrency{Running: new(64)}, source.Limits{Running: 64, Waiting: 192, PerRequester: 128}},
		{&source.Concurrency{Running: new(1), Waiting: new(0)}, source.Limits{Running: 1, Waiting: 0, PerRequester: 1}},
		{&source.Concurrency{Running: new(256), Waiting: new(4096), PerRequester: new(4352)},
			source.Limits{Running: 256, Waiting: 4096, PerRequester: 4352}},
	} {
		synctest.Test(t, func(t *testing.T) {
			b, err := tc.config.Limits()
			if err != nil {
				t.Fatal(err)
			}
			g := newGuard(newPlaces(b), b)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var running, refused atomic.Int32
			admitted := func(n int, by func(i int) string) int {
				refused.Store(0)
				for i := range n {
					go func() {
						err := g.pass(ctx, exchange.Dept(by(i)), time.Second, time.Now,
							func(ctx context.Context) error {
								running.Add(1)
								<-ctx.Done()
								return nil
							})
						if errors.Is(err, source.ErrCircuitOpen) {
							refused.Add(1)
						}
					}()
				}
				synctest.Wait()
				return n - int(refused.Load())
			}
			more := tc.want.Running + tc.want.Waiting + 1
			own := admitted(more, func(int) string { return "one" })
			all := own + admitted(more, func(i int) string { return fmt.Sprint(i) })
			if got := (source.Limits{Running: int(running.Load()), Waiting: all - int(running.Load()),
				PerRequester: own}); got != tc.want {
				t.Errorf("got %+v, want %+v", got, tc.want)
			}
		})
	}
}

func TestFullQueueIsNoFailureOfTheSource(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(newPlaces(source.Limits{Running: 1}), source.Limits{Running: 1, Waiting: 30, PerRequester: 30})
		var abandoned atomic.Int32
		lookUp := func() error {
			return g.pass(t.Context(), "one", 5*time.Second, time.Now, func(ctx context.Context) error {
				select {
				case <-time.After(1100 * time.Millisecond):
				case <-ctx.Done():
					abandoned.Add(1)
				}
				return ctx.Err()
			})
		}
		var all sync.WaitGroup
		for range 20 {
			all.Go(func() { _ = lookUp() })
		}
		all.Wait()
		if err := lookUp(); err != nil || abandoned.Load() > 0 {
			t.Errorf("%d lookups were abandoned, and the next one gives %v", abandoned.Load(), err)
		}
	})
}

func TestConcurrencyIsValidated(t *testing.T) {
	t.Parallel()
	for i, c := range []source.Concurrency{{Running: new(0)}, {Running: new(257)}, {Waiting: new(-1)},
		{Waiting: new(4097)},
		{PerRequester: new(0)}, {PerRequester: new(133)}} {
		items := map[exchange.Item]service.Item{"a/b": {Options: &source.Options{Concurrency: &c}}}
		if (Config{Service: &service.Config{Items: items}}).Check() == nil {
			t.Errorf("setting %d is accepted", i)
		}
	}
}
