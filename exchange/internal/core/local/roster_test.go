package local

import (
	"testing"

	"xinqiao/exchange/internal/core/decision"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// TestTwoRoles: who may ask and approve does each with the ticket for it, in whatever
// order the roster has them.
func TestTwoRoles(t *testing.T) {
	t.Parallel()
	asks, approves := authority.Ticket{Operator: "a", Role: "case_handler", Salt: [32]byte{1}}, authority.Ticket{Operator: "a", Role: policy.Supervisor, Salt: [32]byte{2}}
	for _, roster := range [][]authority.Ticket{{asks, approves}, {approves, asks}} {
		p := &Member{Config: Config{Roster: func() []authority.Ticket { return roster }}}
		if one, two, none := p.OperatorProof("a", false), p.OperatorProof("a", true), p.OperatorProof("b", true); one.Ticket() != asks || two.Ticket() != approves || none != (decision.OperatorProof{Operator: "b"}) {
			t.Errorf("%v, %v, %v", one, two, none)
		}
	}
}

func TestProofFollowsTheRoster(t *testing.T) {
	t.Parallel()
	var roster []authority.Ticket
	p := &Member{Config: Config{Roster: func() []authority.Ticket { return roster }}}
	a := authority.Ticket{Operator: "a", Role: "case_handler", Salt: [32]byte{1}}
	b := authority.Ticket{Operator: "b", Role: "case_handler", Salt: [32]byte{2}}
	absent := authority.Ticket{Operator: "a"}
	for i, tc := range []struct {
		roster []authority.Ticket
		want   authority.Ticket
	}{
		{[]authority.Ticket{a, b}, a},
		{[]authority.Ticket{b, a}, a},
		{[]authority.Ticket{b}, absent},
		{[]authority.Ticket{a}, a},
		{nil, absent},
	} {
		roster = tc.roster
		if proof := p.OperatorProof("a", false); proof.Ticket() != tc.want {
			t.Errorf("roster %d: got %v, want %v", i, proof, tc.want)
		}
	}
}
