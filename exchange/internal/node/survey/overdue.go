package survey

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
)

// ownOverdue returns the overdue work that concerns this department.
func (r *Reporter) ownOverdue(ctx context.Context) ([]overview.Dated, error) {
	cases, errCases := r.cases.get(ctx)
	onLedger, errLedger := r.overdue.get(ctx)
	return slices.Concat(onLedger[r.cfg.Member.Self], cases), errors.Join(errCases, errLedger)
}

// overdueCases returns the review cases whose justification is overdue. Only this node knows them.
func (r *Reporter) overdueCases(context.Context) ([]overview.Dated, error) {
	var late []overview.Dated
	now := r.cfg.Host.Clock()
	q := exchange.ReviewQuery{State: exchange.ReviewAwaitingJustification, Page: exchange.Page{Limit: 200}}
	for {
		page, next, err := r.cfg.Reviews.List(q)
		if err != nil {
			return nil, err
		}
		for _, c := range page {
			if !c.Due.IsZero() && !now.Before(c.Due) {
				late = append(late, overview.Dated{Kind: overview.OverdueFlag, At: lastDay(c.Due), Count: 1})
			}
		}
		if next == "" {
			return overview.ByDay(late), nil
		}
		q.Page.Cursor = next
	}
}

// overdueWork holds the overdue work by the member that it concerns.
type overdueWork map[exchange.Dept][]overview.Dated

func (w overdueWork) add(dept exchange.Dept, d overview.Dated) {
	d.Count = 1
	w[dept] = append(w[dept], d)
}

// overdueOnLedger returns the overdue work of all members. If it fails for one kind, it still returns the others.
func (r *Reporter) overdueOnLedger(ctx context.Context) (map[exchange.Dept][]overview.Dated, error) {
	w := overdueWork{}
	err := errors.Join(r.addApplications(ctx, w), r.addCatalogues(ctx, w), r.addEmergencies(ctx, w),
		r.addCorrections(ctx, w))
	for dept, list := range w {
		w[dept] = overview.ByDay(list)
	}
	return w, err
}

func (r *Reporter) addApplications(ctx context.Context, w overdueWork) error {
	snapshot, err := r.cfg.Publisher.WatchedShares(ctx)
	if err != nil {
		return err
	}
	shares, err := snapshot.Shares(r.cfg.Host.Clock())
	for _, s := range shares {
		if s.Late == 0 || s.Turn == "" {
			continue
		}
		d := overview.Dated{Kind: overview.OverdueApplication, Authority: s.Turn == exchange.Authority}
		if s.Due != nil {
			d.At = lastDay(s.Due.End)
		}
		if d.Authority {
			w.add(s.Requester, d)
		} else {
			w.add(s.Turn, d)
		}
	}
	return err
}

func (r *Reporter) addCatalogues(ctx context.Context, w overdueWork) error {
	waiting, err := r.cfg.Publisher.LateReviews(ctx)
	for _, dept := range waiting {
		w.add(dept, overview.Dated{Kind: overview.OverdueCatalogue, Authority: true})
	}
	return err
}

func (r *Reporter) addEmergencies(ctx context.Context, w overdueWork) error {
	emergencies, err := r.cfg.Consents.Emergencies(ctx)
	for _, e := range emergencies {
		if e.Overdue(r.cfg.Host.Clock()) {
			w.add(e.Grantee, overview.Dated{Kind: overview.OverdueEmergency, At: lastDay(e.Due.End)})
		}
	}
	return err
}

func (r *Reporter) addCorrections(ctx context.Context, w overdueWork) error {
	corrections, err := r.cfg.Publisher.LedgerCorrections(ctx)
	for _, c := range corrections {
		if c.State == exchange.CorrectionAsked && c.Late > 0 {
			w.add(c.Holder, overview.Dated{Kind: overview.OverdueCorrection, At: lastDay(c.Due)})
		}
	}
	return err
}

// lastDay returns a time on the last day of a period that ends at midnight.
func lastDay(end time.Time) time.Time { return end.Add(-time.Second) }
