package node

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/publish"
	"xinqiao/policy/authority"
)

// backlog counts overdue and pending work in the background, because counting is too slow for a metrics scrape.
type backlog struct {
	host      *host.Host
	broker    *broker.Broker
	publisher *publish.Publisher

	shares, corrections, disposals, reviews lateSteps
	licences                                lapses
	emergencies                             openEmergencies
	notices                                 atomic.Pointer[broker.NoticeStats]
}

func newBacklog(h *host.Host, b *broker.Broker, p *publish.Publisher) *backlog {
	counts := &backlog{host: h, broker: b, publisher: p}
	counts.notices.Store(&broker.NoticeStats{})
	return counts
}

// lateSteps counts what is late: this department's, and the others'.
type lateSteps struct{ own, others atomic.Int64 }

// count takes whose steps are late, one for each.
func (l *lateSteps) count(self exchange.Dept, whose []exchange.Dept) {
	others := slices.DeleteFunc(slices.Clone(whose), func(d exchange.Dept) bool { return d == self })
	l.own.Store(int64(len(whose) - len(others)))
	l.others.Store(int64(len(others)))
}

// countEvery is how old the counts of what is late, and of emergencies, may be.
const countEvery = time.Minute

// watchDeadlines keeps those counts, and withdraws grants whose request is over.
func (b *backlog) watchDeadlines(ctx context.Context) {
	check := func(ctx context.Context) error {
		return errors.Join(b.countShares(ctx), b.publisher.WithdrawEndedGrants(ctx),
			b.countEmergencies(ctx), b.countCorrections(ctx), b.countReviews(ctx))
	}
	_ = check(ctx) // a starting node may have no leader yet; Every logs a failure that lasts
	jobs.Every(ctx, b.host.Log, countEvery, "failed to check deadlines", check)
}

func (b *backlog) countShares(ctx context.Context) error {
	s, err := b.publisher.Shares(ctx)
	if err != nil {
		return err
	}
	list, err := s.Shares(b.host.Clock())
	if err != nil {
		return err
	}
	var late []exchange.Dept
	for _, share := range list {
		if share.Late > 0 {
			late = append(late, share.Turn)
		}
	}
	b.shares.count(b.host.Config.Department, late)
	return nil
}

// openEmergencies counts the emergencies that wait for their review, by this department's
// part in them.
type openEmergencies struct {
	requester, holder, others atomic.Int64
	doubted                   atomic.Int64 // this department's, or at its data
	suspended                 atomic.Bool  // this department's right to others
}

func (b *backlog) countEmergencies(ctx context.Context) error {
	list, err := b.broker.Emergencies(ctx)
	if err != nil {
		return err
	}
	var requester, holder, others, doubted int64
	for _, e := range list {
		if e.Doubted() && (e.Grantee == b.host.Config.Department || e.Provider == b.host.Config.Department) {
			doubted++
		}
		switch {
		case e.Verdict != "":
		case e.Grantee == b.host.Config.Department:
			requester++
		case e.Provider == b.host.Config.Department:
			holder++
		default:
			others++
		}
	}
	b.emergencies.requester.Store(requester)
	b.emergencies.holder.Store(holder)
	b.emergencies.others.Store(others)
	b.emergencies.doubted.Store(doubted)
	b.emergencies.suspended.Store(len(authority.Suspended(list, b.host.Config.Department, b.host.Clock())) > 0)
	return nil
}

func (b *backlog) countCorrections(ctx context.Context) error {
	list, err := b.publisher.LedgerCorrections(ctx)
	if err != nil {
		return err
	}
	var late []exchange.Dept
	for _, c := range list {
		if c.State == exchange.CorrectionAsked && c.Late > 0 {
			late = append(late, c.Holder)
		}
	}
	b.corrections.count(b.host.Config.Department, late)
	return nil
}

// lapses counts the licences that somebody asks for and that end soon, or have ended.
type lapses struct{ soon, ended atomic.Int64 }

// countNotices keeps the counts of notices, overdue disposals and licences that lapse for the metrics. With many it takes a while, and
// is then done less often: it has a hundredth of the time.
func (b *backlog) countNotices(ctx context.Context) {
	for ctx.Err() == nil {
		begun := time.Now() // a duration is measured, not a time told
		stats, err := b.broker.NoticeStats(ctx)
		own, others, errOverdue := b.broker.OverdueStats()
		soon, ended, errLapsing := b.broker.LapseStats()
		if err = errors.Join(err, errOverdue, errLapsing); err == nil {
			b.licences.soon.Store(soon)
			b.licences.ended.Store(ended)
			b.notices.Store(&stats)
			b.disposals.own.Store(own)
			b.disposals.others.Store(others)
		} else if ctx.Err() == nil {
			b.host.Log.Debug("failed to count notices, disposals and licences", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-jobs.Tick(min(max(time.Second, 100*time.Since(begun)), countEvery)):
		}
	}
}

func (b *backlog) countReviews(ctx context.Context) error {
	late, err := b.publisher.LateReviews(ctx)
	if err == nil {
		b.reviews.count(b.host.Config.Department, late)
	}
	return err
}
