package health

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWithinAbandonsOneCall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var b Breaker
		thawed := make(chan struct{})
		write := func() int {
			<-thawed
			return 7
		}
		start := time.Now()
		for range 3 {
			if _, ok := Within(&b, time.Second, write); ok || time.Since(start) != time.Second {
				t.Errorf("a hung call: ok is %v after %v", ok, time.Since(start))
			}
		}
		close(thawed)
		synctest.Wait()
		if got, ok := Within(&b, time.Second, write); !ok || got != 7 {
			t.Errorf("after the thaw: got %d, %v", got, ok)
		}
	})
}
