// Package wait polls for a condition in tests.
//
// Use it for state that another goroutine or process reaches without signalling. Test timers with testing/synctest.
package wait

import (
	"errors"
	"testing"
	"time"
)

// Timeout only ends a test that would hang. It is no assertion about speed. Use it for every such deadline.
const Timeout = 2 * time.Minute

// For calls check until it returns nil. On timeout it fails the test with the last error.
func For(t testing.TB, condition string, check func() error) {
	t.Helper()
	start := time.Now()
	for err := check(); err != nil; err = check() {
		elapsed := time.Since(start)
		if elapsed > Timeout {
			t.Fatalf("timed out waiting until %s: %v", condition, err)
			return
		}
		// Back off, so that an expensive check does not starve the work that it waits for.
		time.Sleep(min(2*time.Millisecond+elapsed/5, 200*time.Millisecond))
	}
}

// Until is For with a check that has no error to report.
func Until(t testing.TB, condition string, ok func() bool) {
	t.Helper()
	For(t, condition, func() error {
		if !ok() {
			return errors.New("the condition is still false")
		}
		return nil
	})
}
