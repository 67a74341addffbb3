package casework

import (
	"context"
	"slices"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/policy/matter"
)

// These calls and checks exist for the service counter. Package counter has the rest of it.

// Check returns the error that submitting a draft would give, so that nobody is asked to sign in vain.
func (s *Service) Check(ctx context.Context, by cases.Caller, a cases.Application) error {
	_, err := s.change(ctx, by, a.Plan, func(r *casefile.Record) (cases.Case, error) {
		return cases.Case{}, s.check(ctx, by, r, a)
	})
	return err
}

func (s *Service) check(ctx context.Context, by cases.Caller, r *casefile.Record, a cases.Application) (err error) {
	if r.Extends == nil {
		_, err = s.store.UnusedNumber(r.Number)
	} else if c, missing := s.store.Owned(by, r.Extends.ID); missing != nil {
		err = missing
	} else {
		err = s.checkUnchanged(ctx, c, r)
	}
	if err != nil {
		return err
	}
	law, err := s.member.Law(ctx)
	if err != nil {
		return err
	}
	if err := s.apply(ctx, r, law, a); err != nil {
		return err
	}
	if err := checkDuties(r, by, ""); err != nil {
		return err
	}
	return s.checkScans(r, a.Sheets)
}

// KeepWitness stores the signed statement of a draft's witness for as long as the case.
func (s *Service) KeepWitness(ctx context.Context, by cases.Caller, id string, statement []byte) error {
	_, err := s.change(ctx, by, id, func(r *casefile.Record) (cases.Case, error) {
		sealed, err := s.member.Keys.SealLocal("witness", r.ID[:], statement)
		if err == nil && r.State == cases.Draft {
			err = s.store.KeepWitness(r.ID, sealed)
		}
		return cases.Case{}, err
	})
	return err
}

// CheckName returns the error that ConfirmName would give, so that nobody is asked to sign in vain.
func (s *Service) CheckName(ctx context.Context, by cases.Caller, id string, c cases.NameConfirmation) error {
	r, err := s.store.Get(by, id)
	if err == nil {
		_, err = s.checkConfirmations(ctx, r, []cases.NameConfirmation{c})
	}
	return err
}

// ConfirmName confirms a name, and keeps the two officers' signed statements with the case.
func (s *Service) ConfirmName(ctx context.Context, by cases.Caller, id string, c cases.NameConfirmation,
	statements [2][]byte) error {
	_, err := s.change(ctx, by, id, func(r *casefile.Record) (cases.Case, error) {
		if confirmable(r, c.Party) {
			r.NameCheck(c.Party).Statements = statements[:]
		}
		return s.update(ctx, by, r, cases.Update{Names: []cases.NameConfirmation{c}})
	})
	return err
}

// Replan is Plan for a case that replaces old. The draft keeps the form values and the papers of that case.
func (s *Service) Replan(ctx context.Context, by cases.Caller, p cases.Plan, old *casefile.Record) (cases.Case, error) {
	r, err := s.newDraft(ctx, by, p)
	if err != nil {
		return cases.Case{}, err
	}
	keepEntries(r, old)
	return s.finishPlan(ctx, by, r, p)
}

// keepEntries copies what people have handed in or stated. It leaves out what came from a register under a number
// that has now changed, and any value that amends a response, since the new case does not have that response.
func keepEntries(r *casefile.Record, old *casefile.Record) {
	for _, was := range old.Needs {
		n := r.Need(was.Ref())
		if n == nil || was.Status != cases.Supplied {
			continue
		}
		sameNumber := r.Person(n.Party).Subject.Same(old.Person(n.Party).Subject)
		if origin := r.Spec(n.ID).Origin; sameNumber || origin == matter.Upload || origin == matter.Declared {
			n.Set(cases.Supplied, "")
			n.Reason = was.Reason
			n.Values = was.Values
		}
	}
	for _, v := range old.Form {
		source := old.Need(cases.Ref{Party: v.Party, Need: old.Field(v.Party, v.Field).Need})
		amends := source != nil && source.Exchange != "" && source.Status != cases.Denied
		if r.Field(v.Party, v.Field) != nil && !amends {
			r.Form = append(r.Form, v)
		}
	}
}

// dropCounterDuties has people bring what a counter may not request.
func dropCounterDuties(r *casefile.Record, by cases.Caller) {
	for i := range r.Needs {
		if n := &r.Needs[i]; casefile.IsCounter(by.System) && !by.Duties && r.OnDuty(n) {
			n.Set(cases.MustBring, casefile.DutySwitchedOff)
		}
	}
}

// checkCounterDuties refuses a counter's call that starts a request on a statutory duty, unless the department permits
// that and the case has a witness.
func (s *Service) checkCounterDuties(r *casefile.Record, by cases.Caller, started func(*casefile.Need) bool) error {
	startsDuty := func(n *casefile.Need) bool { return r.OnDuty(n) && started(n) }
	if !casefile.IsCounter(by.System) || casefile.Find(r.Needs, startsDuty) == nil {
		return nil
	}
	_, witnessed, err := s.store.Witness(r.ID)
	witnessed = witnessed || slices.ContainsFunc(r.Extensions,
		func(e casefile.Extension) bool { return e.Witness != nil })
	if err == nil && (!witnessed || !by.Duties) {
		return dutyRefused()
	}
	return err
}

func dutyRefused() error {
	return casefile.Invalid("/duties", "take paper, or plan a new case",
		"statutory duties are switched off at the counter, or this case has no witness")
}
