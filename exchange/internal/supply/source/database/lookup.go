package database

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/quality"
)

// FindAll repeats a lookup whose scan is out of date, if a new scan takes only a moment.
func (t *finder) FindAll(ctx context.Context, item exchange.CatalogueItem, id string) (source.RecordSet, error) {
	q := t.queries[item.Item]
	probe := id == source.Nobody(q.item.SubjectKind)
	if probe {
		if err := t.inspect(ctx, q.checker); err != nil {
			return source.RecordSet{}, err
		}
	}
	if q.item.IsMatch() {
		return source.RecordSet{}, t.probeState(ctx, q)
	}
	found, outdated, err := t.lookup(ctx, q, id)
	if q.scanned.Load() == nil && (probe || found.Certify(q.item.ClaimOf(found.Records)) == nil) {
		return found, err // neither a probe nor a stored row waits for the first scan
	}
	if outdated && t.rescanBriefly(ctx, q) {
		found, _, err = t.lookup(ctx, q, id)
	}
	return found, err
}

// lookup runs the item's query with each spelling under which the subject may be stored. The query is not rewritten,
// so it keeps using its index. outdated reports that the table no longer is what the scan saw.
func (t *finder) lookup(ctx context.Context, q *query, id string) (found source.RecordSet, outdated bool, err error) {
	known, err := q.scanOf(id, lookup.Name(ctx))
	if err != nil {
		return found, errors.Is(err, diskmap.ErrStorage), err
	}
	tx, err := t.beginLookup(ctx, q)
	if err != nil {
		return found, false, err
	}
	defer func() { _ = tx.Rollback() }() // there is nothing to commit
	state, err := q.readState(ctx, tx)
	if err != nil {
		return found, false, err
	}
	records, dropped, err := q.findRows(ctx, tx, known.spellings)
	if err == nil {
		records, err = q.item.RecordsInForce(records)
	}
	if err != nil {
		return found, false, err
	}
	q.checkTotals(known.scan)
	if err := tx.withheld(state, dialect.AllResponses); err != nil {
		return found, false, err
	}
	if unchecked := cmp.Or(dropped, tx.withheld(state, dialect.Absences)); unchecked != nil {
		known.Doubt = cmp.Or(known.Doubt, unchecked)
		known.Total = known.Total || q.aggregates && !q.StoredRows
	}
	for _, c := range q.spellingChecks() {
		known.Doubt = cmp.Or(known.Doubt, source.HeldBecause(c.Message()))
		known.Total = c.Withholds == quality.WithholdsAll
	}
	return q.gatherEvidence(ctx, tx, known, state, records)
}

// beginLookup starts the transaction of a lookup. MariaDB's connections keep the prepared query, which saves the round
// trips that reading its warnings takes.
func (t *finder) beginLookup(ctx context.Context, q *query) (transaction, error) {
	const maxKept = 4000 // a quarter of the server's default limit, which all of its clients share
	keep := t.isMariaDB() && len(t.queries)*t.connections <= maxKept
	if keep && q.prepared.Load() == nil {
		prepared, err := t.db.PrepareContext(ctx, q.SQL) // closed with the database
		if err != nil {
			return transaction{}, withoutValues(err)
		}
		if !q.prepared.CompareAndSwap(nil, prepared) {
			_ = prepared.Close() // it was never used
		}
	}
	tx, err := t.begin(ctx, q.checker, sql.LevelDefault)
	if err == nil && keep {
		tx.prepared[q.SQL] = tx.StmtContext(ctx, q.prepared.Load())
	}
	return tx, err
}

