package casework

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/profile"
)

// draftLife is how long a plan can be submitted. A digital signature is accepted for no longer.
const draftLife = exchange.SignedWithin

// maxDailyPlans keeps a system that is stuck in a loop from filling the disk with drafts.
const maxDailyPlans = 50_000

// maxName bounds a person's name, in characters.
const maxName = 100

// Plan stores the draft of a case, or of an extension, and returns it with a consent sheet for each person. Nothing is
// requested yet.
func (s *Service) Plan(ctx context.Context, by cases.Caller, p cases.Plan) (cases.Case, error) {
	begin := s.newDraft
	if p.Extends != "" {
		begin = s.newExtension
	}
	r, err := begin(ctx, by, p)
	if err != nil {
		return cases.Case{}, err
	}
	return s.finishPlan(ctx, by, r, p)
}

// finishPlan decides what a new draft requests, writes its sheets and stores it.
func (s *Service) finishPlan(ctx context.Context, by cases.Caller, r *record, p cases.Plan) (_ cases.Case, err error) {
	if !s.plans.Take(by.System, s.party.Clock()) {
		return cases.Case{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRate,
			Msg:  fmt.Sprintf("this system has reached today's limit of %d plans", maxDailyPlans),
			Hint: "find the cause; the limit resets at midnight UTC (08:00 in Beijing)"}
	}
	if err := r.chooseDeposits(p.Deposits); err != nil {
		return cases.Case{}, err
	}
	if err := r.supply(p.Materials); err != nil {
		return cases.Case{}, err
	}
	if err := s.dropUnobtainable(ctx, r); err != nil {
		return cases.Case{}, err
	}
	r.dropCounterDuties(by)
	r.groupBases()
	if r.Extends == nil {
		err = s.planNameChecks(ctx, r)
	} else {
		err = s.finishExtension(ctx, r)
	}
	if err != nil {
		return cases.Case{}, err
	}
	if err := r.checkDuties(by, ""); err != nil {
		return cases.Case{}, err
	}
	if err := s.writeSheets(ctx, r); err != nil {
		return cases.Case{}, err
	}
	if err := s.store.commit(r); err != nil {
		return cases.Case{}, err
	}
	return s.describe(ctx, r, nil, by.Language)
}

func (s *Service) newDraft(ctx context.Context, by cases.Caller, p cases.Plan) (*record, error) {
	switch {
	case !p.Matter.Valid():
		return nil, invalid("/matter", "see GET /api/v1/matters", "matter is not a code of 6 to 31 digits")
	case !p.Case.Valid():
		return nil, invalid("/case", "use your department's number, such as ZJ-2026-0012 or 住建〔2026〕12号",
			"case is not 1 to 64 letters, digits, Chinese characters and ()〔〕·._/-, without spaces or full-width forms")
	}
	r, err := s.emptyDraft(ctx, by, p)
	if err != nil {
		return nil, err
	}
	if _, err := s.store.unusedNumber(p.Case); err != nil {
		return nil, err
	}
	if err := r.addPeople(p.Parties, s.party.PopulationOf); err != nil {
		return nil, err
	}
	if err := r.addSteps(p.Without); err != nil {
		return nil, err
	}
	r.addNeeds()
	return r, s.planExpiry(ctx, r, p.NotAfter)
}

// emptyDraft returns a draft with the definition in force, and without parties.
func (s *Service) emptyDraft(ctx context.Context, by cases.Caller, p cases.Plan) (*record, error) {
	language, known := lang.Parse(p.Lang)
	if !known && p.Lang != "" {
		return nil, invalid("/lang", `use "zh-CN" or "en"`, "there are no sheets in this language")
	}
	def, err := s.cfg.Matters.Definition(ctx, p.Matter)
	if err != nil {
		return nil, err
	}
	if def.Lead != s.party.Self {
		return nil, invalid("/matter", "send the application to that department's node", "this matter is led by %s",
			def.Lead)
	}
	id := ledger.NewID()
	now := s.party.Clock()
	return &record{ID: id, State: cases.Draft, System: by.System, Unit: by.Unit, Self: s.party.Self, Matter: def,
		Number: p.Case, Lang: language, Created: now.Unix(), Expires: now.Add(draftLife).Unix()}, nil
}

