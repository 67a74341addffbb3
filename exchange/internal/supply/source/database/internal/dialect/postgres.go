package dialect

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
)

const (
	hasRowSecurity = "SELECT count(*) FROM pg_settings WHERE name = 'row_security'"
	// The setting is local because a pooler gives each transaction another session.
	refusePolicies = "SET LOCAL row_security = off; "
	isStandby      = "SELECT pg_is_in_recovery()::int"
)

// PostgreSQL connects with pgx. Its transactions fill in their Session in the round trip of BEGIN.
func PostgreSQL(config pgx.ConnConfig) driver.Connector { return postgres{stdlib.GetConnector(config)} }

type postgres struct{ driver.Connector }

// Connect implements driver.Connector.
func (p postgres) Connect(ctx context.Context) (driver.Conn, error) {
	inner, err := p.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	c := &postgresConn{Conn: inner.(*stdlib.Conn)}
	// Old servers, and products that derive from them, lack these.
	const features = "SELECT (" + hasRowSecurity + ") = 1, count(*) = 2 FROM pg_proc WHERE proname IN " +
		"('pg_last_wal_replay_lsn', 'pg_control_checkpoint') AND has_function_privilege(oid, 'EXECUTE')"
	err = c.Conn.Conn().QueryRow(ctx, features, pgx.QueryExecModeExec).Scan(&c.rowSecurity, &c.walFunctions)
	if err == nil && c.walFunctions && c.rowSecurity {
		err = c.settle(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// settle spares the transactions their checks if the session is this connection's own, on a primary: that cannot
// become a standby without a restart. A pooler announces another process ID than the server's.
func (c *postgresConn) settle(ctx context.Context) error {
	conn := c.Conn.Conn()
	own := fmt.Sprintf("SELECT pg_backend_pid() = %d AND NOT pg_is_in_recovery()", conn.PgConn().PID())
	if err := conn.QueryRow(ctx, own, pgx.QueryExecModeExec).Scan(&c.settled); err != nil || !c.settled {
		return err
	}
	_, err := conn.Exec(ctx, "SET row_security = off")
	return err
}

type postgresConn struct {
	*stdlib.Conn
	rowSecurity, walFunctions bool
	settled                   bool // see settle
}

// BeginTx implements driver.ConnBeginTx.
func (c *postgresConn) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	s := sessionOf(ctx)
	begin := "BEGIN READ ONLY; "
	if wantsSnapshot(options) {
		begin = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; "
	}
	switch {
	case c.settled && s.allowPolicies:
		begin += "SET LOCAL row_security = on"
	case c.settled:
	case c.rowSecurity && !s.allowPolicies:
		begin += refusePolicies + isStandby
	default:
		begin += isStandby
	}
	results, err := c.Conn.Conn().PgConn().Exec(ctx, begin).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", driver.ErrBadConn, err) // database/sql tries another connection
	}
	if c.settled {
		return postgresTx{ctx, c}, nil
	}
	if n := len(results); n == 0 || len(results[n-1].Rows) != 1 || string(results[n-1].Rows[0][0]) != "0" {
		s.Age = standbyAge(replayLag)
		if c.walFunctions {
			s.Age = standbyAge(checkpointLag)
		}
	}
	return postgresTx{ctx, c}, nil
}

type postgresTx struct {
	ctx  context.Context
	conn *postgresConn
}

// Commit rolls back: a source changes nothing.
func (t postgresTx) Commit() error { return errors.Join(errors.ErrUnsupported, t.Rollback()) }

// Rollback implements driver.Tx.
func (t postgresTx) Rollback() error {
	if _, err := t.conn.Conn.Conn().Exec(t.ctx, "ROLLBACK"); err != nil {
		return errors.Join(err, t.conn.Close())
	}
	return nil
}
