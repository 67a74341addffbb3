package source

import (
	"context"
	"database/sql"
	"math"
	"regexp"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/source/internal/dialect"
)

// intended is the value of Query.RowSecurity that accepts a policy.
const intended = "intended"

// transaction is a read-only transaction for one item.
type transaction struct {
	*sql.Tx
	began      time.Time
	replayed   time.Time      // a replica has all data up to this time; zero on a primary
	unknownLag error          // why a replica has no such time
	zone       *time.Location // the item's
	session    *time.Location // in which MariaDB prints TIMESTAMP columns, if that is another
	describes  bool           // see describing
	mariadb    bool
	prepared   map[string]*sql.Stmt // only for MariaDB
}

// serverChecks remembers the checks that an item has passed, and that would cost each lookup a round trip.
type serverChecks struct {
	noPolicy atomic.Bool
	primary  atomic.Value // the name of a MariaDB server that is no replica
}

func (c *serverChecks) forget() {
	c.noPolicy.Store(false)
	c.primary.Store("")
}

// begin starts a transaction, and asks the server whether it shows all rows and how old they are.
func (t *tables) begin(
	ctx context.Context, q Query, zone *time.Location, level sql.IsolationLevel, passed *serverChecks,
) (transaction, error) {
	began := t.office.Clock()
	inner, server, err := dialect.Begin(ctx, t.db, level, q.RowSecurity == intended)
	if err != nil {
		return transaction{}, err
	}
	tx := transaction{Tx: inner, began: began, zone: zone, mariadb: t.isMariaDB()}
	_, tx.describes = t.db.Driver().(describingDriver)
	if tx.mariadb {
		err = tx.startMariaDB(ctx, passed)
	} else if server.LagQuery != "" {
		err = tx.readStandbyLag(ctx, server.LagQuery)
	}
	if err == nil && !passed.noPolicy.Load() {
		err = tx.checkPolicies(ctx, server, q)
		passed.noPolicy.Store(err == nil)
	}
	if err != nil {
		_ = tx.Rollback() // there is nothing to commit
	}
	return tx, err
}

// beginSnapshot starts the transaction of a scan.
func (t *tables) beginSnapshot(ctx context.Context, q Query, zone *time.Location) (transaction, error) {
	// A replica goes on replaying after the snapshot is taken, so its lag is also measured before.
	var passed serverChecks
	before, err := t.begin(ctx, q, zone, sql.LevelDefault, &passed)
	if err != nil {
		return before, err
	}
	_ = before.Rollback() // there is nothing to commit
	tx, err := t.begin(ctx, q, zone, sql.LevelRepeatableRead, &passed)
	tx.replayed = earlierTime(tx.replayed, before.replayed)
	return tx, err
}

func (tx *transaction) readStandbyLag(ctx context.Context, query string) error {
	var seconds sql.NullFloat64
	if err := tx.QueryRowContext(ctx, query).Scan(&seconds); err != nil {
		return err
	}
	if !seconds.Valid {
		tx.unknownLag = notReplicating()
		return nil
	}
	tx.setLag(seconds.Float64)
	return nil
}

func (tx *transaction) setLag(seconds float64) {
	lag := time.Duration(max(seconds, 0) * float64(time.Second))
	tx.replayed = earlierTime(tx.replayed, tx.began.Add(-lag))
}

func notReplicating() error {
	return databaseErrorf("the database is a replica that is not replicating, so the age of its data is unknown")
}

// checkPolicies refuses a query that names a table or view with row-level security, if the server would not.
func (tx transaction) checkPolicies(ctx context.Context, server dialect.Session, q Query) error {
	if server.PolicyQuery == "" || q.RowSecurity == intended {
		return nil
	}
	_, guarded, err := tx.selectRows(ctx, server.PolicyQuery, math.MaxInt)
	for _, row := range guarded {
		name, err := regexp.Compile(`(?i)[^\pL\d_]` + regexp.QuoteMeta(row[0]) + `[^\pL\d_]`)
		if err != nil || row[0] != "" && name.MatchString(q.SQL+" "+q.Scan+" ") {
			return rowSecurityError(row[0])
		}
	}
	return err
}

func rowSecurityError(detail string) error {
	return databaseErrorf("row-level security may hide rows (%s): exempt the node's account, or set "+
		"row_security: intended (item add --row-security intended)", detail)
}

// databaseErrorf returns a fault of the database, which does not keep the node from starting.
func databaseErrorf(format string, args ...any) error {
	return exportError{exchange.Messagef(format, args...)}
}
