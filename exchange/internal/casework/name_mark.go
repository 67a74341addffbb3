package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/lifecycle"
)

// A backup may have a name as cleared that a holder has rejected since. Each rejection is therefore marked, so that a
// restore does not show a stranger's data again. Another department's rejection comes back with its messages.
const (
	nameTopic = "name" // the value is the position of the need, followed by stateBits that index markedNames
	stateBits = 8
)

// markedNames is stored by position, so it may only grow at its end.
func markedNames() []cases.NameState {
	return []cases.NameState{cases.NameDiffers, cases.NameIncomparable, cases.NameRefused}
}

// markRejections puts the new rejections of a case on the ledger. The caller holds the lock, and saves the case.
func (s *Service) markRejections(ctx context.Context, r *record) error {
	for i := range r.Names {
		c := &r.Names[i]
		at := slices.IndexFunc(r.Needs, func(n need) bool { return n.Party == c.Party && n.ID == c.DecidedBy })
		if !c.Result.failed() || c.Marked == c.Result.State || at < 0 {
			continue
		}
		value := at<<stateBits | slices.Index(markedNames(), c.Result.State)
		if err := s.party.Mark(ctx, lifecycle.Mark{Topic: nameTopic, ID: r.ID, Value: int64(value)}); err != nil {
			return err
		}
		c.Marked = c.Result.State
	}
	return nil
}

// rejectAgain stops a case whose rejection a restore has undone. Officers repeat a later confirmation.
func (s *Service) rejectAgain(mark lifecycle.Mark) error {
	at := int(mark.Value >> stateBits)
	state := int(mark.Value & (1<<stateBits - 1))
	return s.joint.changeOpen(mark.ID, func(r *record) error {
		if at < 0 || at >= len(r.Needs) || state >= len(markedNames()) {
			return nil
		}
		n := &r.Needs[at]
		c := r.nameCheck(n.Party)
		if c.Result.State == cases.NameConfirmed { // the officers have overruled it
			return nil
		}
		c.Result = nameResult{State: markedNames()[state], Holder: n.Holder}
		c.DecidedBy = n.ID
		c.Marked = c.Result.State
		r.Ready = false
		r.emit(exchange.EventCaseChanged)
		return nil
	})
}