// planExpiry sets the end of a draft's legal bases.
func (s *Service) planExpiry(ctx context.Context, r *record, atMost time.Time) error {
	law, err := s.party.Law(ctx)
	if err != nil {
		return err
	}
	if r.NotAfter = r.consentsExpiry(law, atMost).Unix(); r.NotAfter <= r.Created {
		return invalid("/notAfter", "give a later day, or omit it", "consents end at midnight, and that is over")
	}
	return nil
}

func (r *record) addPeople(people []cases.Person, population func(exchange.Subject) exchange.Population) error {
	var roles []string
	for _, role := range r.Matter.Parties {
		roles = append(roles, role.Role)
	}
	count := map[string]int{}
	for i, p := range people {
		at := fmt.Sprintf("/parties/%d", i)
		role := find(r.Matter.Parties, func(x *matter.Party) bool { return x.Role == p.Role })
		if role == nil {
			return invalid(at+"/role", "use one of: "+strings.Join(roles, ", "), "the matter has no such role")
		}
		if count[p.Role]++; count[p.Role] > role.Max {
			return invalid(at+"/role", "see the matter's definition", "at most %d can have the role %s",
				role.Max, p.Role)
		}
		if err := p.Subject.Check(population(p.Subject)); err != nil {
			err.Pointer = at + "/subject/id"
			return err
		}
		if find(r.People, func(x *person) bool { return x.Subject.Key() == p.Subject.Key() }) != nil {
			return invalid(at+"/subject", "list each person once", "two parties are the same person")
		}
		name, err := oneLine(at+"/name", p.Name, maxName)
		if err != nil {
			return err
		}
		if err := normalize.CheckName(at+"/name", name); err != nil {
			return err
		}
		if name == "" {
			return invalid(at+"/name", "it is printed on the person's sheet", "name is missing")
		}
		label := p.Role
		if role.Max > 1 {
			label = fmt.Sprintf("%s-%d", p.Role, count[p.Role])
		}
		r.People = append(r.People, person{Party: label, Role: p.Role, Name: name, Subject: p.Subject})
	}
	for _, role := range r.Matter.Parties {
		if count[role.Role] < role.Min {
			return invalid("/parties", "add the person", "at least %d must have the role %s", role.Min, role.Role)
		}
	}
	if len(r.People) == 0 {
		return invalid("/parties", "add the applicant", "the case has no parties")
	}
	return nil
}

// addNeeds lists every material for every person, except those of steps that were left out.
func (r *record) addNeeds() {
	for _, p := range r.People {
		for _, spec := range r.Matter.Needs {
			if st := r.step(spec.Step); !slices.Contains(spec.Parties,
				p.Role) || st != nil && st.State == cases.Skipped {
				continue
			}
			n := need{Party: p.Party, ID: spec.ID}
			switch spec.Origin {
			case matter.Exchange:
				n.Holder = spec.Holders[0]
				n.set(cases.Waiting, notSubmitted)
			case matter.Own:
				n.set(cases.Waiting, ownSystem)
			case matter.Deposit:
				n.set(cases.MustBring, noDeposit)
			case matter.Declared:
				n.set(cases.MustBring, toDeclare)
			default:
				n.set(cases.MustBring, notShared)
			}
			r.Needs = append(r.Needs, n)
		}
	}
}

// consentsExpiry returns the last midnight in China that every channel and every person's age permit. Whole days keep
// the expiry on the ledger from singling out a case.
func (r *record) consentsExpiry(law profile.Profile, atMost time.Time) time.Time {
	start := time.Unix(r.Created, 0).UTC()
	end := law.WindowConsentLasts.From(start)
	if !atMost.IsZero() && atMost.Before(end) {
		end = atMost
	}
	end = midnight(end)
	for _, p := range r.People { // a guardian's consent ends when the minor's own word begins to count
		for end.After(start) && policy.AgeOf(law, p.Subject, end.Add(-time.Second)) != policy.AgeOf(law, p.Subject,
			start) {
			end = end.AddDate(0, 0, -1)
		}
	}
	return end
}

