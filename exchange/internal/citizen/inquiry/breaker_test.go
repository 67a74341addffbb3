package inquiry

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestSilentMemberDelaysOnlyTheFirstCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b breaker[bool]
		call := func(member string, takes, waits time.Duration) {
			t.Helper()
			start := time.Now()
			ok, err := b.call(t.Context(), member, callTimeout, func(ctx context.Context) (bool, error) {
				select {
				case <-ctx.Done():
					return false, ctx.Err()
				case <-time.After(takes):
					return true, nil
				}
			})
			if time.Since(start) != waits || ok != (takes == waits) || ok != (err == nil) {
				t.Errorf("after %v: %t, %v", time.Since(start), ok, err)
			}
		}
		call("a", time.Hour, callTimeout)
		call("a", time.Hour, trialWait)
		call("a", time.Hour, 0)
		call("b", 5*time.Second, 5*time.Second)
		time.Sleep(callTimeout) // on the fake clock
		call("a", 5*time.Second, trialWait)
		time.Sleep(callTimeout)
		call("a", 5*time.Second, 5*time.Second) // a late response has closed the breaker
	})
}
