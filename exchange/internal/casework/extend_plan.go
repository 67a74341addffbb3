package casework

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
)

// An extension is planned and signed as a draft of its own, so that it passes every check of an application.

// newExtension returns a draft with the needs of an open case that depend on a legal basis.
func (s *Service) newExtension(ctx context.Context, by cases.Caller, p cases.Plan) (*casefile.Record, error) {
	if p.Matter != "" || p.Case != "" || len(p.Parties)+len(p.Materials)+len(p.Without) > 0 {
		return nil, casefile.Invalid("/extends", "send only lang, notAfter and deposits with it",
			"an extension has the matter, number, parties and steps of its case")
	}
	c, err := s.store.Get(by, p.Extends)
	if err == nil {
		err = s.planNameChecks(ctx, c)
	}
	if err == nil {
		err = s.checkExtensible(c)
	}
	if err != nil {
		return nil, err
	}
	p.Matter = c.Matter.Matter
	p.Case = c.Number
	p.Lang = cmp.Or(p.Lang, string(c.Lang))
	r, err := s.emptyDraft(ctx, by, p)
	if err != nil {
		return nil, err
	}
	r.Extends = &casefile.Extended{ID: c.ID, Version: r.Matter.Version}
	if r.Extends.State, err = s.fingerprint(ctx, c); err != nil {
		return nil, err
	}
	r.Inherit(c, r.Matter)
	r.Names = c.Names
	addNeeds(r)
	r.Needs = slices.DeleteFunc(r.Needs, func(n casefile.Need) bool { return !renewable(c, c.Need(n.Ref())) })
	for i := range r.Needs {
		n := &r.Needs[i]
		if holder := c.Need(n.Ref()).Holder; slices.Contains(r.Spec(n.ID).Holders, holder) { // where it was deposited
			n.Holder = holder
			n.Set(cases.Waiting, casefile.NotSubmitted)
		}
	}
	return r, s.planExpiry(ctx, r, p.NotAfter)
}

func (s *Service) checkExtensible(c *casefile.Record) error {
	if err := requireOpen(c); err != nil {
		return err
	}
	misnamed := casefile.Find(c.People, func(p *casefile.Person) bool { return c.NameOf(p.Party).Failed() })
	switch {
	case !c.Leads():
		return casefile.Conflict("ask "+string(c.Matter.Lead)+" to extend it", "only the lead extends a joint case")
	case misnamed != nil:
		return casefile.ErrNameInDoubt(misnamed.Party)
	}
	return nil
}

// renewable reports whether a need is still wanted from a holder.
func renewable(r *casefile.Record, n *casefile.Need) bool {
	if n == nil || n.Status == cases.Supplied || r.StepEnded(n) {
		return false
	}
	origin := r.Spec(n.ID).Origin
	return origin == matter.Exchange || origin == matter.Deposit
}

// finishExtension refuses a draft that would renew nothing, and plans which of its requests state a name.
func (s *Service) finishExtension(ctx context.Context, r *casefile.Record) error {
	if len(r.Bases) == 0 {
		return casefile.Conflict("take paper; if a holder has changed, publish the matter's new definition first",
			"no material of this case can be requested from a holder")
	}
	return s.replanNames(ctx, r, r.Needs)
}

// replanNames decides again which of the needs compare a name, since their items may be others now.
func (s *Service) replanNames(ctx context.Context, r *casefile.Record, needs []casefile.Need) error {
	catalogue, err := s.member.Catalogue(ctx)
	if err != nil {
		return err
	}
	for _, n := range needs {
		check := r.NameCheck(n.Party)
		check.Needs = slices.DeleteFunc(check.Needs, func(id string) bool { return id == n.ID })
		item := catalogueItem(catalogue, n.Holder, r.Spec(n.ID).Item)
		if n.Basis != "" && r.Obtainer(n.ID) == r.Self && item != nil && item.NameField != "" {
			check.Needs = append(check.Needs, n.ID)
		}
	}
	return nil
}

// fingerprint covers what must not change between the printing of an extension's sheets and their submission. Above
// all, a sheet that was signed before a withdrawal must not undo it.
func (s *Service) fingerprint(ctx context.Context, c *casefile.Record) (gm.Digest, error) {
	state := fmt.Appendln(nil, len(c.Extensions))
	for _, p := range c.People {
		state = fmt.Appendln(state, c.NameCheck(p.Party).Result.State == cases.NameConfirmed)
		for i := 0; p.Sheet != nil && i < len(p.Sheet.Lines); i++ {
			state = fmt.Appendln(state, p.Sheet.Lines[i].State)
		}
	}
	for i := range c.Needs {
		var fact *ledger.Fact // the lead's record lacks a withdrawal at another department
		if b := c.Basis(c.Needs[i].Basis); b != nil {
			var err error
			if fact, err = s.member.Fact(ctx, ledger.FactAuthority, b.Authority); err != nil {
				return gm.Digest{}, err
			}
		}
		narrowed := fact != nil && len(fact.Wider()) > 0
		state = fmt.Appendln(state, renewable(c, &c.Needs[i]), fact != nil && !fact.Active, narrowed)
	}
	return s.member.Engine.Sum(state), nil
}

// checkUnchanged refuses the draft of an extension whose case has changed since the plan.
func (s *Service) checkUnchanged(ctx context.Context, c, draft *casefile.Record) error {
	if err := s.checkExtensible(c); err != nil {
		return err
	}
	if err := s.member.Sync(ctx); err != nil {
		return err
	}
	state, err := s.fingerprint(ctx, c)
	if err == nil && state != draft.Extends.State {
		return casefile.Conflict("plan the extension again, and have the new sheets signed",
			"the case's consents, needs or names have changed since this plan")
	}
	return err
}
