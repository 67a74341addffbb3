package database

import (
	"context"
	"database/sql"
	"math"
	"regexp"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// transaction is a read-only transaction for one item.
type transaction struct {
	*sql.Tx
	checker   *checker
	began     time.Time
	age       dialect.Finding // whether the time of the data is known
	replayed  time.Time       // a replica has all data up to this time; zero on a primary
	zone      *time.Location  // the item's
	session   *time.Location  // in which MariaDB prints TIMESTAMP columns, if that is another
	describes bool            // see describing
	mariadb   bool
	prepared  map[string]*sql.Stmt // only for MariaDB
}

// open starts a transaction without any check.
func (t *finder) open(
	ctx context.Context, level sql.IsolationLevel, allowPolicies bool,
) (tx transaction, server dialect.Session, err error) {
	tx = transaction{zone: time.UTC, mariadb: t.isMariaDB()}
	_, tx.describes = t.db.Driver().(describingDriver)
	if tx.mariadb {
		tx.prepared = map[string]*sql.Stmt{}
		tx.Tx, err = t.beginMariaDB(ctx, level)
	} else {
		tx.Tx, server, err = dialect.Begin(ctx, t.db, level, allowPolicies)
	}
	return tx, server, err
}

// begin starts a transaction, and asks the server whether it shows all rows and how old they are.
func (t *finder) begin(ctx context.Context, c *checker, level sql.IsolationLevel) (transaction, error) {
	if !c.isInspected() {
		if err := t.inspect(ctx, c); err != nil {
			return transaction{}, err
		}
	}
	began := t.office.Clock()
	tx, server, err := t.open(ctx, level, c.query.RowSecurity == intended)
	if err != nil {
		return tx, err
	}
	tx.checker = c
	tx.began = began
	tx.zone = c.item.CellFormat.Zone
	err = tx.readAge(ctx, server)
	if err == nil && !c.noPolicy.Load() {
		err = tx.checkPolicies(ctx, server, c.query)
		c.noPolicy.Store(err == nil)
	}
	if err != nil {
		_ = tx.Rollback() // there is nothing to commit
	}
	return tx, err
}

// beginSnapshot starts the transaction of a scan.
func (t *finder) beginSnapshot(ctx context.Context, c *checker) (transaction, error) {
	if err := t.inspect(ctx, c); err != nil {
		return transaction{}, err
	}
	// A replica goes on replaying after the snapshot is taken, so its lag is also measured before.
	before, err := t.begin(ctx, c, sql.LevelDefault)
	if err != nil {
		return before, err
	}
	_ = before.Rollback() // there is nothing to commit
	tx, err := t.begin(ctx, c, sql.LevelRepeatableRead)
	tx.replayed = source.EarlierTime(tx.replayed, before.replayed)
	if err == nil {
		tx.listWarnings(ctx, "65535")
	}
	return tx, err
}

func (tx *transaction) readAge(ctx context.Context, server dialect.Session) (err error) {
	age := dialect.Primary()
	if tx.mariadb {
		age, err = tx.startMariaDB(ctx)
	} else if server.Age != nil {
		age, err = server.Age(func(statement string) ([][]string, error) {
			_, rows, err := tx.selectRows(ctx, statement, math.MaxInt)
			return rows, err
		})
	}
	if err != nil {
		return err
	}
	tx.age = age.Finding
	if age.Replica {
		tx.replayed = tx.began.Add(-time.Duration(age.Seconds * float64(time.Second)))
	}
	tx.checker.noteAge(age.Finding)
	return nil
}

// undated returns why no row may be read unless the state query dates it, or nil.
func (tx transaction) undated() error {
	switch {
	case !tx.checker.rules[dialect.Lag].settle(tx.age).AffectsAll:
		return nil
	case tx.age.Grant != "":
		return databaseErrorf("%v: add as_of to a state query, or have its administrator run %s", tx.age.Cause, tx.age.Grant)
	}
	return source.Unusable(tx.age.Cause)
}

// withheld returns ErrHeld if the checks do not allow the responses in a scope.
func (tx transaction) withheld(state source.LoadState, scope dialect.Scope) error {
	return tx.checker.withheld(tx.checker.findings(tx.age, !state.AsOf.IsZero()), scope)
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
	err := databaseErrorf("row-level security may hide rows (%s): exempt the node's account, or set "+
		"row_security: intended (item add --row-security intended)", detail)
	return refusedQuery{err, dialect.RowSecurity, dialect.Finding{Result: dialect.NotFine,
		Cause: exchange.Messagef("a policy applies to the query"), AffectsAll: true}}
}

// databaseErrorf returns a fault of the database, which does not keep the node from starting.
func databaseErrorf(format string, args ...any) error {
	return source.Unusable(exchange.Messagef(format, args...))
}
