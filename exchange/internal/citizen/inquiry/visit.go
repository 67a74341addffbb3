package inquiry

import (
	"context"
	"slices"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/policy/authority"
)

// Visits implements citizen.Visits. A clerk, who is the first officer of a login, serves one person at a time. It is
// safe for concurrent use.
type Visits struct {
	// Ask has two officers sign an act, and then calls signed. It is set before the node serves.
	Ask func(officers [2]authority.Ticket, who exchange.Subject, act citizen.Act, signed func()) (waiting func() bool)

	record func(ctx context.Context, v exchange.Viewing, subject string) error

	mu      sync.Mutex
	byClerk map[exchange.Operator]*visit
}

type visit struct {
	challenge gm.Digest
	subject   exchange.Subject
	signed    *citizen.Act // and not yet sent
	asked     citizen.Act
	waiting   func() bool // whether the officers can still sign asked
}

// begin makes a verified login its clerk's current one, and ends its witness's.
func (v *Visits) begin(p proof) {
	if p.Method != citizen.AtCounter {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.byClerk, p.Officers[1].Operator)
	v.byClerk[p.Officers[0].Operator] = &visit{challenge: p.Challenge.Random, subject: p.Subject}
}

// End ends a clerk's current login, and the link to it if that is unused, unless they are still serving its person.
func (v *Visits) End(clerk exchange.Operator, serving ...exchange.Subject) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if current := v.byClerk[clerk]; current != nil && !slices.Contains(serving, current.subject) {
		delete(v.byClerk, clerk)
	}
}

// find returns a login's visit, or nil if that has ended.
func (v *Visits) find(who citizen.Login) (*visit, proof) {
	var p proof
	if canon.Unmarshal(who.Proof, &p) != nil || len(p.Officers) != 2 {
		return nil, p
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if current := v.byClerk[p.Officers[0].Operator]; current != nil && current.challenge == p.Challenge.Random {
		return current, p
	}
	return nil, p
}

// Active implements citizen.Visits.
func (v *Visits) Active(who citizen.Login) bool {
	current, _ := v.find(who)
	return current != nil
}

// swap replaces a visit's signed act, and returns the previous one.
func (v *Visits) swap(current *visit, act *citizen.Act) *citizen.Act {
	v.mu.Lock()
	defer v.mu.Unlock()
	previous := current.signed
	current.signed = act
	return previous
}

// ask requests the signatures of an act. Sending a form again too early must not discard the first of them.
func (v *Visits) ask(current *visit, officers [2]authority.Ticket, who exchange.Subject, act citizen.Act) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if current.waiting != nil && current.asked == act && current.waiting() {
		return
	}
	current.asked = act
	current.waiting = v.Ask(officers, who, act, func() { v.swap(current, &act) })
}

// Permit implements citizen.Visits. It records a permitted act under each officer.
func (v *Visits) Permit(ctx context.Context, who citizen.Login, act citizen.Act) error {
	current, p := v.find(who)
	if current == nil {
		return visitEnded()
	}
	officers := [2]authority.Ticket{p.Officers[0].Ticket(), p.Officers[1].Ticket()}
	if signed := v.swap(current, nil); signed == nil || *signed != act {
		v.ask(current, officers, who.Subject, act)
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Err: citizen.Fault("unwitnessed"),
			Msg: "at a counter, both officers must sign this in their signer pages; then send it again"}
	}
	for _, officer := range officers {
		view := exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.BySystem,
			By:  "portal:" + string(p.Challenge.Centre),
			For: map[string]string{exchange.LookedBy: string(officer.Operator), "citizen-act": act.Kind}}
		if err := v.record(ctx, view, who.Subject.Key()); err != nil {
			return err
		}
	}
	return nil
}

func visitEnded() error { return refused("the clerk has gone on to the next person", nil) }
