package database

import (
	"context"
	"database/sql"
	"errors"
	"strconv"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// mariadbMemory has what an item's lookups need not ask a MariaDB or MySQL server again.
type mariadbMemory struct {
	role   atomic.Pointer[serverRole] // of the last server that has no lag to measure
	listed atomic.Int64               // how many warnings of a statement the server lists; zero if unknown
	rests  restWatch
}

type serverRole struct {
	id       string
	readOnly bool
	age      dialect.Age
}

func (m *mariadbMemory) forget() { m.role.Store(nil) }

// beginMariaDB starts a read-only transaction. TiDB has none, and gets one that is only rolled back.
func (t *finder) beginMariaDB(ctx context.Context, level sql.IsolationLevel) (*sql.Tx, error) {
	tx, err := t.db.BeginTx(ctx, &sql.TxOptions{ReadOnly: !t.lacksReadOnly.Load(), Isolation: level})
	if errorNumber(err) == notSupportedYet {
		t.lacksReadOnly.Store(true)
		return t.db.BeginTx(ctx, &sql.TxOptions{Isolation: level})
	}
	return tx, err
}

// inspect reads the limits of the node's sessions. The driver has lifted them, but a proxy may ignore that.
func (m *mariadbMemory) inspect(ask dialect.Ask) (found dialect.Findings) {
	found[dialect.Lag] = dialect.Primary().Finding // each transaction asks
	found[dialect.RowSecurity] = dialect.Unsupported()
	found[dialect.Masking] = dialect.Unsupported()
	setting := func(name string) (float64, error) {
		rows, err := ask("SELECT @@" + name + " LIMIT 1") // its own limit overrides the session's
		if err != nil {
			return 0, err
		}
		if len(rows) == 0 {
			return 0, errors.New("the server does not report " + name)
		}
		return strconv.ParseFloat(rows[0][0], 64)
	}
	if listed, err := setting("max_error_count"); err == nil {
		m.listed.Store(int64(listed))
	}
	const unlimited = 1 << 31 // servers differ in their highest value
	switch limit, err := setting("sql_select_limit"); {
	case err != nil:
		found[dialect.RowLimit] = dialect.Failed(err, "")
	case limit < unlimited-1:
		cause := exchange.Messagef("sql_select_limit is %s, although the node has lifted it", source.DoubleText(limit))
		found[dialect.RowLimit] = dialect.Finding{Result: dialect.NotFine, Cause: cause}
	default:
		found[dialect.RowLimit] = dialect.Lifted()
	}
	return found
}

// startMariaDB makes the server print TIMESTAMP columns in a known zone, and asks a server that may be a replica for
// its lag. A session whose own zone has the rules of the item's keeps it. Any other gets the item's present offset.
func (tx *transaction) startMariaDB(ctx context.Context) (dialect.Age, error) {
	var server serverRole
	var zone, readOnly string
	var current int
	var winter, summer int64 // of a year in which China had summer time
	err := tx.QueryRowContext(ctx, "SELECT @@server_id, @@read_only, @@time_zone, "+
		"TIMESTAMPDIFF(SECOND, UTC_TIMESTAMP(), NOW()), UNIX_TIMESTAMP(19880101), UNIX_TIMESTAMP(19880701)").
		Scan(&server.id, &readOnly, &zone, &current, &winter, &summer)
	if err != nil {
		return dialect.Age{}, err
	}
	server.readOnly = isOn(readOnly)
	now := tx.began.In(tx.zone)
	start := func(m time.Month) int64 { return time.Date(1988, m, 1, 0, 0, 0, 0, tx.zone).Unix() }
	if _, offset := now.Zone(); current != offset || winter != start(time.January) || summer != start(time.July) {
		tx.session = time.FixedZone("", offset)
		if fixed := now.Format("-07:00"); zone != fixed {
			_, err = tx.ExecContext(ctx, "SET time_zone = '"+fixed+"'")
		}
	}
	if err != nil {
		return dialect.Age{}, err
	}
	memory := &tx.checker.mariadb
	if known := memory.role.Load(); known != nil && known.id == server.id && known.readOnly == server.readOnly {
		return known.age, nil
	}
	server.age, err = tx.readReplicaLag(ctx, server)
	settled := tx.checker.rules[dialect.Lag].settle(server.age.Finding)
	if err == nil && !server.age.Replica && !settled.AffectsAll {
		memory.role.Store(&server)
	}
	return server.age, err
}

// isOn reads a switch, which servers print as a number or as a word.
func isOn(value string) bool { return value != "0" && value != "OFF" }
