package session

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func counting(logins *atomic.Int32, failure *error) *Session {
	return &Session{Clock: time.Now, Login: func(context.Context) (string, time.Duration, error) {
		time.Sleep(time.Second)
		return fmt.Sprint(logins.Add(1)), time.Hour, *failure
	}}
}

func accepting(valid string) func(string) error {
	return func(token string) error { return map[bool]error{false: ErrRefused}[token == valid] }
}

func TestOneLoginForAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logins atomic.Int32
		s := counting(&logins, new(error))
		many := func(valid string, want error, wantLogins int32) {
			t.Helper()
			results := make(chan error)
			for range 20 {
				go func() { results <- s.Do(t.Context(), accepting(valid)) }()
			}
			for range 20 {
				if err := <-results; !errors.Is(err, want) || logins.Load() != wantLogins {
					t.Errorf("%v after %d logins", err, logins.Load())
				}
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if err := s.Do(ctx, accepting("1")); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		many("1", nil, 1)
		many("2", nil, 2) // revoked
		time.Sleep(50 * time.Minute)
		many("2", nil, 2) // nobody waits for the renewal
		time.Sleep(time.Minute)
		many("3", nil, 3)
		many("none", ErrRefused, 4)
		many("none", ErrRefused, 4)
	})
}

func TestFailingLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logins atomic.Int32
		failure := new(error)
		s, began := counting(&logins, failure), time.Now()
		for ; time.Since(began) < 100*time.Minute; time.Sleep(7 * time.Second) {
			valid := time.Since(began) < time.Hour
			if err := s.Do(t.Context(), accepting("1")); valid && err != nil || !valid && !errors.Is(err, ErrRejected) {
				t.Fatalf("after %v: %v", time.Since(began), err)
			} else if *failure == nil {
				*failure = ErrRejected
			}
		}
		*failure = nil
		time.Sleep(time.Hour)
		if err := s.Do(t.Context(), accepting("6")); err != nil {
			t.Errorf("%v after %d logins, want four rejected ones", err, logins.Load())
		}
	})
}
