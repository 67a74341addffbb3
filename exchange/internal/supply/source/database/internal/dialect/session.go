package dialect

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
)

// Session is what the start of a transaction has found out about the server.
type Session struct {
	// Age finds out how old the data is, in the transaction. It is nil if the server has said that it is a primary.
	Age func(Ask) (Age, error)
	// PolicyQuery is set if row-level security can hide rows without an error. It selects the names of the tables
	// with a policy that the account can see, and of the views on them. Inspect finds out whether there are others.
	PolicyQuery string

	allowPolicies bool
}

type sessionKey struct{}

// Begin starts a read-only transaction. Unless allowPolicies is set, a query that row-level security would filter
// fails where the server supports that.
func Begin(ctx context.Context, db *sql.DB, level sql.IsolationLevel, allowPolicies bool) (*sql.Tx, Session, error) {
	s := &Session{allowPolicies: allowPolicies} // database/sql passes nothing but the context to a driver
	tx, err := db.BeginTx(context.WithValue(ctx, sessionKey{}, s), &sql.TxOptions{ReadOnly: true, Isolation: level})
	return tx, *s, err
}

func sessionOf(ctx context.Context) *Session {
	if s, ok := ctx.Value(sessionKey{}).(*Session); ok {
		return s
	}
	return &Session{}
}

func wantsSnapshot(o driver.TxOptions) bool {
	return sql.IsolationLevel(o.Isolation) != sql.LevelDefault
}

// selectsOne runs a query of one integer, and reports whether that is 1.
func selectsOne(ctx context.Context, d dialect, c driverConn, statement string) (bool, error) {
	rows, err := d.query(ctx, c, statement, nil)
	if err != nil {
		return false, err
	}
	value := make([]driver.Value, 1)
	err = errors.Join(rows.Next(value), rows.Close())
	return fmt.Sprint(value[0]) == "1", err
}
