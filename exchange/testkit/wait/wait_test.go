package wait

import (
	"fmt"
	"testing"
	"testing/synctest"
)

// recorder captures a failure instead of ending the test.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestStopsAtFirstSuccess(t *testing.T) {
	calls := 0
	Until(t, "the third call", func() bool { calls++; return calls >= 3 })
	if calls != 3 {
		t.Errorf("got %d calls, want 3", calls)
	}
}

func TestTimeoutReportsLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, calls := &recorder{TB: t}, 0
		For(r, "it works", func() error { calls++; return fmt.Errorf("attempt %d", calls) })
		if want := fmt.Sprintf("timed out waiting until it works: attempt %d", calls); r.failure != want {
			t.Errorf("got %q, want %q", r.failure, want)
		}
	})
}
