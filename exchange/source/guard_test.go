package source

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
)

func TestConcurrencyBoundsLookups(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		config *Concurrency
		want   bounds
	}{
		{nil, bounds{4, 128, 66}},
		{&Concurrency{Running: new(64)}, bounds{64, 192, 128}},
		{&Concurrency{Running: new(1), Waiting: new(0)}, bounds{1, 0, 1}},
		{&Concurrency{Running: new(256), Waiting: new(4096), PerRequester: new(4352)}, bounds{256, 4096, 4352}},
	} {
		synctest.Test(t, func(t *testing.T) {
			b, err := tc.config.bounds()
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
						if errors.Is(err, ErrResting) {
							refused.Add(1)
						}
					}()
				}
				synctest.Wait()
				return n - int(refused.Load())
			}
			more := tc.want.running + tc.want.waiting + 1
			own := admitted(more, func(int) string { return "one" })
			all := own + admitted(more, func(i int) string { return fmt.Sprint(i) })
			if got := (bounds{int(running.Load()), all - int(running.Load()), own}); got != tc.want {
				t.Errorf("got %+v, want %+v", got, tc.want)
			}
		})
	}
}

func TestFullQueueIsNoFailureOfTheSource(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(newPlaces(bounds{running: 1}), bounds{1, 30, 30})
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
	for i, c := range []Concurrency{{Running: new(0)}, {Running: new(257)}, {Waiting: new(-1)}, {Waiting: new(4097)},
		{PerRequester: new(0)}, {PerRequester: new(133)}} {
		items := map[exchange.Item]Question{"a/b": {Options: &Options{Concurrency: &c}}}
		if (Config{Service: &Service{Items: items}}).Check() == nil {
			t.Errorf("setting %d is accepted", i)
		}
	}
}