// gatherEvidence adds to a lookup's records what certify needs, and the time of the data.
func (q *query) gatherEvidence(
	ctx context.Context, tx transaction, known subjectScan, state source.LoadState, records []source.Record,
) (found source.RecordSet, outdated bool, err error) {
	found = source.RecordSet{Records: records, AsOf: source.EarlierTime(state.AsOf, tx.replayed),
		Evidence: known.Evidence}
	if known.scan != nil {
		found.Gaps = known.scan.index.Gaps
	}
	rows := q.compare(known, found.Records)
	accepted := rows.same && known.Held == nil
	needsScan := known.scan == nil && q.item.Contract.HasHouseholds // another row may have ended this one
	found.Intact = accepted || q.StoredRows && !needsScan
	dependsOnOthers := len(found.Records) == 0 || q.item.NeedsLists() || found.Total || rows.zero

	status := q.currentStatus()
	if accepted && !q.item.NeedsLists() && !errors.Is(status.cause, source.ErrMeaning) {
		// The ordinary case needs no further query: the accepted scan saw this very row.
		found.Held = cmp.Or(status.cause, status.held)
	} else {
		err = q.checkWhole(ctx, tx, known.scan, state, rows)
		if err != nil && !errors.Is(err, source.ErrHeld) {
			return found, false, err
		}
		found.Held = cmp.Or(err, known.Held)
		outdated = q.Scan != "" && err != nil || status.rejected != nil ||
			known.scan != nil && !state.Equal(known.scan.state)
		if dependsOnOthers { // a load may have begun during the lookup
			if _, err := q.readState(ctx, tx); err != nil {
				return found, false, err
			}
		}
	}
	if known.scan != nil && (dependsOnOthers || found.Held != nil) {
		// A row that has arrived since the scan may have a spelling that the lookup misses.
		found.AsOf = source.EarlierTime(found.AsOf, known.scan.index.Report.AsOf)
	}
	return found, outdated, nil
}

// findRows returns the rows under all spellings. A row that an earlier spelling has found counts once, because a
// case-insensitive comparison finds it twice. dropped is why the server may have left out other rows.
func (q *query) findRows(
	ctx context.Context, tx transaction, spellings []string,
) (found []source.Record, dropped, err error) {
	for i, spelling := range spellings {
		earlier, rows := found, 0
		visit := func(next source.Row) error {
			r := q.record(next)
			if !slices.ContainsFunc(earlier, func(e source.Record) bool { return q.sameRow(e, r) }) {
				found = append(found, r)
			}
			if rows++; rows > 1 && !q.item.NeedsLists() {
				return source.ErrAmbiguous
			} else if len(found) > source.MaxSubjectRows {
				return source.ErrTooManyRows
			}
			return nil
		}
		stored := 1
		if i > 0 && q.countsCheaply(tx) { // other spellings are rare
			stored, err = q.countRows(ctx, tx, spelling, nil)
		}
		if stored > 0 {
			err = q.eachOf(ctx, tx, spelling, visit)
		}
		if err == nil && tx.mariadb {
			var doubt error
			doubt, err = q.checkLookupWarnings(ctx, tx, spelling, len(found) > len(earlier))
			dropped = cmp.Or(dropped, doubt)
		}
		if errors.Is(err, source.ErrMapping) && len(earlier) > 0 && len(found) == len(earlier) {
			break // the query takes only the long form, and has found the subject under it
		}
		if err != nil {
			return nil, nil, err
		}
	}
	if len(found) < 2 || !q.echoes && q.item.NeedsLists() {
		return found, dropped, nil
	}
	// A query with an aggregate or an outer join returns a default row for every spelling that is not stored.
	first := found[0]
	err = q.eachOf(ctx, tx, source.Nobody(q.item.SubjectKind), func(empty source.Row) error {
		found = slices.DeleteFunc(found, q.record(empty).SameValues)
		return nil
	})
	if len(found) == 0 {
		found = []source.Record{first}
	}
	return found, dropped, err
}

func (q *query) record(from source.Row) source.Record {
	r := source.Record{Subject: from.Subjects[0], Others: slices.Clone(from.Subjects[1:]),
		Values: map[exchange.Field]string{}, Status: from.Status}
	for i, f := range q.item.Fields {
		r.Values[f.Name] = from.Values[i]
	}
	if at := q.item.BirthDateColumn(from.Header); at >= 0 {
		r.BirthDate = from.Cells[at]
	}
	return r
}

// sameRow reports whether two results are one stored row. Equal values under two stored identifiers are two rows.
func (q *query) sameRow(a, b source.Record) bool {
	return a.SameValues(b) && slices.Equal(a.Others, b.Others) && a.Status == b.Status &&
		(a.Subject == b.Subject || q.echoes && q.item.ParseID(a.Subject).Key == q.item.ParseID(b.Subject).Key)
}

// commonSpellings returns the canonical identifier first, then the other forms that registers often store.
func commonSpellings(kind exchange.SubjectKind, keys []string) (all []string) {
	if kind == exchange.Organisation && len(keys) > 1 {
		keys = []string{keys[0], keys[1], keys[1][:8] + "-" + keys[1][8:]}
	}
	for _, key := range keys {
		all = append(all, key, strings.ToLower(key))
	}
	return slices.Compact(all)
}
