package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/lifecycle"
)

// A backup may have a name as cleared that a holder has rejected since. Each rejection is therefore marked, so that a
// restore does not show a stranger's data again.
const nameTopic = "name"

// markedNames is stored by position, so it may only grow at its end.
func markedNames() []cases.NameState {
	return []cases.NameState{cases.NameDiffers, cases.NameIncomparable, cases.NameRefused}
}

// A rejection is the value of a mark. Its fields are positions.
type rejection struct {
	party uint16 // in Record.People
	need  int16  // in Record.Needs, or -1 if another department has asked the holder
	state uint8  // in markedNames
}

func (x rejection) encode() int64 {
	return int64(x.party)<<24 | int64(uint16(x.need))<<8 | int64(x.state)
}

func decodeRejection(value int64) rejection {
	return rejection{party: uint16(value >> 24), need: int16(value >> 8), state: uint8(value)}
}

// followRejections acts once on each name that has failed. The caller holds the lock, and saves the case.
func (s *Service) followRejections(ctx context.Context, r *casefile.Record) error {
	for i, p := range r.People {
		c, name := r.NameCheck(p.Party), r.NameOf(p.Party)
		if !name.Failed() {
			c.Marked = ""
		} else if c.Marked != name.State {
			if err := s.followRejection(ctx, r, i); err != nil {
				return err
			}
			c.Marked = name.State
		}
	}
	return nil
}

// followRejection marks a party's rejection, and ends the watches on somebody who has another name.
func (s *Service) followRejection(ctx context.Context, r *casefile.Record, at int) error {
	p := r.People[at]
	state := r.NameOf(p.Party).State
	decisive := func(n casefile.Need) bool {
		return n.Party == p.Party && n.ID == r.NameCheck(p.Party).DecidedBy && !r.HeldByLead(p.Party)
	}
	x := rejection{party: uint16(at), need: int16(slices.IndexFunc(r.Needs, decisive)),
		state: uint8(slices.Index(markedNames(), state))}
	if err := s.member.Mark(ctx, lifecycle.Mark{Topic: nameTopic, ID: r.ID, Value: x.encode()}); err != nil {
		return err
	}
	if state != cases.NameDiffers {
		return nil
	}
	return s.cfg.CancelWatches(ctx, r.Number, p.Subject)
}

// replayRejection stops a case whose rejection a restore has undone. A later confirmation has to be repeated.
func (s *Service) replayRejection(mark lifecycle.Mark) error {
	x := decodeRejection(mark.Value)
	return s.store.ChangeOpen(mark.ID, func(r *casefile.Record) error {
		if int(x.party) >= len(r.People) || int(x.need) >= len(r.Needs) || int(x.state) >= len(markedNames()) {
			return nil
		}
		c := r.NameCheck(r.People[x.party].Party)
		result := casefile.NameResult{State: markedNames()[x.state]}
		switch {
		case c.Result.State == cases.NameConfirmed: // the officers have overruled it
			return nil
		case x.need >= 0:
			result.Holder = r.Needs[x.need].Holder
			c.Result = result
			c.DecidedBy = r.Needs[x.need].ID
		case r.Leads():
			c.Result = result
			c.DecidedBy = ""
		default:
			c.Lead = result
		}
		c.Marked = result.State
		r.Ready = false
		r.Emit(exchange.EventCaseChanged)
		return nil
	})
}
