package counter

import (
	"context"
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/policy/matter"
)

// Sheets, legal bases and requests all name a party, so a case with a mistyped name or number cannot be changed. It is
// replaced by a new one, which its parties sign again.

// Entered returns the plan of one of the counter's drafts or open cases, as the clerk has entered it.
func (d Desk) Entered(ctx context.Context, id string) (cases.Plan, error) {
	r, err := d.correctable(id)
	if err != nil {
		return cases.Plan{}, err
	}
	law, err := d.member.Law(ctx)
	if err != nil {
		return cases.Plan{}, err
	}
	p := cases.Plan{Matter: r.Matter.Matter, Lang: string(r.Lang)}
	if r.State == cases.Draft { // a number can be submitted only once
		p.Case = r.Number
	}
	if end := time.Unix(r.NotAfter, 0); len(r.Extensions) == 0 && end.Before(r.ConsentsExpiry(law, time.Time{})) {
		p.NotAfter = end
	}
	for _, party := range r.People {
		p.Parties = append(p.Parties, cases.Person{Role: party.Role, Name: party.Name, Subject: party.Subject})
	}
	for _, n := range r.Needs {
		if r.Spec(n.ID).Origin == matter.Deposit && n.Holder != "" {
			p.Deposits = append(p.Deposits, cases.Deposited{Ref: n.Ref(), Holder: n.Holder})
		}
	}
	for _, st := range r.Steps {
		if st.State == cases.Skipped {
			p.Without = append(p.Without, st.ID)
		}
	}
	if r.State == cases.Open {
		err = d.recordView(ctx, r, nil)
	}
	return p, err
}

func (d Desk) correctable(id string) (*casefile.Record, error) {
	r, err := d.store.Get(d.Caller, id)
	if err == nil && (r.System != d.Caller.System || r.State == cases.Closed || r.Extends != nil) {
		err = casefile.NoCase()
	}
	return r, err
}

// Correct plans a case in the place of another, which it then closes without a decision. The new draft keeps the
// form values and the papers of the old case.
func (d Desk) Correct(ctx context.Context, id string, p cases.Plan) (cases.Case, error) {
	old, err := d.correctable(id)
	if err != nil {
		return cases.Case{}, err
	}
	draft, err := d.cfg.Service.Replan(ctx, d.Caller, p, old)
	if err != nil {
		return cases.Case{}, err
	}
	_, err = d.Close(ctx, d.Caller, id, cases.Closing{Operator: d.Clerk.Operator})
	if err != nil && d.isClosed(old) {
		err = nil // the node completes the closing by itself
	}
	return draft, err
}

func (d Desk) isClosed(r *casefile.Record) bool {
	stored, err := d.store.Load(r.ID)
	return err == nil && stored.State == cases.Closed
}
