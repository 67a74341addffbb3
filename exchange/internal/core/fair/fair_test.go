package fair

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// crowd asks for n places at once. It returns the places granted so far, and how many requests were refused.
func crowd(t *testing.T, p *Pool, name string, n int) (granted chan Place, refused *atomic.Int32) {
	granted = make(chan Place, n)
	refused = new(atomic.Int32)
	for range n {
		go func() {
			place, err := p.Acquire(t.Context(), name, time.Hour)
			if err == nil {
				granted <- place
			} else if errors.Is(err, ErrFull) {
				refused.Add(1)
			}
		}()
	}
	synctest.Wait()
	return granted, refused
}

func TestSharesAndReserves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(Limits{Places: 8, Share: 4, Reserved: 1, Waiting: 20})
		for _, c := range []struct {
			name             string
			granted, refused int
		}{{"first", 4, 6}, {"second", 4, 26 - minWaiting}, {"third", 1, 29 - minWaiting}} {
			granted, refused := crowd(t, p, c.name, 30)
			if len(granted) != c.granted || int(refused.Load()) != c.refused {
				t.Errorf("%s: %d granted and %d refused, want %+v", c.name, len(granted), refused.Load(), c)
			}
		}
	})
}

func TestFreePlaceGoesToWhoHasFewest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(Limits{Places: 4, Share: 4, Waiting: 100})
		flood, _ := crowd(t, p, "flood", 50)
		counter, _ := crowd(t, p, "counter", 50)
		for range 4 {
			(<-flood).Release()
			synctest.Wait()
		}
		if len(flood) != 2 || len(counter) != 2 {
			t.Errorf("the flood has %d places and the counter %d, want 2 each", len(flood), len(counter))
		}
		if !(<-flood).Excess || (<-counter).Excess {
			t.Error("only the caller whose share was taken sends excess requests")
		}
	})
}

func TestZeroLimitsAdmitNobody(t *testing.T) {
	if _, err := NewPool(Limits{}).Acquire(t.Context(), "one", time.Hour); !errors.Is(err, ErrFull) {
		t.Errorf("got %v", err)
	}
}

// Timeouts, cancellations and releases fall on the same instants here.
func TestNoPlaceIsLostOrDoubled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(Limits{Places: 3, Share: 2, Waiting: 10})
		var running atomic.Int32
		var all sync.WaitGroup
		for seed := range uint64(24) {
			all.Go(func() {
				random := rand.New(rand.NewPCG(seed, 0))
				short := func() time.Duration { return time.Duration(random.IntN(4)) * time.Millisecond }
				for range 200 {
					ctx, cancel := context.WithTimeout(t.Context(), short())
					place, err := p.Acquire(ctx, fmt.Sprint(seed%4), short())
					cancel()
					if err != nil {
						continue
					}
					if running.Add(1) > 3 {
						t.Error("more places are taken than there are")
					}
					Sleep(t.Context(), short())
					running.Add(-1)
					place.Release()
				}
			})
		}
		all.Wait()
		if p.taken != 0 || p.waiting != 0 || len(p.callers) != 0 {
			t.Errorf("left over: %d places, %d waiting, %d callers", p.taken, p.waiting, len(p.callers))
		}
	})
}

func TestOnlyExcessRequestsGiveWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGate()
		expect := func(what, system string, excess bool, want time.Duration) {
			t.Helper()
			start := time.Now()
			place, err := g.Pass(t.Context(), system, excess, time.Hour)
			place.Release()
			if got := time.Since(start); got != want || err != nil {
				t.Errorf("%s waits %v, want %v", what, got, want)
			}
		}
		Sleep(t.Context(), period/2)
		expect("a request within the share", "flood", false, 0)
		expect("an excess request of the only system", "flood", true, 0)
		expect("another system", "counter", false, 0)
		expect("a request within the share beside it", "flood", false, 0)
		expect("an excess request beside it", "flood", true, period/2)
		expect("an excess request in the slice", "flood", true, 0)
		for range excessPlaces {
			_, _ = g.Pass(t.Context(), "flood", true, 0)
		}
		if _, err := g.Pass(t.Context(), "flood", true, 0); !errors.Is(err, ErrFull) {
			t.Errorf("a further excess request gets %v", err)
		}
		Sleep(t.Context(), activeFor+period/2)
		expect("an excess request after the other has gone", "flood", true, 0)
	})
}

func TestMonitorForgets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Monitor
		m.Note("old", SystemRate)
		Sleep(t.Context(), reportedFor)
		m.Note("new", SystemFiles)
		m.Note("", SystemRequests)
		Sleep(t.Context(), time.Second)
		if got := m.Recent(); !slices.Equal(got, []Reached{{"new", SystemFiles}}) {
			t.Errorf("got %v", got)
		}
	})
}

func TestDenialsAreSharedBySystemHolderAndWindow(t *testing.T) {
	var d Denials
	now := time.Date(2027, 1, 9, 8, 1, 0, 0, time.UTC)
	for i := range DenialShare {
		if !IsWithinShare(d.Mark(t.Context(), "old", "minzheng", now)) {
			t.Fatalf("denial %d is beyond the share", i+1)
		}
		d.Recorded("old", "minzheng", now)
	}
	if IsWithinShare(d.Mark(t.Context(), "old", "minzheng", now)) ||
		!IsWithinShare(d.Mark(t.Context(), "counter", "minzheng", now)) ||
		!IsWithinShare(d.Mark(t.Context(), "old", "gongan", now)) {
		t.Error("the share is not that of one system at one holder")
	}
	for _, basis := range []string{"a", "a", "b", "a"} {
		if wait, beyond := d.Summarised("old", "minzheng", basis, now); wait != 9*time.Minute || !beyond {
			t.Errorf("wait %v, beyond the share %v", wait, beyond)
		}
	}
	if _, beyond := d.Summarised("counter", "minzheng", "c", now); beyond || d.DutyWait("counter", "minzheng", now) > 0 {
		t.Error("a system within its share is slowed")
	}
	if got := d.DutyWait("old", "minzheng", now); got != 2*wastedBasisCost {
		t.Errorf("after two wasted bases, a duty waits %v", got)
	}
	for i := range 1000 {
		d.Summarised("old", "minzheng", fmt.Sprint(i), now)
	}
	wait := d.DutyWait("old", "minzheng", now)
	now = now.Add(wait)
	if wait != 9*time.Minute || d.DutyWait("old", "minzheng", now) > 0 ||
		!IsWithinShare(d.Mark(t.Context(), "old", "minzheng", now)) {
		t.Errorf("the wait of %v does not end with the window", wait)
	}
}
