package governance

import (
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// foundedGrant returns a snapshot with one grant of the sharing authority, and the grant's ID.
func foundedGrant(t *testing.T) (*ShareSnapshot, string) {
	t.Helper()
	g, err := CharterGrant{Provider: "holder", Requester: "asker", Item: "civil/record", Scenario: "s", Basis: "b",
		Views: []string{"name:value", "born:value", "born:exists"}, Purposes: []exchange.Purpose{"housing"},
		From: time.Now(), To: time.Now().Add(time.Hour)}.grant()
	change, encodeErr := grantChange(g)
	if err := errors.Join(err, encodeErr); err != nil {
		t.Fatal(err)
	}
	s := &ShareSnapshot{}
	s.commit(exchange.Authority, change)
	return s, change.Key
}

func (s *ShareSnapshot) commit(by exchange.Dept, changes ...ledger.FactChange) {
	for _, c := range changes {
		switch {
		case c.Type == ledger.FactStep:
			s.Steps = append(s.Steps, SnapshotStep{Content: c.Content, By: by, At: time.Now()})
		case c.Action == ledger.Set:
			s.Grants = append(s.Grants, SnapshotGrant{c.Content, by, true})
		default:
			for i, have := range s.Grants {
				if g, _ := authority.DecodeGrant(have.Content); ledger.ID(g.ID).String() == c.Key {
					s.Grants[i] = SnapshotGrant{have.Content, by, false}
				}
			}
		}
	}
}

func narrowAct(id string, fields ...exchange.Field) ShareAct {
	return ShareAct{Kind: "end", Request: id, Text: "unused", Document: "7",
		Narrow: &Narrowing{map[exchange.Item][]exchange.Field{"civil/record": fields}}}
}

func TestInterruptedNarrowingSetsOneGrant(t *testing.T) {
	t.Parallel()
	s, id := foundedGrant(t)
	for _, committed := range []int{1, 2} {
		_, changes, err := s.Act(narrowAct(id, "born"), "holder", time.Now())
		if err != nil || len(changes) != 4-committed {
			t.Fatalf("%d changes, %v", len(changes), err)
		}
		s.commit("holder", changes[:committed]...)
	}
	list, err := s.Shares(time.Now())
	if err != nil || len(list) != 2 || list[0].State != authority.ShareEnded || list[0].Unasked ||
		list[1].State != authority.ShareProvided || !list[1].NotAfter.Equal(list[0].NotAfter) ||
		!slices.Equal(list[1].Items[0].Views, []exchange.View{{Field: "name", Mode: exchange.Value}}) {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestNarrowingIsRefused(t *testing.T) {
	t.Parallel()
	s, id := foundedGrant(t)
	refused := func(why string, by exchange.Dept, fields ...exchange.Field) {
		if _, _, err := s.Act(narrowAct(id, fields...), by, time.Now()); err == nil {
			t.Errorf("%s: no error", why)
		}
	}
	refused("by the requester", "asker", "born")
	refused("by nothing", "holder", "other")
	refused("by everything", "holder", "born", "name")
	_, changes, err := s.Act(ShareAct{Kind: "suspend", Request: id, Text: "t", Article: "a"},
		exchange.Authority, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	s.commit(exchange.Authority, changes...)
	refused("after the authority's suspension", "holder", "born")
}

func TestRequestWithAGrantsIDDoesNotHideIt(t *testing.T) {
	t.Parallel()
	s, id := foundedGrant(t)
	g, _ := authority.DecodeGrant(s.Grants[0].Content)
	g.Requester = "third"
	changes, err := withStep(nil, authority.Step{Suite: g.Suite, Request: g.ID, Kind: authority.StepRequest, Wanted: &g,
		Document: "7"}, authority.Share{Wanted: g})
	if err != nil {
		t.Fatal(err)
	}
	s.commit("third", changes...)
	if due, err := s.DueWithdrawals("holder"); err != nil || len(due) > 0 {
		t.Errorf("due withdrawals: %v, %v", due, err)
	}
	_, changes, err = s.Act(ShareAct{Kind: "suspend", Request: id, Text: "t", Article: "a"}, "holder", time.Now())
	if s.commit("holder", changes...); err != nil || s.Grants[0].Active {
		t.Errorf("the grant is not suspended: %v", err)
	}
}
