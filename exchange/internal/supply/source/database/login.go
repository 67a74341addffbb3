package database

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

const loginTimeout = 15 * time.Second

// Logins remembers the passwords that databases have refused, so that retries do not lock an account. The zero value
// is empty. It is safe for concurrent use.
type Logins struct{ accounts sync.Map }

func (l *Logins) account(u *url.URL) *account {
	a, _ := l.accounts.LoadOrStore(u.User.Username()+"@"+strings.ToLower(u.Host),
		&account{lock: make(chan struct{}, 1), refused: map[string]error{}, saved: map[string]time.Time{}})
	return a.(*account)
}

// Check logs in to a database, unless its password has been refused and may not be retried yet.
func (l *Logins) Check(ctx context.Context, d *Config, clock func() time.Time) error {
	db, err := d.connect(l, clock)
	if err != nil {
		return err
	}
	defer db.Close()
	return db.PingContext(ctx)
}

type account struct {
	lock     chan struct{}        // held during a login; protects what follows
	refused  map[string]error     // by user and password
	saved    map[string]time.Time // when each URL file was modified
	failures int                  // in a row, as the server counts them
	last     time.Time            // of the last failure
}

// mayRetry allows five failures in all. Servers commonly lock an account after ten, however far apart they are.
func (a *account) mayRetry(now time.Time) bool {
	pauses := []time.Duration{time.Minute, time.Minute, 10 * time.Minute, time.Hour, 6 * time.Hour} // by failures
	return a.failures < len(pauses) && now.Sub(a.last) >= pauses[a.failures]
}

// loginGuard makes the logins of an account one at a time, with the password that the URL file has now.
type loginGuard struct {
	driver.Connector // for url
	*account
	url   *url.URL
	file  string
	clock func() time.Time
}

// Connect implements driver.Connector. The login outlives a caller that gives up: servers delay their refusals, and
// each must be counted.
func (g loginGuard) Connect(ctx context.Context) (driver.Conn, error) {
	select {
	case g.lock <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	var conn driver.Conn
	done := make(chan error)
	go func() {
		detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), loginTimeout)
		defer cancel()
		var err error
		conn, err = g.login(detached)
		<-g.lock
		select {
		case done <- err:
		case <-ctx.Done():
			if err == nil {
				_ = conn.Close() // it was never used
			}
		}
	}()
	select {
	case err := <-done:
		return conn, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (g loginGuard) login(ctx context.Context) (conn driver.Conn, err error) {
	defer func() {
		if recover() != nil { // no request's handler covers this goroutine
			err = errors.New("the database driver could not decode the server's response")
		}
	}()
	// Any other change than that of the password needs a reload, which also scans the other database.
	if u, err := readURL(g.file); err == nil && u.String() != g.url.String() && u.Redacted() == g.url.Redacted() {
		if g.Connector, err = connector(*u); err != nil {
			return nil, err
		}
		g.url = u
	}
	password := g.url.User.String()
	if info, err := os.Stat(g.file); err == nil {
		if before, known := g.saved[g.file]; known && !before.Equal(info.ModTime()) {
			delete(g.refused, password)
		}
		g.saved[g.file] = info.ModTime()
	}
	if err := g.refused[password]; err != nil && !g.mayRetry(g.clock()) {
		return nil, err
	}
	if conn, err = g.Connector.Connect(ctx); err == nil {
		g.failures = 0
		delete(g.refused, password)
	} else if isRefusedLogin(err) {
		err = fmt.Errorf("%w; logins are paused to avoid a lock-out: correct the password in url_file, "+
			"or repair the account and save that file again", err)
		g.refused[password], g.failures, g.last = err, g.failures+1, g.clock()
	}
	return conn, err
}

// isRefusedLogin leaves out a rejection by pg_hba.conf, which concerns one database and tries no password.
func isRefusedLogin(err error) bool {
	state := sqlState(err)
	return errors.Is(err, dialect.ErrLogin) ||
		strings.HasPrefix(state, "28") && !strings.Contains(err.Error(), "pg_hba.conf") ||
		state == "08P01" && strings.Contains(err.Error(), "authentication failed") // PgBouncer
}
