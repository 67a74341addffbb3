package database

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// CurrentIndex waits for a scan that begins after the call. It is an ordinary scan: it is rate-limited, compared with
// the reference and reported, and concurrent matches share it.
func (t *finder) CurrentIndex(ctx context.Context, item exchange.Item) (*source.Index, time.Time, error) {
	q := t.queries[item]
	if err := awaitScan(ctx, q.currentStatus().running); err != nil {
		return nil, time.Time{}, err
	}
	previous := q.scanned.Load()
	if err := awaitScan(ctx, t.rescan(q)); err != nil {
		return nil, time.Time{}, err
	}
	status := q.currentStatus()
	q.reading.RLock()
	defer q.reading.RUnlock()
	s := q.scanned.Load()
	if s == nil || s == previous {
		return nil, time.Time{}, cmp.Or(status.err, status.held, source.Heldf("the scan query has not completed yet"))
	}
	if err := q.checker.withheld(q.checker.latestFindings(), dialect.Absences); err != nil {
		return nil, time.Time{}, err
	}
	return s.index.Retain(), s.index.Report.AsOf, nil
}

// awaitScan waits for the end of a scan, if there is one.
func awaitScan(ctx context.Context, done <-chan struct{}) error {
	if done != nil {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// probeState is the probe of an item about rolls, which has no lookup.
func (t *finder) probeState(ctx context.Context, q *query) error {
	tx, err := t.begin(ctx, q.checker, sql.LevelDefault)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // there is nothing to commit
	_, err = q.readState(ctx, tx)
	return err
}
