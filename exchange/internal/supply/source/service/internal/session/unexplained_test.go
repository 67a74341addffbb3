package session

import (
	"context"
	"testing"
	"time"
)

func TestUnexplainedFailuresSlowDown(t *testing.T) {
	start := time.Now()
	now := start
	logins := 0
	s := &Session{Clock: func() time.Time { return now }, Login: func(context.Context) (string, time.Duration, error) {
		logins++
		return "", 0, ErrUnexplained
	}}
	for ; now.Sub(start) < time.Hour; now = now.Add(time.Second) {
		if s.Do(t.Context(), nil) == nil || s.paused.Sub(now) > 10*time.Second+now.Sub(start)/10 {
			t.Fatalf("after %v, the pause is %v", now.Sub(start), s.paused.Sub(now))
		}
	}
	if logins > 50 {
		t.Errorf("%d logins in an hour", logins)
	}
}
