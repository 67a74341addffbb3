package casework

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/cases"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
)

// An extension is planned and signed as a draft of its own, so that it passes every check of an application.

// extended is what the draft of an extension knows about its case.
type extended struct {
	ID      ledger.ID `cbor:"1,keyasint"`
	State   gm.Digest `cbor:"2,keyasint"` // see fingerprint
	Version uint32    `cbor:"3,keyasint"` // of the definition that names the holders
}

// newExtension returns a draft with the needs of an open case that depend on a legal basis.
func (s *Service) newExtension(ctx context.Context, by cases.Caller, p cases.Plan) (*record, error) {
	if p.Matter != "" || p.Case != "" || len(p.Parties)+len(p.Materials)+len(p.Without) > 0 {
		return nil, invalid("/extends", "send only lang, notAfter and deposits with it",
			"an extension has the matter, number, parties and steps of its case")
	}
	c, err := s.store.get(by, p.Extends)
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
	r.Extends = &extended{ID: c.ID, Version: r.Matter.Version}
	if r.Extends.State, err = s.fingerprint(ctx, c); err != nil {
		return nil, err
	}
	r.inherit(c, r.Matter)
	r.Names = c.Names
	r.addNeeds()
	r.Needs = slices.DeleteFunc(r.Needs, func(n need) bool { return !c.renewable(c.need(n.ref())) })
	for i := range r.Needs {
		n := &r.Needs[i]
		if holder := c.need(n.ref()).Holder; slices.Contains(r.spec(n.ID).Holders, holder) { // where it was deposited
			n.Holder = holder
			n.set(cases.Waiting, notSubmitted)
		}
	}
	return r, s.planExpiry(ctx, r, p.NotAfter)
}

func (s *Service) checkExtensible(c *record) error {
	if err := c.requireOpen(); err != nil {
		return err
	}
	misnamed := find(c.People, func(p *person) bool { return c.nameOf(p.Party).failed() })
	switch {
	case !c.leads():
		return conflict("ask "+string(c.Matter.Lead)+" to extend it", "only the lead extends a joint case")
	case misnamed != nil:
		return errNameInDoubt(misnamed.Party)
	}
	return nil
}

// renewable reports whether a need is still wanted from a holder.
func (r *record) renewable(n *need) bool {
	if n == nil || n.Status == cases.Supplied || r.stepEnded(n) {
		return false
	}
	origin := r.spec(n.ID).Origin
	return origin == matter.Exchange || origin == matter.Deposit
}

// inherit gives an extension the parties, steps and definition of its case, and the sources of a later definition.
func (r *record) inherit(c *record, later matter.Definition) {
	r.Matter = c.Matter
	for _, spec := range later.Needs {
		r.takeSource(later, spec.ID)
	}
	r.Steps = c.Steps
	for _, p := range c.People {
		r.People = append(r.People, person{Party: p.Party, Role: p.Role, Name: p.Name, Subject: p.Subject})
	}
}

// takeSource has a need come from the holder, item and fields that another definition names for it.
func (r *record) takeSource(from matter.Definition, id string) {
	r.Matter.Needs = slices.Clone(r.Matter.Needs) // a case and its extension share them
	r.Matter.Form = slices.Clone(r.Matter.Form)
	spec := r.spec(id)
	source := find(from.Needs, func(n *matter.Need) bool { return n.ID == id })
	if spec == nil || spec.Origin != source.Origin {
		return
	}
	spec.Holders = source.Holders
	spec.Item = source.Item
	spec.Views = source.Views
	spec.Params = source.Params
	for _, later := range from.Form {
		f := find(r.Matter.Form, func(f *matter.Field) bool { return f.ID == later.ID && f.Party == later.Party })
		if f != nil && f.Need == id && later.Need == id {
			f.From = later.From
		}
	}
}

// finishExtension refuses a draft that would renew nothing, and plans which of its requests state a name.
func (s *Service) finishExtension(ctx context.Context, r *record) error {
	if len(r.Bases) == 0 {
		return conflict("take paper; if a holder has changed, publish the matter's new definition first",
			"no material of this case can be requested from a holder")
	}
	return s.replanNames(ctx, r, r.Needs)
}

// replanNames decides again which of the needs compare a name, since their items may be others now.
func (s *Service) replanNames(ctx context.Context, r *record, needs []need) error {
	catalogue, err := s.party.Catalogue(ctx)
	if err != nil {
		return err
	}
	for _, n := range needs {
		check := r.nameCheck(n.Party)
		check.Needs = slices.DeleteFunc(check.Needs, func(id string) bool { return id == n.ID })
		item := catalogueItem(catalogue, n.Holder, r.spec(n.ID).Item)
		if n.Basis != "" && r.obtainer(n.ID) == r.Self && item != nil && item.NameField != "" {
			check.Needs = append(check.Needs, n.ID)
		}
	}
	return nil
}

// fingerprint covers what must not change between the printing of an extension's sheets and their submission. Above
// all, a sheet that was signed before a withdrawal must not undo it.
func (s *Service) fingerprint(ctx context.Context, c *record) (gm.Digest, error) {
	state := fmt.Appendln(nil, len(c.Extensions))
	for _, p := range c.People {
		state = fmt.Appendln(state, c.nameCheck(p.Party).Result.State == cases.NameConfirmed)
		for i := 0; p.Sheet != nil && i < len(p.Sheet.Lines); i++ {
			state = fmt.Appendln(state, p.Sheet.Lines[i].State)
		}
	}
	for i := range c.Needs {
		var fact *ledger.Fact // the lead's record lacks a withdrawal at another department
		if b := c.basis(c.Needs[i].Basis); b != nil {
			var err error
			if fact, err = s.party.Fact(ctx, ledger.FactAuthority, b.Authority); err != nil {
				return gm.Digest{}, err
			}
		}
		narrowed := fact != nil && len(fact.Wider()) > 0
		state = fmt.Appendln(state, c.renewable(&c.Needs[i]), fact != nil && !fact.Active, narrowed)
	}
	return s.party.Engine.Sum(state), nil
}

// checkUnchanged refuses the draft of an extension whose case has changed since the plan.
func (s *Service) checkUnchanged(ctx context.Context, c, draft *record) error {
	if err := s.checkExtensible(c); err != nil {
		return err
	}
	if err := s.party.Sync(ctx); err != nil {
		return err
	}
	state, err := s.fingerprint(ctx, c)
	if err == nil && state != draft.Extends.State {
		return conflict("plan the extension again, and have the new sheets signed",
			"the case's consents, needs or names have changed since this plan")
	}
	return err
}
