package database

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
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
	"xinqiao/exchange/internal/supply/source/quality"
)

// sampleTimeout bounds the lookups of a scan's sample in a table without an index.
const sampleTimeout = 2 * time.Second

// scan is what a lookup cannot find out by itself: who has which rows, and the irregular identifiers. It holds no
// subject's values, except the names that a match compares, and is immutable.
type scan struct {
	index     *source.Index
	spellings map[string][]string // stored identifiers that are not canonical, by key
	sample    []sampled
	gone      []sampled       // the subjects of the previous sample that have lost rows
	controls  []control       // those with different values come first
	slow      bool            // a response has no time for all controls or enough of the sample, so some are left out
	defaults  []source.Record // what it gives for an identifier that nobody has
	tallies   []fieldTally    // by field; nil once the scan has ended
	state     source.LoadState
	began     time.Time
}

// scan reads all rows in one snapshot. The caller closes the result's index.
func (t *finder) scan(ctx context.Context, q *query) (*scan, error) {
	began := t.office.Clock()
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	tx, err := t.beginSnapshot(ctx, q.checker)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // there is nothing to commit
	return source.WithHindsight(func() (*scan, error) { return t.scanOnce(ctx, tx, q, began) })
}

func (t *finder) scanOnce(ctx context.Context, tx transaction, q *query, began time.Time) (_ *scan, err error) {
	s := &scan{spellings: map[string][]string{}, began: began}
	if s.state, err = q.readState(ctx, tx); err != nil {
		return nil, err
	}
	s.tallies = make([]fieldTally, len(q.item.Fields))
	var columns []string
	for _, f := range q.item.Fields {
		columns = append(columns, string(f.Name))
	}
	if s.index, err = source.NewIndex(q.item, source.SubjectColumn, columns, t.office, q.item.IsMatch()); err != nil {
		return nil, err
	}
	defer s.index.EndBuild()
	yieldRow := source.RowYielder(ctx)
	err = q.each(ctx, tx, q.Scan, nil, func(r source.Row) error {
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
	if err := s.index.Finish(ctx, s.state); err != nil {
		return nil, err
	}
	if !q.StoredRows {
		s.index.Size.Values = map[exchange.Field]source.ValueCounts{}
		for i, f := range q.item.Fields {
			s.index.Size.Values[f.Name] = s.tallies[i].counts()
		}
	}
	s.tallies = nil
	r := &s.index.Report
	r.AsOf = source.EarlierTime(cmp.Or(s.state.AsOf, s.began), tx.replayed)
	if q.derived && q.limited { // the lookup picks one of them
		r.Findings = slices.DeleteFunc(r.Findings, func(f quality.Finding) bool { return f.Kind == quality.Duplicate })
		r.Duplicates = 0
	}
	return s, nil
}

func (s *scan) add(q *query, r source.Row) error {
	r.Fingerprint = string(q.fingerprint(r.Values))
	err := s.index.Add(r)
	for _, o := range s.index.CoOwners {
		s.addSpelling(o.ID, r.Subjects[o.Column])
	}
	for i, id := range s.index.Owners {
		stored := r.Subjects[i]
		if id.State != normalize.Valid {
			continue
		}
		s.addSpelling(id, stored)
		for field, value := range r.Values {
			s.tallies[field].add(stored, value, q.item.IsZero(field, value))
			if !q.StoredRows && q.item.IsAmount(field) {
				s.tallies[field].addAmount(id.Key, value)
			}
		}
		if len(s.sample) < sampleSize { // reservoir sampling
			s.sample = append(s.sample, sampled{spelling: stored})
		} else if n := rand.IntN(s.index.Report.Rows); n < sampleSize {
			s.sample[n].spelling = stored
		}
	}
	return err
}

func (s *scan) addSpelling(id normalize.ID, stored string) {
	if id.Key != stored && !s.index.Mapping.IsMatch() && !slices.Contains(s.spellings[id.Key], stored) {
		s.spellings[id.Key] = append(s.spellings[id.Key], stored)
	}
}

// countSample looks up this scan's sample and the previous one. It drops the subjects that the lookup does not find.
func (s *scan) countSample(ctx context.Context, tx transaction, q *query) (err error) {
	if q.item.IsMatch() { // it has no lookup
		return nil
	}
	err = q.eachOf(ctx, tx, source.Nobody(q.item.SubjectKind), func(r source.Row) error {
		s.defaults = append(s.defaults, q.record(r))
		return nil
	})
	if previous := q.scanned.Load(); previous != nil && err == nil {
		s.gone, err = q.goneSince(ctx, tx, previous)
	}
	var lookups latencies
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
	if errors.Is(err, source.ErrMapping) { // the lookup does not take that spelling
		return nil
	}
	return err
}

// Sample runs a query without parameters in a read-only transaction. It returns the names of the columns and at most
// limit rows as text.
func (d *Config) Sample(ctx context.Context, query string, limit int) (columns []string, rows [][]string, err error) {
	return d.SampleScan(ctx, Query{Scan: query}, limit)
}

// SampleScan is Sample for q.Scan, or for the scan that is derived from q.SQL, under q.RowSecurity.
func (d *Config) SampleScan(ctx context.Context, q Query, limit int) (columns []string, rows [][]string, err error) {
	zone, err := source.LoadZone(source.DefaultZone)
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
	tx, server, err := (&finder{db: db}).open(ctx, sql.LevelDefault, q.RowSecurity == intended)
	if err != nil {
		return nil, nil, err
	}
	tx.zone = zone
	if err := tx.checkPolicies(ctx, server, q); err != nil {
		return nil, nil, err
	}
	result, err := tx.selectData(ctx, newQuery(q, &source.Mapping{}, false).Scan)
	if err != nil {
		return nil, nil, err
	}
	columns, rows, err = result.first(limit)
	if err == nil && len(rows) == 0 && limit > 0 {
		err = tx.explainEmpty(ctx)
	}
	return columns, rows, err
}
