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
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
)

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
func (s *Service) finishPlan(ctx context.Context, by cases.Caller, r *casefile.Record, p cases.Plan) (
	_ cases.Case, err error) {
	if !s.plans.Take(by.System, s.member.Clock()) {
		return cases.Case{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRate,
			Msg:  fmt.Sprintf("this system has reached today's limit of %d plans", maxDailyPlans),
			Hint: "find the cause; the limit resets at midnight UTC (08:00 in Beijing)"}
	}
	if err := chooseDeposits(r, p.Deposits); err != nil {
		return cases.Case{}, err
	}
	if err := supplyMaterials(r, p.Materials); err != nil {
		return cases.Case{}, err
	}
	if err := s.dropUnobtainable(ctx, r); err != nil {
		return cases.Case{}, err
	}
	dropCounterDuties(r, by)
	groupBases(r)
	if r.Extends == nil {
		err = s.planNameChecks(ctx, r)
	} else {
		err = s.finishExtension(ctx, r)
	}
	if err != nil {
		return cases.Case{}, err
	}
	if err := checkDuties(r, by, ""); err != nil {
		return cases.Case{}, err
	}
	if err := s.writeSheets(ctx, r); err != nil {
		return cases.Case{}, err
	}
	if err := s.store.Commit(r); err != nil {
		return cases.Case{}, err
	}
	return s.Describe(ctx, r, nil, by.Language)
}

func (s *Service) newDraft(ctx context.Context, by cases.Caller, p cases.Plan) (*casefile.Record, error) {
	switch {
	case !p.Matter.Valid():
		return nil, casefile.Invalid("/matter", "see GET /api/v1/matters", "matter is not a code of 6 to 31 digits")
	case !p.Case.Valid():
		return nil, casefile.Invalid("/case", "use your department's number, such as ZJ-2026-0012 or 住建〔2026〕12号",
			"case is not 1 to 64 letters, digits, Chinese characters and ()〔〕·._/-, without spaces or full-width forms")
	}
	r, err := s.emptyDraft(ctx, by, p)
	if err != nil {
		return nil, err
	}
	if _, err := s.store.UnusedNumber(p.Case); err != nil {
		return nil, err
	}
	if err := addPeople(r, p.Parties, s.member.PopulationOf); err != nil {
		return nil, err
	}
	if err := addSteps(r, p.Without); err != nil {
		return nil, err
	}
	addNeeds(r)
	return r, s.planExpiry(ctx, r, p.NotAfter)
}

// emptyDraft returns a draft with the definition in force, and without parties.
func (s *Service) emptyDraft(ctx context.Context, by cases.Caller, p cases.Plan) (*casefile.Record, error) {
	language, known := lang.Parse(p.Lang)
	if !known && p.Lang != "" {
		return nil, casefile.Invalid("/lang", `use "zh-CN" or "en"`, "there are no sheets in this language")
	}
	def, err := s.cfg.Matters.Definition(ctx, p.Matter)
	if err != nil {
		return nil, err
	}
	if def.Lead != s.member.Self {
		return nil, casefile.Invalid("/matter", "send the application to that department's node",
			"this matter is led by %s", def.Lead)
	}
	id := ledger.NewID()
	now := s.member.Clock()
	return &casefile.Record{ID: id, State: cases.Draft, System: by.System, Unit: by.Unit, Self: s.member.Self,
		Matter: def,
		Number: p.Case, Lang: language, Created: now.Unix(), Expires: now.Add(casefile.DraftLife).Unix()}, nil
}

// planExpiry sets the end of a draft's legal bases.
func (s *Service) planExpiry(ctx context.Context, r *casefile.Record, atMost time.Time) error {
	law, err := s.member.Law(ctx)
	if err != nil {
		return err
	}
	if r.NotAfter = r.ConsentsExpiry(law, atMost).Unix(); r.NotAfter <= r.Created {
		return casefile.Invalid("/notAfter", "give a later day, or omit it",
			"consents end at midnight, and that is over")
	}
	return nil
}

func addPeople(r *casefile.Record, people []cases.Person, population func(exchange.Subject) exchange.Population) error {
	var roles []string
	for _, role := range r.Matter.Parties {
		roles = append(roles, role.Role)
	}
	count := map[string]int{}
	for i, p := range people {
		at := fmt.Sprintf("/parties/%d", i)
		role := casefile.Find(r.Matter.Parties, func(x *matter.Party) bool { return x.Role == p.Role })
		if role == nil {
			return casefile.Invalid(at+"/role", "use one of: "+strings.Join(roles, ", "), "the matter has no such role")
		}
		if count[p.Role]++; count[p.Role] > role.Max {
			return casefile.Invalid(at+"/role", "see the matter's definition", "at most %d can have the role %s",
				role.Max, p.Role)
		}
		if err := p.Subject.Check(population(p.Subject)); err != nil {
			err.Pointer = at + "/subject/id"
			return err
		}
		if casefile.Find(r.People, func(x *casefile.Person) bool { return x.Subject.Key() == p.Subject.Key() }) != nil {
			return casefile.Invalid(at+"/subject", "list each person once", "two parties are the same person")
		}
		name, err := casefile.OneLine(at+"/name", p.Name, maxName)
		if err != nil {
			return err
		}
		if err := normalize.CheckName(at+"/name", name); err != nil {
			return err
		}
		if name == "" {
			return casefile.Invalid(at+"/name", "it is printed on the person's sheet", "name is missing")
		}
		label := p.Role
		if role.Max > 1 {
			label = fmt.Sprintf("%s-%d", p.Role, count[p.Role])
		}
		r.People = append(r.People, casefile.Person{Party: label, Role: p.Role, Name: name, Subject: p.Subject})
	}
	for _, role := range r.Matter.Parties {
		if count[role.Role] < role.Min {
			return casefile.Invalid("/parties", "add the person", "at least %d must have the role %s", role.Min,
				role.Role)
		}
	}
	if len(r.People) == 0 {
		return casefile.Invalid("/parties", "add the applicant", "the case has no parties")
	}
	return nil
}

