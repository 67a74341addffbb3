package source

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"xinqiao/exchange/source/internal/realtime"
)

const (
	sampleSize = 32
	// All of the sample is looked up at most once per sampleInterval, and for no longer than sampleBudget. In between,
	// an answer that found nothing looks up one of its subjects.
	sampleInterval = 500 * time.Millisecond
	sampleBudget   = 20 * time.Millisecond
)

// sampled is a subject that a scan saw, and the number of rows that the lookup gave for it then.
type sampled struct {
	spelling string
	rows     int
}

// subjectScan is what the scan in force knows about one subject.
type subjectScan struct {
	scan      *scan // nil if there is none. Its index may be closed.
	spellings []string
	rows      int // that the lookup must find
	doubt     error
}

func (q *query) scanOf(id string) (known subjectScan, err error) {
	keys := q.item.keys(id)
	if known.spellings = commonSpellings(q.item.about, keys); id == nobody(q.item.about) {
		known.spellings = known.spellings[:1]
	}
	q.reading.RLock()
	defer q.reading.RUnlock()
	if known.scan = q.scanned.Load(); known.scan == nil {
		return known, nil
	}
	for _, key := range keys {
		known.spellings = append(known.spellings, known.scan.spellings[key]...)
	}
	rows, doubt, err := known.scan.index.lookup(keys)
	if known.rows, known.doubt = len(rows), doubt; q.filtered {
		known.rows = 0
	} else if q.limited {
		known.rows = min(known.rows, 1)
	}
	return known, err
}

// readState runs the state query, and notes its result for the report.
func (q *query) readState(ctx context.Context, tx transaction, now time.Time) (loadState, error) {
	state, err := tx.state(ctx, q.State, q.item, now)
	if errors.Is(err, ErrHeld) {
		q.update(func(s *scanStatus) { s.held = err })
	}
	return state, err
}

// checkWhole returns ErrHeld unless the table is whole now, and reports whether a new scan is needed.
func (q *query) checkWhole(
	ctx context.Context, tx transaction, known subjectScan, found []record, state loadState,
) (outdated bool, err error) {
	rows := 0
	for _, r := range found {
		if !q.totals || !q.isZeroTotal(q.item.valuesOf(r)) {
			rows++
		}
	}
	s, status := known.scan, q.currentStatus()
	if s == nil && q.Scan != "" && (!q.derived || status.err == nil) {
		return true, heldf("the scan query has not completed yet")
	}
	for _, n := range state.rows {
		if err = q.item.hold(loadSize{n, n}); s == nil {
			err = q.item.admit(loadSize{n, n})
			q.update(func(s *scanStatus) { s.rows = n })
		}
	}
	if s != nil && err == nil {
		err = q.checkSample(ctx, tx, s, status, rows > 0 && rows == known.rows)
	}
	if err != nil && !errors.Is(err, ErrHeld) {
		return false, err
	}
	q.update(func(s *scanStatus) { s.held = err })
	if err == nil && rows < known.rows {
		err = heldf("the lookup finds fewer rows than the scan did: if this persists, make sql and scan agree")
	}
	return s != nil && (err != nil || status.rejected != nil || !state.asOf.Equal(s.state.asOf) ||
		!slices.Equal(state.rows, s.state.rows)), err
}

// checkSample looks up subjects of the scan in force. confirmed says that the lookup has just found one.
func (q *query) checkSample(ctx context.Context, tx transaction, s *scan, status scanStatus, confirmed bool) error {
	if status.rejected != nil { // a large table need not be scanned to see that the missing subjects are back
		gone, checked, err := q.missing(ctx, tx, status.rejected.gone, time.Second)
		if err != nil || checked == 0 || len(gone) > 0 {
			return cmp.Or(err, status.cause)
		}
		return nil
	}
	if len(s.sample) == 0 {
		return nil
	}
	first := rand.IntN(len(s.sample))
	if status.held == nil && status.sampled.Elapsed() < sampleInterval {
		if confirmed {
			return nil
		}
		if gone, _, err := q.missing(ctx, tx, s.sample[first:first+1], sampleBudget); err != nil || gone == nil {
			return err
		}
	}
	gone, checked, err := q.missing(ctx, tx, slices.Concat(s.sample[first:], s.sample[:first]), sampleBudget)
	q.update(func(s *scanStatus) { s.sampled = realtime.Start() })
	if err == nil && (len(gone) == checked || float64(len(gone))*100 > q.item.maxShrink*float64(checked)) {
		return heldf("%d of %d sampled subjects have lost rows since the last scan", len(gone), checked)
	}
	return err
}

// missing returns the subjects that have fewer rows than they had. It stops when the budget is used up.
func (q *query) missing(
	ctx context.Context, tx transaction, sample []sampled, budget time.Duration,
) (gone []sampled, checked int, err error) {
	for start := realtime.Start(); checked < len(sample) && (checked == 0 || start.Elapsed() < budget); checked++ {
		rows, err := q.countRows(ctx, tx, sample[checked].spelling)
		if err != nil {
			return nil, checked, err
		} else if rows < sample[checked].rows {
			gone = append(gone, sample[checked])
		}
	}
	return gone, checked, nil
}

// countsCheaply reports whether the server's count of selected rows can replace reading them.
func (q *query) countsCheaply(tx transaction) bool { return tx.describes && !q.totals && !q.echoes }

func (q *query) countRows(ctx context.Context, tx transaction, spelling string) (n int, err error) {
	if q.countsCheaply(tx) {
		result, err := tx.ExecContext(ctx, q.SQL, pgx.QueryExecModeExec, spelling)
		if err != nil {
			return 0, withhold(withoutValues(err), spelling)
		}
		selected, err := result.RowsAffected()
		return int(selected), err
	}
	err = q.eachOf(ctx, tx, spelling, func(r row) error {
		if !q.isZeroTotal(r.values) {
			n++
		}
		return nil
	})
	return n, err
}
