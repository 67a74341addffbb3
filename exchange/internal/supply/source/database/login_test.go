package database

import (
	"context"
	"database/sql/driver"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// slowRefusal is a server that delays its refusals for longer than a request waits.
type slowRefusal struct {
	driver.Connector
	err      error
	attempts atomic.Int32
}

func (s *slowRefusal) Connect(ctx context.Context) (driver.Conn, error) {
	s.attempts.Add(1)
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(2 * source.DefaultWithin):
		return nil, s.err
	}
}

func TestRefusedLoginsAreCountedByAccount(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		var logins Logins
		day := func(user, password string, failure error, want int32) {
			t.Helper()
			server := &slowRefusal{err: failure}
			for range 24 {
				ctx, cancel := context.WithTimeout(t.Context(), source.DefaultWithin)
				for _, name := range []string{"a", "b", "c"} {
					u := &url.URL{User: url.UserPassword(user, password), Host: "db", Path: name}
					go func() { _, _ = loginGuard{server, logins.account(u), u, file, time.Now}.Connect(ctx) }()
				}
				time.Sleep(time.Hour) // on the fake clock
				cancel()
			}
			if got := server.attempts.Load(); got != want {
				t.Errorf("%d attempts, want %d", got, want)
			}
		}
		day("reader", "old", io.EOF, 24) // an outage is no refusal
		day("reader", "old", dialect.ErrLogin, 5)
		day("reader", "old", dialect.ErrLogin, 0)
		day("reader", "typo", dialect.ErrLogin, 1)
		day("other", "old", dialect.ErrLogin, 5)
		if err := os.Chtimes(file, time.Time{}, time.Now()); err != nil {
			t.Fatal(err)
		}
		day("reader", "old", dialect.ErrLogin, 1)
	})
}
