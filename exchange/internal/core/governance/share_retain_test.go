package governance

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
)

func wantedBy(requester exchange.Dept) *CharterGrant {
	return &CharterGrant{Provider: "holder", Requester: requester, Item: "civil/record", Scenario: "s", Basis: "b",
		Views: []string{"name:value"}, Purposes: []exchange.Purpose{"housing"}, From: time.Now(),
		To: time.Now().Add(time.Hour)}
}

// addRequests adds share requests, and has the requester end each if ended is set.
func addRequests(t *testing.T, s *ShareSnapshot, requester exchange.Dept, n int, ended bool) {
	t.Helper()
	for range n {
		g, err := wantedBy(requester).grant()
		steps := []authority.Step{{Suite: gm.Suite, Request: g.ID, Kind: authority.StepRequest, Wanted: &g,
			Document: "1"}}
		if ended {
			steps = append(steps, authority.Step{Suite: gm.Suite, Request: g.ID, Kind: authority.StepEnd, Text: "t",
				Document: "2"})
		}
		for _, step := range steps {
			changes, stepErr := withStep(nil, step, authority.Share{Wanted: g})
			if err := errors.Join(err, stepErr); err != nil {
				t.Fatal(err)
			}
			s.commit(requester, changes...)
		}
	}
}

func retain(t *testing.T, s ShareSnapshot) ShareSnapshot {
	t.Helper()
	keep, err := s.Retained(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	all := s.Steps
	s.Steps = nil
	for i, step := range all {
		if keep[i] {
			s.Steps = append(s.Steps, step)
		}
	}
	return s
}

func TestAFloodOfRequestsDisplacesNobodyElses(t *testing.T) {
	t.Parallel()
	s := &ShareSnapshot{}
	addRequests(t, s, "quiet", 1, true)
	addRequests(t, s, "quiet", 1, false)
	addRequests(t, s, "busy", 257, true)
	addRequests(t, s, "busy", 2047, false)
	ask := func(by exchange.Dept) error {
		_, _, err := s.Act(ShareAct{Kind: "request", Wanted: wantedBy(by), Document: "1"}, by, time.Now())
		return err
	}
	if err := ask("busy"); err != nil {
		t.Errorf("the last pending request: %v", err)
	}
	addRequests(t, s, "busy", 1, false)
	if busy, quiet := ask("busy"), ask("quiet"); !errors.Is(busy, authority.ErrStep) || quiet != nil {
		t.Errorf("one more: %v; another department's: %v", busy, quiet)
	}
	want := slices.Concat(s.Steps[:3], s.Steps[5:]) // without the first that busy has ended
	addRequests(t, s, "busy", 1, false)
	s.Steps = append(s.Steps, SnapshotStep{Content: s.Steps[1].Content, By: "stranger"})
	if diff := cmp.Diff(want, retain(t, *s).Steps); diff != "" {
		t.Error(diff)
	}
}

func TestRepeatedSuspensionsAreShortened(t *testing.T) {
	t.Parallel()
	s, id := foundedGrant(t)
	for range 20 {
		for _, act := range []ShareAct{{Kind: "suspend", Text: "t", Article: "a"}, {Kind: "resume", Text: "t"},
			{Kind: "provide"}} {
			act.Request = id
			_, changes, err := s.Act(act, "holder", time.Now())
			if err != nil {
				t.Fatal(err)
			}
			s.commit("holder", changes...)
		}
	}
	short := retain(t, *s)
	list, err := short.Shares(time.Now())
	if err != nil || len(list) != 1 || list[0].State != authority.ShareProvided ||
		!cmp.Equal(short.Steps, s.Steps[30:]) {
		t.Errorf("%d steps are kept: %+v, %v", len(short.Steps), list, err)
	}
}
