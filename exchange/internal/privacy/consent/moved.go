package consent

import (
	"context"
	"fmt"

	"xinqiao/exchange"
)

// checkNotMoved refuses a legal basis that names an item's old holder, or a matter that this department has given up.
func (m *Manager) checkNotMoved(ctx context.Context, op string, c exchange.Covered) error {
	moved, err := m.party.Successions(ctx)
	if err != nil {
		return err
	}
	if lead := moved.Lead(m.party.Self, c.Matter); lead != m.party.Self {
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
