package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// A PartyCase is the progress of a case for one of its parties, with its titles in both languages.
type PartyCase struct {
	cases.Progress
	ID          string               `json:"id"`
	Created     time.Time            `json:"created"`
	Ready       bool                 `json:"ready"`
	MatterTitle lang.Text            `json:"matterTitle"`
	NeedTitles  map[string]lang.Text `json:"needTitles"`
	StepTitles  map[string]lang.Text `json:"stepTitles"`
	Name        cases.NameState      `json:"nameCheck,omitempty"`
}

// OfPerson returns a person's newest submitted cases that this department leads, at most limit. The caller has verified
// the person and audits the read.
func (s *Service) OfPerson(ctx context.Context, who exchange.Subject, limit int) (list []PartyCase, err error) {
	ids, err := s.store.ByPerson(who)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Backward(ids[max(0, len(ids)-limit):]) {
		if c, err := s.partyCase(ctx, who, id); err == nil {
			list = append(list, c)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
	}
	return list, nil
}

func (s *Service) partyCase(ctx context.Context, who exchange.Subject, id ledger.ID) (PartyCase, error) {
	r, err := s.store.Load(id)
	if err != nil {
		return PartyCase{}, err
	}
	p := r.PersonOf(who)
	if p == nil {
		return PartyCase{}, casefile.NoCase()
	}
	c := PartyCase{ID: id.String(), Created: time.Unix(r.Created, 0).UTC(), Ready: r.Ready,
		MatterTitle: lang.Text(r.Matter.Title), NeedTitles: map[string]lang.Text{}, StepTitles: map[string]lang.Text{}}
	c.Progress, err = s.progress(ctx, r, p, lang.ZH)
	c.Name = nameFor(r, p)
	c.Bring = slices.DeleteFunc(c.Bring, func(b cases.Bring) bool {
		return r.Need(b.Ref).Cause == casefile.Cause(exchange.DenyUnsigned) // the clerk has to act
	})
	for _, b := range c.Bring {
		c.NeedTitles[b.Need] = lang.Text(r.Spec(b.Need).Title)
	}
	for _, st := range c.Steps {
		c.StepTitles[st.ID] = lang.Text(r.StepSpec(st.ID).Title)
	}
	return c, err
}

// pendingWithdrawals is all that a possible stranger sees of the steps. An officer's reason may name the applicant.
func pendingWithdrawals(steps []cases.Step) []cases.Step {
	list := []cases.Step{}
	for _, st := range steps {
		if st.WithdrawalPending {
			list = append(list, cases.Step{ID: st.ID, Department: st.Department, State: st.State, Changed: st.Changed,
				WithdrawalPending: true})
		}
	}
	return list
}

// NameIn returns the state of the name that was given with a person's number in a case. It is empty if this department
// has no such case.
func (s *Service) NameIn(m exchange.Matter, number exchange.Case, who exchange.Subject) (cases.NameState, error) {
	list, err := s.store.Cited(number)
	for _, r := range list {
		if p := r.PersonOf(who); p != nil && r.Matter.Matter == m {
			return nameFor(r, p), nil
		}
	}
	return "", err
}

// nameFor returns the state of a name for the owner of its number. It is empty if an earlier release did not check it.
func nameFor(r *casefile.Record, p *casefile.Person) cases.NameState {
	if state := r.NameOf(p.Party).State; state.Cleared() || hiddenFrom(r, p.Party) {
		return state
	}
	return ""
}
