package database

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"xinqiao/exchange/internal/supply/source"
)

// A table can be emptied or reloaded at any time after its scan. The checks here compare it with that scan while a
// request is answered. They only gather evidence: certify decides.

// subjectScan is what the scan in force knows about one subject.
type subjectScan struct {
	scan      *scan // nil if there is none. Its index may be closed.
	spellings []string
	rows      []fingerprint
	source.Evidence
}

func (q *query) scanOf(id, name string) (known subjectScan, err error) {
	keys := q.item.Keys(id)
	known.spellings = commonSpellings(q.item.SubjectKind, keys)
	if id == source.Nobody(q.item.SubjectKind) {
		known.spellings = known.spellings[:1]
	}
	q.reading.RLock()
	defer q.reading.RUnlock()
	if known.scan = q.scanned.Load(); known.scan == nil {
		known.Read = q.Scan == "" || q.derived // the owner has not asked for a scan
		return known, nil
	}
	for _, key := range keys {
		known.spellings = append(known.spellings, known.scan.spellings[key]...)
	}
	rows, doubt, err := known.scan.index.Lookup(keys, name)
	for _, r := range rows {
		if r.Status == source.InForce {
			known.rows = append(known.rows, fingerprint(r.Values[0]))
		}
	}
	known.Evidence = source.IndexEvidence(doubt)
	known.Total = !q.StoredRows && (q.grouped || len(known.scan.defaults) > 0)
	return known, err
}

// comparison says how a subject's rows differ from those in the scan.
type comparison struct {
	same    bool // there are rows, and they are exactly the scan's
	changed bool // a row is new or has other values
	lost    bool // a row is gone, or a value has become zero
	zero    bool // a value is zero, as a total over no rows is
	// unexplained is true if the scan had more rows, and the lookup may just have left them out.
	unexplained bool
}

func (q *query) compare(known subjectScan, found []source.Record) (c comparison) {
	for _, r := range found {
		current := q.fingerprint(q.item.ValuesOf(r))
		if current.zeros() > 0 && !q.StoredRows {
			c.zero = true
			c.lost = len(found) == 1 && len(known.rows) == 1 && current.zeros() > known.rows[0].zeros()
		}
		// A default row for a subject whom the scan did not see is how the query says "no record".
		absent := known.scan != nil && len(known.rows) == 0 && slices.ContainsFunc(known.scan.defaults, r.SameValues)
		if !absent && !slices.Contains(known.rows, current) {
			c.changed = true
		}
	}
	c.same = len(found) > 0 && len(found) == len(known.rows) && !c.changed
	switch {
	case q.filtered: // the lookup leaves out rows of the scan, so only the sample can show a loss
		c.lost = false
	case q.limited && len(found) > 0: // the lookup picks among the rows
	case len(found) < len(known.rows):
		c.lost = true
	}
	c.unexplained = len(found) < len(known.rows) && !c.lost
	return c
}

// checkWhole returns ErrHeld unless the table is whole now. s is the scan in force, if there is one.
func (q *query) checkWhole(
	ctx context.Context, tx transaction, s *scan, state source.LoadState, rows comparison,
) error {
	if s == nil && !q.unscannable() { // otherwise see CheckTotals
		return source.Heldf("the scan query has not completed yet")
	}
	err := q.checkTable(ctx, tx, s, state, rows)
	if err == nil || errors.Is(err, source.ErrHeld) {
		q.update(func(s *scanStatus) { s.held = err }) // for the report
	}
	switch {
	case err != nil || s == nil:
		return err
	case rows.lost:
		// Only a new scan can tell a deletion from the start of a reload.
		return source.Heldf("the lookup finds fewer rows than the scan did: if this persists, make sql and scan agree")
	case rows.changed:
		// This is an ordinary update, unless other subjects have changed with it.
		return q.checkControls(ctx, tx, s)
	}
	return nil
}

// checkTable makes the checks that concern every subject.
func (q *query) checkTable(
	ctx context.Context, tx transaction, s *scan, state source.LoadState, rows comparison,
) error {
	status := q.currentStatus()
	if errors.Is(status.cause, source.ErrMeaning) {
		return status.cause // no count of rows can end this hold
	}
	for _, n := range state.Rows {
		size := source.LoadSize{Rows: n, Stated: n}
		if s == nil { // the state query's count stands in for a scan
			q.update(func(s *scanStatus) { s.rows = n })
			return q.item.Admit(size)
		}
		if err := q.item.Hold(size); err != nil {
			return err
		}
	}
	if s == nil {
		return nil
	}
	if status.rejected == nil {
		return q.checkSample(ctx, tx, s, rows)
	}
	// The last scan is held. A large table need not be scanned again to see that the missing subjects are back.
	awaited := status.rejected.gone
	gone, checked, err := q.missing(ctx, tx, s, awaited, newBudget(ctx, len(awaited), 0))
	if err != nil || checked == 0 || checked < len(awaited) || len(gone) > 0 {
		return cmp.Or(err, status.cause)
	}
	return nil
}
