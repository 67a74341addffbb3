package consent

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// checkNotMoved refuses a legal basis that names an item's old holder, or a matter that this department has given up.
func (m *Manager) checkNotMoved(ctx context.Context, op string, c exchange.Covered) error {
	moved, err := m.member.Successions(ctx)
	if err != nil {
		return err
	}
	if lead := moved.Lead(m.member.Self, c.Matter); lead != m.member.Self {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: "/matter",
			Msg: "this matter has moved to " + string(lead), Hint: "that department handles new applications"}
	}
	for _, view := range c.Views {
		if holder := moved.Holder(c.Provider, view.Item); holder != c.Provider {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: "/provider",
				Msg: fmt.Sprintf("%s has moved to %s", view.Item, holder), Hint: "name that department as the provider"}
		}
	}
	return nil
}

// opensNewWork reports whether a form needs checkNotMoved. A case has checked its lead when it was submitted, and an
// old lead may keep a step in it. An emergency is not held up by a matter's code.
func opensNewWork(form any) bool {
	switch form.(type) {
	case exchange.ConsentForm, exchange.DutyForm, exchange.DeceasedForm, exchange.CourtOrderForm:
		return true
	}
	return false
}

// MovedMatter is the holder's side of checkNotMoved. It returns the department that a permitted request's matter has
// moved to, or "" if the requester may still use the matter: in a case that it had opened before the move, in a step
// that the new lead has given it, or in an emergency.
func (m *Manager) MovedMatter(ctx context.Context, r decision.Reading) (exchange.Dept, error) {
	const op = "consent.MovedMatter"
	f := r.Facts
	if f.Own.Present || f.Authority.Basis == exchange.BasisEmergency {
		return "", nil
	}
	succession, err := m.member.Fact(ctx, ledger.FactSuccession, string(f.Requester))
	if err != nil || !givesUp(succession, f.Matter) {
		return "", local.LedgerError(op, err)
	}
	opened := r.Basis.At(ledger.SlotCase).Version
	versions, err := m.member.Ledger.Versions(succession, opened)
	if err != nil {
		return "", local.LedgerError(op, err)
	}
	if then := versions[len(versions)-1]; !givesUp(then, f.Matter) {
		return "", nil
	}
	if m.HasStep != nil {
		if has, err := m.HasStep(ctx, f.Matter, f.Requester); has || err != nil {
			return "", local.LedgerError(op, err)
		}
	}
	moved, err := m.member.Successions(ctx)
	return moved.Lead(f.Requester, f.Matter), err
}

// givesUp reports whether a department's succession, which may be nil, has moved a matter away.
func givesUp(succession *ledger.Fact, matter exchange.Matter) bool {
	if succession == nil {
		return false
	}
	s, _ := ledger.DecodeSuccession(exchange.Dept(succession.Key), succession.Content) // the ledger has checked it
	return s.Matters[matter] != ""
}
