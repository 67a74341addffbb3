package server

import (
	"testing"
	"time"
)

func TestRateLimitFollowsClockAndReload(t *testing.T) {
	p, now := newRateLimiter(), time.Unix(1_800_000_000, 0)
	for _, step := range []struct {
		name       string
		elapsed    time.Duration
		rate, want int
	}{
		{"initial burst", 0, 4, 4},
		{"partial refill", time.Second / 2, 4, 2},
		{"clock set back", -time.Hour, 4, 0},
		{"refill on the new clock", time.Second, 4, 4},
		{"rate lowered", time.Minute, 1, 1},
	} {
		now = now.Add(step.elapsed)
		allowed := 0
		for range 10 {
			if p.takes(System{Name: "counter", Rate: step.rate}, ordinaryLane, now) {
				allowed++
			}
		}
		if allowed != step.want {
			t.Errorf("%s: %d requests allowed, want %d", step.name, allowed, step.want)
		}
	}
}
