package dialect

import (
	"context"
	"errors"
	"testing"
	"time"
)

// lateTimer is a context whose timer has not run yet.
type lateTimer struct {
	context.Context
	deadline time.Time
}

func (c lateTimer) Deadline() (time.Time, bool) { return c.deadline, true }

func TestErrorAfterTheDeadlineIsATimeout(t *testing.T) {
	t.Parallel()
	servers := errors.New("canceling statement due to statement timeout")
	c := &conn{dialect: openGauss{}}
	for left, want := range map[time.Duration]error{-time.Second: context.DeadlineExceeded, time.Hour: servers} {
		ctx := lateTimer{t.Context(), time.Now().Add(left)}
		if err := c.call(ctx, func() error { return servers }); !errors.Is(err, want) {
			t.Errorf("with %v left: got %v, want %v", left, err, want)
		}
	}
}
