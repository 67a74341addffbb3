package broker

import (
	"context"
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

// serving is vouch for an act that no holder judges: it refuses, at pointer, somebody who is not on
// the roster or whom the ledger has struck off it.
func (b *Broker) serving(ctx context.Context, op, pointer string, o exchange.Operator, supervising bool) (authority.Ticket, error) {
	p := b.vouch(o, supervising)
	t := p.Ticket()
	if t.Role == "" {
		return t, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
			Msg: "not on this department's roster", Hint: "name who does this, as operators in node.yaml has them"}
	}
	digest, struck := t.Digest(b.cfg.Engine), false
	if err := b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		f := v.Fact(ledger.FactRoster, string(b.cfg.Self))
		struck = f != nil && slices.ContainsFunc(f.Struck, func(s ledger.Struck) bool { return s.Digest == digest })
		return nil
	}); err != nil {
		return t, appendError(op, err)
	}
	if struck {
		return t, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer,
			Msg: "suspended from this department's roster", Hint: "have a colleague do this"}
	}
	return t, nil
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
