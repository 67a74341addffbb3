package casework

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync/atomic"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// A rechecker advances the open cases that a change of rights has affected. No event of the journal announces a
// suspension, a rule or the end of a grant, so without it only a case that somebody reads would show them.
type rechecker struct {
	service *Service
	checked atomic.Pointer[rights] // with which all open cases agree; nil after a start
}

// rights has a number for each department that changes with the facts on which materials from that department depend.
// The number of this department itself concerns all materials.
type rights map[exchange.Dept]uint64

func readRights(ctx context.Context, p *local.Member) (now rights, err error) {
	err = p.Ledger.Read(ctx, func(v *ledger.View) error {
		now = rights{}
		add := func(dept exchange.Dept, facts ...*ledger.Fact) {
			for _, f := range facts {
				now[dept] += 2 * f.Ref().Version
				if f.In(v.Now()) {
					now[dept]++
				}
			}
		}
		for _, member := range v.All(ledger.FactMember) {
			dept := exchange.Dept(member.Key)
			add(dept, member, v.Fact(ledger.FactCert, member.Key), v.Fact(ledger.FactRules, member.Key),
				v.Fact(ledger.FactCatalogueReview, member.Key))
			add(dept, v.Parts(ledger.FactCatalogue, dept)...)
		}
		for _, grant := range v.Of(ledger.FactGrant, p.Self) {
			add(grant.Provider, grant)
		}
		add(p.Self, v.Fact(ledger.FactRoster, string(p.Self)), v.Fact(ledger.FactRestrictions, string(p.Self)),
			v.Fact(ledger.FactBaseline, string(exchange.Authority)))
		return nil
	})
	return now, local.LedgerError("casework.recheck", err)
}

// changed returns a test for the cases that may disagree with the present rights, or nil if none does.
func (c *rechecker) changed(now rights) func(*casefile.Record) bool {
	before := c.checked.Load()
	if before != nil && maps.Equal(*before, now) {
		return nil
	}
	differs := func(dept exchange.Dept) bool { return before == nil || (*before)[dept] != now[dept] }
	return func(r *casefile.Record) bool {
		return r.State == cases.Open &&
			(differs(r.Self) || slices.ContainsFunc(r.Needs, func(n casefile.Need) bool { return differs(n.Holder) }))
	}
}

// step brings the open cases up to date with the ledger.
func (c *rechecker) step(ctx context.Context) error {
	s := c.service
	if first, err := s.store.OpenIDs(1); err != nil || len(first) == 0 {
		return err
	}
	now, err := readRights(ctx, s.member)
	affected := c.changed(now)
	if err != nil || affected == nil {
		return err
	}
	ids, err := s.store.OpenIDs(math.MaxInt)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if c.recheck(ctx, id, affected) == nil {
			continue
		}
		if ctx.Err() != nil || s.member.Sync(ctx) != nil {
			return nil // no case can be read now, so the next step starts again
		}
		// The case's own job reports the failure, and retries.
		if err := s.cfg.DB.Commit(s.store.Due.Enqueue(id[:], s.member.Clock())); err != nil {
			return err
		}
	}
	c.checked.Store(&now)
	return nil
}

// recheck advances a case if it reads differently than it is stored.
func (c *rechecker) recheck(ctx context.Context, id ledger.ID, affected func(*casefile.Record) bool) error {
	s := c.service
	stored, _, err := s.store.Cases.Get(id[:])
	if err != nil || !affected(&stored) {
		return err
	}
	read := stored
	read.Needs = slices.Clone(stored.Needs)
	if _, err := s.Read(ctx, &read); err != nil {
		return err
	}
	sameStatus := func(a, b casefile.Need) bool { return a.Status == b.Status && a.Cause == b.Cause }
	if read.Ready == stored.Ready && len(read.LockedNeeds) > 0 == stored.Locked &&
		slices.EqualFunc(read.Needs, stored.Needs, sameStatus) {
		return nil
	}
	defer s.store.Lock(id)()
	r, err := s.store.Load(id)
	if err == nil {
		_, err = s.advance(ctx, r)
	}
	return err
}

// refresh reads those of the cases that step has not reached yet. Without the ledger they stay as they are stored.
func (c *rechecker) refresh(ctx context.Context, list []*casefile.Record) {
	now, err := readRights(ctx, c.service.member)
	affected := c.changed(now)
	for i := 0; err == nil && affected != nil && i < len(list); i++ {
		if affected(list[i]) {
			_, err = c.service.Read(ctx, list[i])
		}
	}
}
