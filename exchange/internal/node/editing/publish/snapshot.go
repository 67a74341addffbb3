package publish

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
	"xinqiao/policy/catalogue"
)

// wholeSnapshot is Snapshot with what grows: share requests, emergencies, corrections and what
// people have said about consents.
func (p *Publisher) wholeSnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := p.cluster.Snapshot(ctx)
	if err != nil {
		return s, err
	}
	shares, err := p.Shares(ctx)
	if err != nil {
		return s, err
	}
	s.Shares = &shares
	err = p.addOversight(ctx, &s)
	return s, err
}

// addOversight adds the emergencies, what people have said about consents, and the corrections. It takes only what
// every member sees on the ledger, which names no person and no access.
func (p *Publisher) addOversight(ctx context.Context, s *governance.Snapshot) (err error) {
	if s.Emergencies, err = p.services.Consents.Emergencies(ctx); err != nil {
		return err
	}
	if s.Answers, err = p.consentAnswers(ctx); err != nil {
		return err
	}
	s.Corrections, err = p.LedgerCorrections(ctx)
	return err
}

// confirmRefusal runs check. If it fails with refusal, this node may only be behind, so check runs again after the node
// has caught up. A node that cannot catch up returns a retryable error instead of the refusal.
func (p *Publisher) confirmRefusal(ctx context.Context, refusal error, check func() error) error {
	if err := check(); !errors.Is(err, refusal) {
		return err
	}
	if err := p.cluster.SyncWithLeader(ctx); err != nil {
		return err
	}
	return check()
}

// Snapshot returns the governance snapshot with the part that q selects.
func (p *Publisher) Snapshot(ctx context.Context, q admin.SnapshotQuery) (governance.Snapshot, error) {
	switch {
	case q.Estates:
		return p.estateSnapshot(ctx)
	case q.Shares:
		return p.wholeSnapshot(ctx)
	case q.Catalogue:
		return p.catalogueSnapshot(ctx)
	case q.Rules:
		return p.signerSnapshot(ctx)
	}
	return p.cluster.MemberSnapshot(ctx)
}

// consentAnswers lists them, oldest first.
func (p *Publisher) consentAnswers(ctx context.Context) (list []governance.ConsentAnswer, err error) {
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		list = nil
		for _, f := range v.All(ledger.FactConfirmation) {
			a := governance.ConsentAnswer{Consent: f.Key, Grantee: f.Grantee, Holder: f.Provider, Said: decision.Confirmation(v, f.Key), At: f.Time, Index: f.Version - 1}
			if of := v.Fact(ledger.FactAuthority, f.Key); of != nil {
				a.Reads = of.Reads
			}
			list = append(list, a)
		}
		return nil
	})
	slices.SortFunc(list, func(a, b governance.ConsentAnswer) int { return cmp.Compare(a.Index, b.Index) })
	return list, err
}

// LedgerCorrections lists what everybody sees.
func (p *Publisher) LedgerCorrections(ctx context.Context) ([]exchange.Correction, error) {
	list, err := p.services.Corrections.OnLedger(ctx)
	all := make([]exchange.Correction, len(list))
	for i, c := range list {
		all[i] = c.Correction
	}
	return all, err
}

// catalogueSnapshot is Snapshot with the catalogues.
func (p *Publisher) catalogueSnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := p.cluster.Snapshot(ctx)
	if err != nil {
		return s, err
	}
	list, due, err := p.catalogueReviews(ctx)
	if err != nil {
		return s, err
	}
	s.Catalogue = &governance.CatalogueSnapshot{Items: make([]governance.CatalogueEntry, 0, len(list))}
	for _, l := range list {
		e := catalogueEntry(l, s.Successions)
		if !l.Reviewed {
			by, late := due(l)
			e.Review, e.Late = &by, late
		}
		s.Catalogue.Items = append(s.Catalogue.Items, e)
	}
	var proofs []uint64 // the authority builds on no succession that it has not signed
	err = p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		s.Catalogue.Reviews = nil
		proofs = nil
		for _, m := range s.Members {
			r := governance.SnapshotReviews{Department: m.Department}
			if f := v.Fact(ledger.FactCatalogueReview, string(m.Department)); f != nil {
				said, _ := catalogue.DecodeReview(f.Content) // one that does not read is replaced
				r = governance.SnapshotReviews{Department: m.Department, Version: f.Version, Serial: f.Serial,
					Objections: said.Objections, Seen: said.Seen}
			}
			if r.Serial > 0 {
				proofs = append(proofs, r.Version)
			}
			if f := v.Fact(ledger.FactSuccession, string(m.Department)); f != nil {
				proofs = append(proofs, f.Version)
			}
			s.Catalogue.Reviews = append(s.Catalogue.Reviews, r)
		}
		return nil
	})
	if err != nil {
		return s, err
	}
	signed, err := p.host.SignedEntries(ctx, proofs)
	s.Signed = append(s.Signed, signed...)
	return s, err
}

