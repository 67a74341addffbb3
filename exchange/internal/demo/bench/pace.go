package bench

import (
	"context"
	"sync/atomic"
	"time"
)

// A schedule hands out the start times of a run's exchanges to its clients.
type schedule struct {
	start time.Time
	end   time.Duration
	rate  float64 // exchanges per second; 0 is as fast as possible
	taken atomic.Int64
}

// next waits until a client that has made so many requests may make another, and reports false when the run is over.
// Without a rate every client makes at least one.
func (s *schedule) next(ctx context.Context, made int) bool {
	if s.rate == 0 {
		return ctx.Err() == nil && (made == 0 || time.Since(s.start) < s.end)
	}
	due := time.Duration(float64(s.taken.Add(1)-1) / s.rate * float64(time.Second))
	late := time.Since(s.start) >= s.end // the nodes cannot keep up with the rate
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Until(s.start.Add(min(due, s.end)))):
		return due < s.end && !late
	}
}
