package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// vouch takes the ticket of somebody on the roster who asks or, supervising, approves.
// Who may do both asks in the other role. Somebody without a ticket is named all the
// same: the holder denies, and that is recorded.
func (b *Broker) vouch(o exchange.Operator, supervising bool) operatorProof {
	p := operatorProof{Operator: o}
	for _, t := range b.cfg.Roster() {
		if t.Operator == o && (p.Role == "" || (t.Role == policy.Supervisor) == supervising) {
			p.Role, p.Salt, p.Key, p.Unit = t.Role, t.Salt, t.Key, t.Unit
		}
	}
	return p
}

// Why nobody at all is serving.
var (
	errNoRoster  = errors.New("no roster of this department is in force")
	errNoTickets = errors.New("this node cannot read the names on its roster")
)

// serving is vouch for an act that no holder judges. It refuses, at pointer, whom a holder would: it
// goes by the ledger, since the node's own files know of no suspension and may be older.
func (b *Broker) serving(ctx context.Context, op, pointer string, o exchange.Operator, supervising bool) (authority.Ticket, error) {
	p := b.vouch(o, supervising)
	t := p.Ticket()
	var serves, rostered bool
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		serves, rostered = b.reader.Serves(v, b.cfg.Self, t)
		return b.founded(op, v)
	}); err != nil {
		return t, appendError(op, err)
	}
	if serves {
		return t, nil
	}
	e := &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
		Msg: "not on this department's roster in force, or suspended", Hint: "name who does this as the signed roster has them, or have a colleague do it"}
	switch {
	case !rostered:
		e.Err, e.Hint = errNoRoster, "two administrators have to sign a roster: xinqiao roster sign"
	case len(b.cfg.Roster()) == 0:
		e.Err, e.Hint = errNoTickets, "tell the node's operator: xinqiao doctor says what is missing"
	}
	return t, e
}

// onRoster refuses the officer of a request who is not serving.
func (b *Broker) onRoster(ctx context.Context, op string, officer exchange.Operator) error {
	_, err := b.serving(ctx, op, "/officer", officer, false)
	return err
}

// witnessed refuses officers who are not two people who are serving. The holder takes this department's
// word for them, so an officer who invents a colleague would forge a consent alone.
func (b *Broker) witnessed(ctx context.Context, op string, officers []exchange.Operator) error {
	var seen []authority.Ticket
	for i, o := range officers {
		pointer := fmt.Sprintf("/officers/%d", i)
		t, err := b.serving(ctx, op, pointer, o, false)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(seen, t.SamePerson) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
				Msg: "the same person as another officer", Hint: "name the two who were there"}
		}
		seen = append(seen, t)
	}
	return nil
}
