package store

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyABusyStoreWaitsForWriters(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		writes, arriving int // in each earlier transaction, and in each step
		pause, want      time.Duration
	}{
		"lone writer":         {writes: 1},
		"nobody else comes":   {writes: 4, want: gatherStep},
		"writers keep coming": {writes: 4, arriving: 1, want: gatherSteps * gatherStep},
		"after a pause":       {writes: 4, arriving: 1, pause: time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			var p groupPacer
			for range 20 {
				p.committed(tc.writes, time.Now().Add(-time.Millisecond))
			}
			began := <-time.After(tc.pause)
			p.gather(func() int { return 1 + tc.arriving*int(time.Since(began)/gatherStep) })
			if waited := time.Since(began); waited != tc.want {
				t.Errorf("%s: waits %v, want %v", name, waited, tc.want)
			}
		})
	}
}
