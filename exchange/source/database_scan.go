package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/realtime"
)

// sampleTimeout bounds the lookups of a scan's sample in a table without an index.
const sampleTimeout = 2 * time.Second

// scan is what a lookup cannot find out by itself: who has which rows, and the irregular identifiers. It holds no
// subject's values, except the names that a match compares, and is immutable.
type scan struct {
	index     *index
	spellings map[string][]string // stored identifiers that are not canonical, by key
	sample    []sampled
	gone      []sampled    // the subjects of the previous sample that have lost rows
	controls  []control    // those with different values come first
	slow      bool         // a response has no time for all controls or enough of the sample, so some are left out
	defaults  []record     // what it gives for an identifier that nobody has
	tallies   []fieldTally // by field; nil once the scan has ended
	state     loadState
	began     time.Time
}

// scan reads all rows in one snapshot. The caller closes the result's index.
func (t *tables) scan(ctx context.Context, q *query) (*scan, error) {
	began := t.office.Clock()
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	tx, err := t.beginSnapshot(ctx, q.checker)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // there is nothing to commit
	return withHindsight(func() (*scan, error) { return t.scanOnce(ctx, tx, q, began) })
}

func (t *tables) scanOnce(ctx context.Context, tx transaction, q *query, began time.Time) (_ *scan, err error) {
	s := &scan{spellings: map[string][]string{}, began: began}
	if s.state, err = q.readState(ctx, tx); err != nil {
		return nil, err
	}
	s.tallies = make([]fieldTally, len(q.item.Fields))
	var columns []string
	for _, f := range q.item.Fields {
		columns = append(columns, string(f.Name))
	}
	if s.index, err = newIndex(q.item, subjectColumn, columns, t.office, q.item.IsMatch()); err != nil {
		return nil, err
	}
	defer s.index.endBuild()
	yieldRow := rowYielder(ctx)
	err = q.each(ctx, tx, q.Scan, nil, func(r row) error {
		yieldRow()
		return s.add(q, r)
	})
	if err != nil {
		return nil, fmt.Errorf("scan query: %w", err)
	}
	if _, err := tx.noteScanWarnings(ctx, q.Scan); err != nil {
		return nil, err
	}
	if err := s.countSample(ctx, tx, q); err != nil {
		return nil, err
	}
	if err := tx.checkStateAfterScan(ctx, q.State, q.item, s.state); err != nil {
		return nil, err
	}
	if err := s.index.finish(ctx, s.state); err != nil {
		return nil, err
	}
	if !q.StoredRows {
		s.index.size.values = map[exchange.Field]valueCounts{}
		for i, f := range q.item.Fields {
			s.index.size.values[f.Name] = s.tallies[i].counts()
		}
	}
	s.tallies = nil
	r := &s.index.report
	r.AsOf = earlierTime(cmp.Or(s.state.asOf, s.began), tx.replayed)
	if q.derived && q.limited { // the lookup picks one of them
		r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Kind == Duplicate })
		r.Duplicates = 0
	}
	return s, nil
}

func (s *scan) add(q *query, r row) error {
	r.fingerprint = string(q.fingerprint(r.values))
	err := s.index.add(r)
	for _, o := range s.index.coOwners {
		s.addSpelling(o.id, r.subjects[o.column])
	}
	for i, id := range s.index.owners {
		stored := r.subjects[i]
		if id.State != normalize.Valid {
			continue
		}
		s.addSpelling(id, stored)
		for field, value := range r.values {
			s.tallies[field].add(stored, value, q.item.isZero(field, value))
			if !q.StoredRows && q.item.isAmount(field) {
				s.tallies[field].addAmount(id.Key, value)
			}
		}
		if len(s.sample) < sampleSize { // reservoir sampling
			s.sample = append(s.sample, sampled{spelling: stored})
		} else if n := rand.IntN(s.index.report.Rows); n < sampleSize {
			s.sample[n].spelling = stored
		}
	}
	return err
}

func (s *scan) addSpelling(id normalize.ID, stored string) {
	if id.Key != stored && !s.index.item.IsMatch() && !slices.Contains(s.spellings[id.Key], stored) {
		s.spellings[id.Key] = append(s.spellings[id.Key], stored)
	}
}

// countSample looks up this scan's sample and the previous one. It drops the subjects that the lookup does not find.
func (s *scan) countSample(ctx context.Context, tx transaction, q *query) (err error) {
	if q.item.IsMatch() { // it has no lookup
		return nil
	}
	err = q.eachOf(ctx, tx, nobody(q.item.about), func(r row) error {
		s.defaults = append(s.defaults, q.record(r))
		return nil
	})
	if previous := q.scanned.Load(); previous != nil && err == nil {
		s.gone, err = q.goneSince(ctx, tx, previous)
	}
	var lookups pace
	for i := 0; i < len(s.sample) && err == nil && lookups.allows(sampleTimeout); i++ {
		start := realtime.Start()
		s.sample[i].rows, err = q.countRows(ctx, tx, s.sample[i].spelling, s.defaults)
		lookups.add(start.Elapsed())
	}
	s.slow = err == nil && len(lookups) < min(len(s.sample), decisiveSample)
	s.sample = slices.DeleteFunc(s.sample, func(s sampled) bool { return s.rows == 0 })
	if err == nil {
		err = s.chooseControls(ctx, tx, q)
	}
	if errors.Is(err, ErrMapping) { // the lookup does not take that spelling
		return nil
	}
	return err
}

// Sample runs a query without parameters in a read-only transaction. It returns the names of the columns and at most
// limit rows as text.
func (d *Database) Sample(ctx context.Context, query string, limit int) (columns []string, rows [][]string, err error) {
	return d.SampleScan(ctx, Query{Scan: query}, limit)
}

// SampleScan is Sample for q.Scan, or for the scan that is derived from q.SQL, under q.RowSecurity.
func (d *Database) SampleScan(ctx context.Context, q Query, limit int) (columns []string, rows [][]string, err error) {
	zone, err := loadZone(defaultZone)
	if err != nil {
		return nil, nil, err
	}
	db, err := d.connect(nil, func() time.Time { return time.Time{} }) // a refused login is never retried
	if err != nil {
		return nil, nil, err
	}
	defer db.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the transaction without reading the remaining rows
	tx, server, err := (&tables{db: db}).open(ctx, sql.LevelDefault, q.RowSecurity == intended)
	if err != nil {
		return nil, nil, err
	}
	tx.zone = zone
	if err := tx.checkPolicies(ctx, server, q); err != nil {
		return nil, nil, err
	}
	result, err := tx.selectData(ctx, newQuery(q, &mapping{}, false).Scan)
	if err != nil {
		return nil, nil, err
	}
	columns, rows, err = result.first(limit)
	if err == nil && len(rows) == 0 && limit > 0 {
		err = tx.explainEmpty(ctx)
	}
	return columns, rows, err
}
