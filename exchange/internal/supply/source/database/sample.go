package database

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

const (
	sampleSize = 32
	// decisiveSample is how many of them are needed to end a hold, or if nothing else can show a subject's loss.
	decisiveSample = 8
	// All of the sample is looked up at most once per sampleInterval, for sampleBudget or until there are enough
	// subjects. In between, an answer that found nothing looks up one of its subjects.
	sampleInterval = 500 * time.Millisecond
	sampleBudget   = 20 * time.Millisecond
)

// sampled is a subject that a scan saw, and the number of rows that the lookup gave for it then.
type sampled struct {
	spelling string
	rows     int
}

// checkSample returns ErrHeld if too many of the scan's sampled subjects have lost rows.
func (q *query) checkSample(ctx context.Context, tx transaction, s *scan, rows comparison) error {
	if len(s.sample) == 0 {
		return nil
	}
	status := q.currentStatus()
	needed := 1
	if rows.unexplained || status.held != nil {
		needed = decisiveSample
	}
	if !s.slow { // a smaller sample then has all subjects
		needed = min(needed, len(s.sample))
	}
	first := rand.IntN(len(s.sample))
	if status.held == nil && status.sampled.Elapsed() < sampleInterval && status.sampledSubjects >= needed {
		// The sample passed a moment ago. One subject shows that the table has not been emptied since.
		if rows.same {
			return nil
		}
		if gone, _, err := q.missing(ctx, tx, s, s.sample[first:], budget{}); err != nil || gone == nil {
			return err
		}
	}
	sample := slices.Concat(s.sample[first:], s.sample[:first])
	gone, checked, err := q.missing(ctx, tx, s, sample, newBudget(ctx, needed, sampleBudget))
	q.update(func(s *scanStatus) { s.sampled, s.sampledSubjects = realtime.Start(), checked })
	switch {
	case err != nil:
		return err
	case len(gone) == checked || float64(len(gone))*100 > q.item.MaxShrink*float64(checked):
		return source.Heldf("%d of %d sampled subjects have lost rows since the last scan", len(gone), checked)
	case checked < needed:
		return q.unfinished(s)
	}
	return nil
}

// goneSince returns the subjects in an earlier scan's sample that have lost rows. It returns none if there is no time
// to find them all, because the return of a few must not end a hold.
func (q *query) goneSince(ctx context.Context, tx transaction, earlier *scan) ([]sampled, error) {
	b := budget{start: realtime.Start(), spare: 2 * sampleTimeout}
	gone, checked, err := q.missing(ctx, tx, earlier, earlier.sample, b)
	if checked < len(earlier.sample) {
		return nil, err
	}
	return gone, err
}

// missing returns the subjects that have fewer rows than they had. It stops when the budget is used up.
func (q *query) missing(
	ctx context.Context, tx transaction, s *scan, sample []sampled, b budget,
) (gone []sampled, checked int, err error) {
	for ; checked < len(sample) && b.allows(checked); checked++ {
		rows, err := q.countRows(ctx, tx, sample[checked].spelling, s.defaults)
		if err != nil {
			return nil, checked, err
		} else if rows < sample[checked].rows {
			gone = append(gone, sample[checked])
		}
	}
	return gone, checked, nil
}

// countsCheaply reports whether the server's count of selected rows can replace reading them.
func (q *query) countsCheaply(tx transaction) bool { return tx.describes && !q.echoes }

// countRows returns how many rows the lookup gives for a spelling, apart from those equal to a default.
func (q *query) countRows(
	ctx context.Context, tx transaction, spelling string, defaults []source.Record,
) (n int, err error) {
	if q.countsCheaply(tx) && len(defaults) == 0 {
		result, err := tx.ExecContext(ctx, q.SQL, pgx.QueryExecModeExec, spelling)
		if err != nil {
			return 0, source.Redact(withoutValues(err), spelling)
		}
		selected, err := result.RowsAffected()
		return int(selected), err
	}
	err = q.eachOf(ctx, tx, spelling, func(r source.Row) error {
		if !slices.ContainsFunc(defaults, q.record(r).SameValues) {
			n++
		}
		return nil
	})
	return n, err
}
