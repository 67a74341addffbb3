package priority

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// countSteps returns how many steps some workers begin in 100 seconds of simulated time, with or without permanent
// exchanges.
func countSteps(g *Gate, busy bool, workers int, step func(context.Context) bool) int64 {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Second-1)
	defer cancel()
	var steps atomic.Int64
	var wg sync.WaitGroup
	wg.Go(func() {
		for ; busy && ctx.Err() == nil; <-time.After(taskHold / 2) {
			g.NoteExchange()
		}
	})
	synctest.Wait()
	for range workers {
		wg.Go(func() {
			for step(ctx) {
				steps.Add(1)
			}
		})
	}
	wg.Wait()
	return steps.Load()
}

func TestShareOfTasks(t *testing.T) {
	for busy, want := range map[bool]int64{false: 20_000, true: 4000} {
		synctest.Test(t, func(t *testing.T) {
			g := NewGate()
			got := countSteps(g, busy, 2, func(ctx context.Context) bool {
				if g.Yield(ctx); ctx.Err() != nil {
					return false
				}
				<-time.After(10 * time.Millisecond)
				return true
			})
			if got != want {
				t.Errorf("busy %v: %d steps, want %d", busy, got, want)
			}
		})
	}
}

func TestShareOfRequests(t *testing.T) {
	for name, c := range map[string]struct {
		busy  bool
		slots int
		took  time.Duration
		want  int64
	}{
		"idle":       {false, 1, 20 * time.Millisecond, 40_000},
		"busy":       {true, 1, 20 * time.Millisecond, 2500},
		"many cores": {true, 10, 20 * time.Millisecond, 25_000},
		"quick":      {true, 1, 2 * time.Millisecond, 10_000},
		"slow":       {true, 1, 100 * time.Millisecond, 500},
		"hanging":    {true, 1, time.Second, 200},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := NewGate()
			q := g.NewQueue(40 * time.Millisecond)
			q.slots = make(chan struct{}, c.slots)
			got := countSteps(g, c.busy, 8, func(ctx context.Context) bool {
				done, err := q.Admit(ctx)
				if err == nil {
					<-time.After(c.took)
					done()
				}
				return err == nil
			})
			if got != c.want {
				t.Errorf("%s: %d requests, want %d", name, got, c.want)
			}
		})
	}
}

func TestPauseEndsWithTheExchanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGate()
		start := <-time.After(slice)
		g.NoteExchange()
		if g.Yield(t.Context()); time.Since(start) != taskHold {
			t.Errorf("paused for %v, want %v", time.Since(start), taskHold)
		}
	})
}