func (r *record) chooseDeposits(list []cases.Deposited) error {
	for i, d := range list {
		at := fmt.Sprintf("/deposits/%d", i)
		n := r.need(d.Ref)
		if n == nil {
			return r.unknownNeed(at)
		}
		if spec := r.spec(n.ID); spec.Origin != matter.Deposit {
			return invalid(at+"/need", "list only needs whose origin is deposit",
				"this need cannot be met by a deposit")
		} else if !slices.Contains(spec.Holders, d.Holder) {
			return invalid(at+"/holder", fmt.Sprintf("use one of %v", spec.Holders),
				"the matter does not list this holder")
		}
		n.Holder = d.Holder
		n.set(cases.Waiting, notSubmitted)
	}
	return nil
}

// requested reports whether a need is still to be requested from its holder.
func (n *need) requested() bool { return n.Status == cases.Waiting && n.Holder != "" }

// dropUnobtainable keeps off the sheets what no rule offers, what the holder cannot find by the person's document, and
// what the person has recently refused.
func (s *Service) dropUnobtainable(ctx context.Context, r *record) error {
	catalogue, err := s.party.Catalogue(ctx)
	if err != nil {
		return err
	}
	moved, err := s.party.Successions(ctx)
	if err != nil {
		return err
	}
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.requested() {
			continue
		}
		alone := basis{ID: "alone", Party: n.Party, Provider: n.Holder, Grantee: r.obtainer(n.ID)}
		n.Basis = alone.ID
		scope := r.scope(&alone)
		n.Basis = ""
		offer, err := s.cfg.Consents.Offer(ctx, scope)
		if err != nil {
			return err
		}
		spec := r.spec(n.ID)
		item := catalogueItem(catalogue, n.Holder, spec.Item)
		if moved.Holder(n.Holder, spec.Item) != n.Holder {
			n.set(cases.MustBring, notProvided)
		} else if item == nil || !offer.Items[spec.Item] {
			n.set(cases.MustBring, noRule)
		} else if !item.FindsBy(scope.Subject) {
			n.set(cases.MustBring, otherDocument)
		} else if spec.Basis != exchange.BasisStatutoryDuty && alone.Grantee == r.Self {
			refusal := exchange.Refusal{Provider: n.Holder, Subject: scope.Subject, Purposes: scope.Purposes}
			if until, err := s.cfg.Consents.Refused(ctx, r.System, refusal); err != nil {
				return err
			} else if !until.IsZero() {
				n.set(cases.Declined, refusedEarlier)
			}
		}
	}
	return nil
}

// groupBases gives the needs of one person, provider and grantee a common legal basis. A record has one period for
// each item, so a second period of the same item gets a basis of its own. So does the consent to an optional need,
// which a person can then decline alone.
func (r *record) groupBases() {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.requested() {
			continue
		}
		spec := r.spec(n.ID)
		want := basis{Kind: spec.Basis, Party: n.Party, Provider: n.Holder, Grantee: r.obtainer(n.ID)}
		shared := find(r.Bases, func(b *basis) bool {
			if b.Kind != want.Kind || b.Party != want.Party || b.Provider != want.Provider ||
				b.Grantee != want.Grantee || b.Kind == exchange.BasisConsent && (spec.Optional || r.optional(b)) {
				return false
			}
			params, taken := r.scope(b).Params[spec.Item]
			return !taken || maps.Equal(params, r.params(n))
		})
		if shared != nil {
			n.Basis = shared.ID
			continue
		}
		// It becomes the consent's public id. A time in it would link the consents of one plan.
		random := party.Nonce()
		want.ID = ledger.ID(random[:]).String()
		n.Basis = want.ID
		r.Bases = append(r.Bases, want)
	}
}

// checkDuties refuses a caller who would cause a statutory duty to be registered for a step, and may not register one.
// The empty step stands for every need of this department.
func (r *record) checkDuties(by cases.Caller, step string) error {
	duty := find(r.Needs, func(n *need) bool {
		return r.onDuty(n) && (step == "" || r.spec(n.ID).Step == step)
	})
	if duty == nil || by.Duties {
		return nil
	}
	if IsCounter(by.System) {
		return dutyRefused()
	}
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
		Msg: "the need " + duty.ID + " rests on a statutory duty, and the system does not have the scope duty"}
}

// onDuty reports whether this department is still to request a need on a statutory duty.
func (r *record) onDuty(n *need) bool {
	return n.requested() && r.spec(n.ID).Basis == exchange.BasisStatutoryDuty && r.obtainer(n.ID) == r.Self
}
