package casework

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/casework/joint"
	"xinqiao/policy/matter"
)

// Update adds materials and form values to an open case, confirms names, requests needs again, and lets a colleague
// take over from officers who have left.
func (s *Service) Update(ctx context.Context, by cases.Caller, id string, u cases.Update) (cases.Case, error) {
	return s.change(ctx, by, id, func(r *casefile.Record) (cases.Case, error) { return s.update(ctx, by, r, u) })
}

func (s *Service) update(ctx context.Context, by cases.Caller, r *casefile.Record, u cases.Update) (cases.Case, error) {
	if err := requireOpen(r); err != nil {
		return cases.Case{}, err
	}
	confirmed, err := s.checkConfirmations(ctx, r, u.Names)
	if err != nil {
		return cases.Case{}, err
	}
	if err := s.stopUnsendable(ctx, r); err != nil {
		return cases.Case{}, err
	}
	if len(u.Retry) > 0 { // a revocation may not have reached the stored case yet
		if err := s.reread(ctx, r, &casefile.Responses{}); err != nil {
			return cases.Case{}, err
		}
	}
	failed, err := s.batch(r, cases.ForRetry, "") // as the officers saw it, before any paper is taken
	if err != nil {
		return cases.Case{}, err
	}
	if err := supplyMaterials(r, u.Materials); err != nil {
		return cases.Case{}, err
	}
	if err := r.Enter(u.Form); err != nil {
		return cases.Case{}, err
	}
	if err := retryNeeds(r, u.Retry); err != nil {
		return cases.Case{}, err
	}
	if err := s.signRetry(ctx, r, failed, u); err != nil {
		return cases.Case{}, err
	}
	retried := func(n *casefile.Need) bool { return slices.Contains(u.Retry, n.Ref()) }
	if err := s.checkCounterDuties(r, by, retried); err != nil {
		return cases.Case{}, err
	}
	if err := s.recordConfirmations(ctx, r, u.Names, confirmed); err != nil {
		return cases.Case{}, err
	}
	joint.ForwardForm(r, u.Form)
	return s.saveAndAdvance(ctx, r, by)
}

// saveAndAdvance makes a caller's change durable before it acts on it.
func (s *Service) saveAndAdvance(ctx context.Context, r *casefile.Record, by cases.Caller) (cases.Case, error) {
	r.Pause = 0
	if err := s.store.Save(r, s.member.Clock().Add(firstPause)); err != nil {
		return cases.Case{}, err
	}
	return s.advanceAndReport(ctx, r, by)
}

func requireOpen(r *casefile.Record) error {
	switch r.State {
	case cases.Draft:
		return casefile.Conflict("submit it with POST /api/v1/cases", "the case is still a draft")
	case cases.Closed:
		return casefile.Conflict("plan a new case, with a new number", "the case is closed")
	}
	return nil
}

func unknownNeed(r *casefile.Record, pointer string) error {
	var known []string
	for _, n := range r.Needs {
		if r.Obtainer(n.ID) == r.Self {
			known = append(known, n.Party+"/"+n.ID)
		}
	}
	return casefile.Invalid(pointer, "this department's needs are: "+strings.Join(known, ", "),
		"the case has no such need for this party")
}

// ownNeed returns a need that this department obtains.
func ownNeed(r *casefile.Record, pointer string, ref cases.Ref) (*casefile.Need, error) {
	n := r.Need(ref)
	if n == nil || r.Obtainer(n.ID) != r.Self {
		return nil, unknownNeed(r, pointer)
	}
	return n, nil
}

// supplyMaterials records materials that did not come through the exchange. Paper is always accepted, and the case
// records why.
func supplyMaterials(r *casefile.Record, list []cases.Material) error {
	for i, m := range list {
		at := fmt.Sprintf("/materials/%d", i)
		n, err := ownNeed(r, at, m.Ref)
		if err != nil {
			return err
		}
		origin := r.Spec(n.ID).Origin
		switch shareable := origin == matter.Exchange || origin == matter.Deposit; {
		case m.Reason != "" && !exchange.Purpose(m.Reason).Valid():
			return casefile.Invalid(at+"/reason", `use a code such as "own-choice"`,
				"reason is not a code of a-z, 0-9, _ and - that begins with a letter")
		case m.Reason != "":
			n.Reason = m.Reason
		case !shareable || n.Status == cases.Supplied:
		case r.HeldBack(n): // its cause would tell the response
			n.Reason = string(casefile.AwaitsName)
		case n.InUse() || n.Cause == casefile.NotSubmitted:
			return casefile.Invalid(at+"/reason", `say why paper was taken, for example "own-choice"`,
				"this material can be shared, and must not be demanded from the person")
		default:
			n.Reason = string(n.Cause)
		}
		n.Values = map[exchange.Field]string{}
		for j, f := range m.Fields {
			if !f.Field.Valid() {
				return casefile.Invalid(fmt.Sprintf("%s/fields/%d/field", at, j), "see from in the matter's form",
					"this is not a field name")
			}
			if n.Values[f.Field], err = casefile.OneLine(fmt.Sprintf("%s/fields/%d/value",
				at, j), f.Value, casefile.MaxValue); err != nil {
				return err
			}
		}
		n.Exchange = ""
		n.Set(cases.Supplied, "")
	}
	return nil
}

// retryNeeds starts a new attempt at needs whose last one has failed. A need that is waiting or met is left alone, so
// that repeating the call causes no second access.
func retryNeeds(r *casefile.Record, list []cases.Ref) error {
	for i, ref := range list {
		at := fmt.Sprintf("/retry/%d", i)
		n, err := ownNeed(r, at, ref)
		if err != nil {
			return err
		}
		if n.Requested() || n.InUse() {
			continue
		}
		if !r.Retriable(n) {
			return casefile.Invalid(at, "take paper, or plan a new case",
				"this need has no legal basis, or is no longer wanted")
		}
		n.Attempt++
		n.Set(cases.Waiting, casefile.HolderUnavailable)
	}
	return nil
}
