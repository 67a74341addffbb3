package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/grounds"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/catalogue"
)

// catalogueStanding is Standing with the catalogues.
func (n *Node) catalogueStanding(ctx context.Context) (governance.Standing, error) {
	s, err := n.cluster.Standing(ctx)
	if err != nil {
		return s, err
	}
	list, due, err := n.catalogueReviews(ctx)
	if err != nil {
		return s, err
	}
	s.Catalogue = &governance.CatalogueStanding{Items: make([]governance.CatalogueEntry, 0, len(list))}
	for _, l := range list {
		e := governance.CatalogueEntry{CatalogueItem: *l.CatalogueItem, State: governance.ItemInForce, Part: l.Part, Published: l.At, Objection: l.Objection}
		if !l.Reviewed {
			by, late := due(l)
			e.Review, e.Late = &by, late
		}
		switch {
		case !l.Complete:
			e.State = governance.ItemIncomplete // catalogue.Check says why
		case l.Objection != nil:
			e.State = governance.ItemObjected
		}
		s.Catalogue.Items = append(s.Catalogue.Items, e)
	}
	err = n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		s.Catalogue.Reviews = nil
		for _, m := range s.Members {
			r := governance.StandingReviews{Department: m.Department}
			if f := v.Fact(ledger.FactCatalogueReview, string(m.Department)); f != nil {
				said, _ := catalogue.DecodeReview(f.Content) // one that does not read is replaced
				r.Version, r.Objections = f.Version, said.Objections
			}
			s.Catalogue.Reviews = append(s.Catalogue.Reviews, r)
		}
		return nil
	})
	return s, err
}

// catalogueReviews returns what the members' catalogues list, and what says by when the authority
// has to have looked at something in it, and how many working days late it is.
func (n *Node) catalogueReviews(ctx context.Context) (list []grounds.Listed, due func(grounds.Listed) (by calendar.Deadline, late int), err error) {
	base, days, err := n.workingDays(ctx)
	if err != nil {
		return nil, nil, err
	}
	list, err = n.broker.Listed(ctx)
	return list, func(l grounds.Listed) (calendar.Deadline, int) {
		by := catalogue.Due(l.At, base.Law, days)
		return by, days.Late(by, n.host.Clock())
	}, err
}

// countReviews counts the departments whose catalogue the authority should have looked at.
func (n *Node) countReviews(ctx context.Context) error {
	list, due, err := n.catalogueReviews(ctx)
	if err != nil {
		return err
	}
	n.unseen.count(n.host.Config.Department, unreviewed(list, func(l grounds.Listed) bool {
		_, late := due(l)
		return late > 0
	}))
	return nil
}

// unreviewed returns the departments with anything in the list that waits for its review and is
// late. It asks once for what was published together, which is most of a catalogue.
func unreviewed(list []grounds.Listed, late func(grounds.Listed) bool) (depts []exchange.Dept) {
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

// listed refuses to ask for what the provider's catalogue does not have in force. An item
// that it denies can be asked for: that is how a denial comes before the authority.
func (n *Node) listed(ctx context.Context, wanted *governance.CharterGrant) error {
	if wanted == nil {
		return nil
	}
	items, err := n.broker.Catalogue(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return c.Holder == wanted.Provider && c.Item == wanted.Item }) {
		return fmt.Errorf("%w: the catalogue of %s has no item %s in force: see xinqiao catalogue list", authority.ErrStep, wanted.Provider, wanted.Item)
	}
	return nil
}

// wholeStanding is Standing with what grows: share requests, emergencies, corrections and what
// people have said about consents.
func (n *Node) wholeStanding(ctx context.Context) (governance.Standing, error) {
	s, err := n.cluster.Standing(ctx)
	if err != nil {
		return s, err
	}
	shares, err := n.readShares(ctx)
	if err != nil {
		return s, err
	}
	s.Shares = &shares
	if s.Emergencies, err = n.broker.Emergencies(ctx); err != nil {
		return s, err
	}
	if s.Answers, err = n.consentAnswers(ctx); err != nil {
		return s, err
	}
	s.Corrections, err = n.ledgerCorrections(ctx)
	return s, err
}

// Snapshot returns the governance snapshot with the part that q selects.
func (n *Node) Snapshot(ctx context.Context, q admin.StandingQuery) (governance.Standing, error) {
	switch {
	case q.Shares:
		return n.wholeStanding(ctx)
	case q.Catalogue:
		return n.catalogueStanding(ctx)
	case q.Rules:
		return n.RuleStanding(ctx)
	}
	return n.cluster.Standing(ctx)
}