// addNeeds lists every material for every person, except those of steps that were left out.
func addNeeds(r *casefile.Record) {
	for _, p := range r.People {
		for _, spec := range r.Matter.Needs {
			if st := r.Step(spec.Step); !slices.Contains(spec.Parties,
				p.Role) || st != nil && st.State == cases.Skipped {
				continue
			}
			n := casefile.Need{Party: p.Party, ID: spec.ID}
			switch spec.Origin {
			case matter.Exchange:
				n.Holder = spec.Holders[0]
				n.Set(cases.Waiting, casefile.NotSubmitted)
			case matter.Own:
				n.Set(cases.Waiting, casefile.OwnSystem)
			case matter.Deposit:
				n.Set(cases.MustBring, casefile.NoDeposit)
			case matter.Declared:
				n.Set(cases.MustBring, casefile.ToDeclare)
			default:
				n.Set(cases.MustBring, casefile.NotShared)
			}
			r.Needs = append(r.Needs, n)
		}
	}
}

func chooseDeposits(r *casefile.Record, list []cases.Deposited) error {
	for i, d := range list {
		at := fmt.Sprintf("/deposits/%d", i)
		n := r.Need(d.Ref)
		if n == nil {
			return unknownNeed(r, at)
		}
		if spec := r.Spec(n.ID); spec.Origin != matter.Deposit {
			return casefile.Invalid(at+"/need", "list only needs whose origin is deposit",
				"this need cannot be met by a deposit")
		} else if !slices.Contains(spec.Holders, d.Holder) {
			return casefile.Invalid(at+"/holder", fmt.Sprintf("use one of %v", spec.Holders),
				"the matter does not list this holder")
		}
		n.Holder = d.Holder
		n.Set(cases.Waiting, casefile.NotSubmitted)
	}
	return nil
}

// dropUnobtainable keeps off the sheets what no rule offers, what the holder cannot find by the person's document, and
// what the person has recently refused.
func (s *Service) dropUnobtainable(ctx context.Context, r *casefile.Record) error {
	catalogue, err := s.member.Catalogue(ctx)
	if err != nil {
		return err
	}
	moved, err := s.member.Successions(ctx)
	if err != nil {
		return err
	}
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.Requested() {
			continue
		}
		alone := casefile.Basis{ID: "alone", Party: n.Party, Provider: n.Holder, Grantee: r.Obtainer(n.ID)}
		n.Basis = alone.ID
		scope := r.Scope(&alone)
		n.Basis = ""
		offer, err := s.cfg.Consents.Offer(ctx, scope)
		if err != nil {
			return err
		}
		spec := r.Spec(n.ID)
		item := catalogueItem(catalogue, n.Holder, spec.Item)
		if moved.Holder(n.Holder, spec.Item) != n.Holder {
			n.Set(cases.MustBring, casefile.NotProvided)
		} else if item == nil || !offer.Items[spec.Item] {
			n.Set(cases.MustBring, casefile.NoRule)
		} else if !item.FindsBy(scope.Subject) {
			n.Set(cases.MustBring, casefile.OtherDocument)
		} else if spec.Basis != exchange.BasisStatutoryDuty && alone.Grantee == r.Self {
			refusal := exchange.Refusal{Provider: n.Holder, Subject: scope.Subject, Purposes: scope.Purposes}
			if until, err := s.cfg.Consents.Refused(ctx, r.System, refusal); err != nil {
				return err
			} else if !until.IsZero() {
				n.Set(cases.Declined, casefile.RefusedEarlier)
			}
		}
	}
	return nil
}

// groupBases gives the needs of one person, provider and grantee a common legal basis. A record has one period for
// each item, so a second period of the same item gets a basis of its own. So does the consent to an optional need,
// which a person can then decline alone.
func groupBases(r *casefile.Record) {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.Requested() {
			continue
		}
		spec := r.Spec(n.ID)
		want := casefile.Basis{Kind: spec.Basis, Party: n.Party, Provider: n.Holder, Grantee: r.Obtainer(n.ID)}
		shared := casefile.Find(r.Bases, func(b *casefile.Basis) bool {
			if b.Kind != want.Kind || b.Party != want.Party || b.Provider != want.Provider ||
				b.Grantee != want.Grantee || b.Kind == exchange.BasisConsent && (spec.Optional || r.Optional(b)) {
				return false
			}
			params, taken := r.Scope(b).Params[spec.Item]
			return !taken || maps.Equal(params, r.Params(n))
		})
		if shared != nil {
			n.Basis = shared.ID
			continue
		}
		// It becomes the consent's public id. A time in it would link the consents of one plan.
		random := local.Nonce()
		want.ID = ledger.ID(random[:]).String()
		n.Basis = want.ID
		r.Bases = append(r.Bases, want)
	}
}

// checkDuties refuses a caller who would cause a statutory duty to be registered for a step, and may not register one.
// The empty step stands for every need of this department.
func checkDuties(r *casefile.Record, by cases.Caller, step string) error {
	duty := casefile.Find(r.Needs, func(n *casefile.Need) bool {
		return r.OnDuty(n) && (step == "" || r.Spec(n.ID).Step == step)
	})
	if duty == nil || by.Duties {
		return nil
	}
	if casefile.IsCounter(by.System) {
		return dutyRefused()
	}
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
		Msg: "the need " + duty.ID + " rests on a statutory duty, and the system does not have the scope duty"}
}
