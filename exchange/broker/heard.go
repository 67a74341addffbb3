package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// heard records who has taken a person's word about what they gave this department or let another
// have, before that word counts. Nothing here may keep a person from withdrawing: no day has too many, and
// a department that nobody's roster names takes the officer's name as its system says it.
func (b *Broker) heard(ctx context.Context, system string, from exchange.Heard, done string, info exchange.AuthorityInfo) error {
	const op = "broker.heard"
	theirs := info.Basis != string(policy.StatutoryDuty) && info.Basis != string(policy.LegalClaim) && info.Basis != string(policy.Emergency)
	if from.By == "" {
		if from.LoggedIn || !theirs {
			return nil
		}
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: "/officer",
			Msg:  "officer is missing: say who at the window has heard this from the person",
			Hint: "an identifier from this department's roster; a system in which people log in themselves needs none, and the scope portal"}
	}
	yes := done == exchange.Confirmed // opens data, and can wait until a roster that has ended is signed again
	switch err := b.party.RequireOfficer(ctx, op, from.By); {
	case errors.Is(err, party.ErrNoRoster) && (!yes || len(b.party.Roster()) == 0):
	case errors.Is(err, party.ErrNoTickets) && !yes:
	case err != nil:
		return err
	}
	// Without the person's mark: beside the consent, it would say whom an access was about after its erasure.
	return b.view(ctx, exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.BySystem, By: system,
		For: map[string]string{"authority": info.ID, "done": done, exchange.LookedBy: string(from.By)}}, "", always)
}

// witnessed refuses officers who are not two people who are serving. The holder takes this department's
// word for them, so an officer who invents a colleague would forge a consent alone.
func (b *Broker) witnessed(ctx context.Context, op string, officers []exchange.Operator) error {
	var seen []authority.Ticket
	for i, o := range officers {
		pointer := fmt.Sprintf("/officers/%d", i)
		t, err := b.party.ActiveTicket(ctx, op, pointer, o, false)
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
