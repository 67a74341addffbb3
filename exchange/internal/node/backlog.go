package node

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/policy/authority"
)

// backlog counts overdue and pending work in the background, because counting is too slow for a metrics scrape.
type backlog struct {
	host      *host.Host
	broker    *broker.Broker
	services  broker.Services
	publisher *publish.Publisher

	shares, corrections, disposals, reviews lateSteps
	licences                                expiries
	emergencies                             openEmergencies
	notices                                 atomic.Pointer[noticeStats]
}

func newBacklog(h *host.Host, b *broker.Broker, s broker.Services, p *publish.Publisher) *backlog {
	counts := &backlog{host: h, broker: b, services: s, publisher: p}
	counts.notices.Store(&noticeStats{})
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
	s, err := b.publisher.WatchedShares(ctx)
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
	list, err := b.services.Consents.Emergencies(ctx)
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

// expiries counts the licences that somebody asks for and that end soon, or have ended.
type expiries struct{ soon, ended atomic.Int64 }

// countNotices keeps the counts of notices, overdue disposals and licences that lapse for the metrics. With many it takes a while, and
// is then done less often: it has a hundredth of the time.
func (b *backlog) countNotices(ctx context.Context) {
	for ctx.Err() == nil {
		begun := time.Now() // a duration is measured, not a time told
		stats, err := b.noticeStats(ctx)
		own, others, errOverdue := b.broker.OverdueStats()
		soon, ended, errLapsing := b.services.Licences.ExpiryStats()
		if err = errors.Join(err, errOverdue, errLapsing); err == nil {
			b.licences.soon.Store(soon)
			b.licences.ended.Store(ended)
			b.notices.Store(&stats)
			b.disposals.own.Store(own)
			b.disposals.others.Store(others)
		} else if ctx.Err() == nil {
			b.host.Log.Debug("failed to count notices, disposals and licences", "err", err)
		}
		jobs.Rest(ctx, min(max(time.Second, 100*time.Since(begun)), countEvery), b.host.Idle)
	}
}

func (b *backlog) countReviews(ctx context.Context) error {
	late, err := b.publisher.LateReviews(ctx)
	if err == nil {
		b.reviews.count(b.host.Config.Department, late)
	}
	return err
}

func (l *lateSteps) sample(s metrics.Scrape, name, label, help string) {
	s.Gauge(name, help, float64(l.own.Load()), label, "own")
	s.Gauge(name, help, float64(l.others.Load()), label, "others")
}

func (b *backlog) sample(s metrics.Scrape) {
	b.shares.sample(s, "share_requests_late", "turn",
		"Share requests whose next step is overdue, by the responsible party.")
	b.corrections.sample(s, "corrections_late", "turn", "Corrections whose reply is overdue, by the responsible party.")
	b.disposals.sample(s, "disposals_overdue", "turn",
		"Responses a day past their retention period without a disposal certificate, by the responsible party.")
	b.reviews.sample(s, "catalogue_reviews_late", "whose",
		"Departments whose catalogue review by the sharing authority is overdue.")

	e := &b.emergencies
	const unreviewed = "Emergencies that no other department has reviewed yet, by this department's role."
	s.Gauge("emergencies_unreviewed", unreviewed, float64(e.requester.Load()), "side", "requester")
	s.Gauge("emergencies_unreviewed", unreviewed, float64(e.holder.Load()), "side", "holder")
	s.Gauge("emergencies_unreviewed", unreviewed, float64(e.others.Load()), "side", "others")
	s.Gauge("emergencies_doubted",
		"Emergencies of this department, or at its data, that one other department alone finds unjustified.",
		float64(e.doubted.Load()))
	s.Gauge("emergency_right_suspended", "1 while this department may not use emergencies.",
		metrics.Bool(e.suspended.Load()))

	n, now := b.notices.Load(), b.host.Clock()
	const undelivered = "Notices that have not been delivered yet."
	s.Gauge("notices_undelivered", undelivered, float64(n.Due), "state", "due")
	s.Gauge("notices_undelivered", undelivered, float64(n.Deferred), "state", "deferred")
	var oldest time.Duration
	if !n.Oldest.IsZero() {
		oldest = max(0, now.Sub(n.Oldest))
	}
	s.Gauge("notices_oldest_due_seconds", "Age of the oldest due notice; 0 if none is due.", oldest.Seconds())
	s.Gauge("consents_unconfirmed", "Consents that this department must confirm with their subjects.",
		float64(n.Unconfirmed.All))
	s.Gauge("consents_unconfirmed_late", "Consents whose confirmation is overdue.", float64(n.Unconfirmed.Late))

	const lapsing = "Licences requested in the last seven days that have expired or expire within seven days."
	s.Gauge("licences_lapsing", lapsing, float64(b.licences.soon.Load()), "state", "soon")
	s.Gauge("licences_lapsing", lapsing, float64(b.licences.ended.Load()), "state", "ended")
}

// noticeStats counts the notices that are not delivered, and the consents that await their subject's confirmation.
type noticeStats struct {
	notice.Stats
	Unconfirmed consent.Unconfirmed
}

func (b *backlog) noticeStats(ctx context.Context) (s noticeStats, err error) {
	if s.Stats, err = b.services.Notices.Stats(); err != nil {
		return s, err
	}
	s.Unconfirmed, err = b.services.Consents.CountUnconfirmed(ctx)
	return s, err
}
