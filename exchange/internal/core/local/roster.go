package local

import (
	"context"
	"errors"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// OperatorProof takes the ticket of somebody on the roster who asks or, supervising, approves.
// Who may do both asks in the other role. Somebody without a ticket is named all the
// same: the holder denies, and that is recorded.
func (p *Member) OperatorProof(o exchange.Operator, supervising bool) decision.OperatorProof {
	proof := decision.OperatorProof{Operator: o}
	roster := p.Roster()
	for _, i := range p.tickets.positions(roster, o) {
		if t := &roster[i]; proof.Role == "" || (t.Role == policy.Supervisor) == supervising {
			proof.Role, proof.Salt, proof.Key, proof.Unit = t.Role, t.Salt, t.Key, t.Unit
		}
	}
	return proof
}

// A ticketIndex finds an operator's tickets among the thousands of a large department. Its zero value is empty.
type ticketIndex struct {
	mu         sync.Mutex
	roster     []authority.Ticket // a new roster is a new slice
	byOperator map[exchange.Operator][]int
}

func (x *ticketIndex) positions(roster []authority.Ticket, o exchange.Operator) []int {
	if len(roster) == 0 {
		return nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(roster) != len(x.roster) || &roster[0] != &x.roster[0] {
		x.roster = roster
		x.byOperator = make(map[exchange.Operator][]int, len(roster))
		for i := range roster {
			x.byOperator[roster[i].Operator] = append(x.byOperator[roster[i].Operator], i)
		}
	}
	return x.byOperator[o]
}

// Why nobody at all is serving.
var (
	ErrNoRoster  = errors.New("this department has no valid roster")
	ErrNoTickets = errors.New("this node cannot read the names on its roster")
)

// ActiveTicket is OperatorProof for an act that no holder judges. It refuses, at pointer, whom a holder would: it
// goes by the ledger, since the node's own files know of no suspension and may be older.
func (p *Member) ActiveTicket(ctx context.Context, op, pointer string, o exchange.Operator, supervising bool) (authority.Ticket, error) {
	proof := p.OperatorProof(o, supervising)
	t := proof.Ticket()
	var serves, rostered bool
	if err := p.Ledger.Read(ctx, func(v *ledger.View) error {
		serves, rostered = p.Reader.Serves(v, p.Self, t)
		return p.RequireBootstrapped(op, v)
	}); err != nil {
		return t, LedgerError(op, err)
	}
	if serves {
		return t, nil
	}
	e := &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
		Msg:  "not on this department's current roster, or suspended",
		Hint: "use the operator's ID from the signed roster, or have a colleague do it"}
	switch {
	case !rostered:
		e.Err, e.Hint = ErrNoRoster, "two administrators have to sign a roster: xinqiao roster sign"
	case len(p.Roster()) == 0:
		e.Err, e.Hint = ErrNoTickets, "ask the node's operator to run xinqiao doctor"
	}
	return t, e
}

// RequireOfficer refuses the officer of a request who is not serving.
func (p *Member) RequireOfficer(ctx context.Context, op string, officer exchange.Operator) error {
	_, err := p.ActiveTicket(ctx, op, "/officer", officer, false)
	return err
}