func catalogueEntry(l decision.Listed, moved ledger.Successions) governance.CatalogueEntry {
	e := governance.CatalogueEntry{CatalogueItem: *l.CatalogueItem, State: governance.ItemInForce, Part: l.Part,
		Published: l.At, Objection: l.Objection}
	holder := moved.Holder(l.Holder, l.Item)
	switch {
	case holder != l.Holder && l.Objection != nil && l.Objection.Version == catalogue.AllVersions:
		e.State = governance.ItemMoved
		e.MovedTo = holder
	case !l.Complete:
		e.State = governance.ItemIncomplete // catalogue.Check says why
	case l.Objection != nil:
		e.State = governance.ItemObjected
	}
	return e
}

// catalogueReviews returns what the members' catalogues list, and what says by when the authority
// has to have looked at something in it, and how many working days late it is.
func (p *Publisher) catalogueReviews(ctx context.Context) (list []decision.Listed, due func(decision.Listed) (by calendar.Deadline, late int), err error) {
	base, days, err := p.workingDays(ctx)
	if err != nil {
		return nil, nil, err
	}
	list, err = p.services.Member.Listed(ctx)
	return list, func(l decision.Listed) (calendar.Deadline, int) {
		by := catalogue.Due(l.At, base.Law, days)
		return by, days.Late(by, p.host.Clock())
	}, err
}

// LateReviews lists the departments whose catalogue the authority should have looked at.
func (p *Publisher) LateReviews(ctx context.Context) ([]exchange.Dept, error) {
	list, due, err := p.catalogueReviews(ctx)
	if err != nil {
		return nil, err
	}
	return unreviewed(list, func(l decision.Listed) bool {
		_, late := due(l)
		return late > 0
	}), nil
}

// unreviewed returns the departments with anything in the list that waits for its review and is
// late. It asks once for what was published together, which is most of a catalogue.
func unreviewed(list []decision.Listed, late func(decision.Listed) bool) (depts []exchange.Dept) {
	type part struct {
		holder exchange.Dept
		at     time.Time
	}
	asked := map[part]bool{}
	for _, l := range list {
		p := part{l.Holder, l.At}
		if l.Reviewed || asked[p] {
			continue
		}
		asked[p] = true
		if late(l) && !slices.Contains(depts, l.Holder) {
			depts = append(depts, l.Holder)
		}
	}
	return depts
}

// workingDays returns the baseline in force, an empty one while there is none, and the calendar with its years.
func (p *Publisher) workingDays(ctx context.Context) (*policy.Baseline, calendar.Calendar, error) {
	base, err := p.services.Member.Baseline(ctx)
	if err != nil {
		return nil, calendar.Calendar{}, err
	}
	if base == nil {
		base = &policy.Baseline{}
	}
	days, err := calendar.Shipped().With(base.Calendar...)
	return base, days, err
}

// CalendarEnd returns from when on this node knows no holidays.
func (p *Publisher) CalendarEnd() time.Time {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, days, err := p.workingDays(ctx)
	if err != nil {
		days = calendar.Shipped() // that the ledger cannot be read, other metrics say
	}
	return days.KnownUntil(p.host.Clock())
}

// AuthoritySnapshot returns every part of the snapshot that a command of the sharing authority reads. It leaves out
// this department's own signed files, such as its roster.
func (p *Publisher) AuthoritySnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := p.estateSnapshot(ctx)
	if err != nil {
		return s, err
	}
	s.Rules.Bundles = nil
	for dept, estate := range s.Estates {
		estate.RuleFiles = nil
		estate.MatterFiles = nil
		s.Estates[dept] = estate
	}
	if err := p.cluster.DescribeMembers(ctx, s.Members); err != nil {
		return s, err
	}
	err = p.addOversight(ctx, &s)
	return s, err
}
