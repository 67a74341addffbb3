package broker

import (
	"testing"
	"time"
)

func TestAcknowledgementsArePaced(t *testing.T) {
	t.Parallel()
	var pace ackSchedule
	now, waiting := time.Unix(0, 0), 0
	rounds := func(ticks, arrivals int) (n int) {
		for range ticks {
			now, waiting = now.Add(ackEvery), waiting+arrivals
			if waiting > 0 && pace.allow(now, waiting) {
				n, waiting = n+1, 0
			}
		}
		return n
	}
	for i, step := range []struct{ ticks, arrivals, want int }{
		{ackBurst, 1, ackBurst},
		{100, 1, 10},     // two a second for 50 s
		{2, 0, 1},        // the flow stops
		{3, ackBatch, 3}, // full batches
	} {
		if got := rounds(step.ticks, step.arrivals); got != step.want {
			t.Errorf("step %d: %d rounds, want %d", i, got, step.want)
		}
	}
}
