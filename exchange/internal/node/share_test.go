package node_test

import (
	"errors"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
	"xinqiao/policy"
	statutory "xinqiao/policy/authority"
)

// TestOutlivingGrant: a grant that was made while its request was being ended is told,
// and ending the request again withdraws it; but never another's.
func TestOutlivingGrant(t *testing.T) {
	t.Parallel()
	when := time.Date(2026, 9, 28, 10, 0, 0, 0, time.UTC)
	wanted := statutory.Grant{Suite: gm.Suite, ID: statutory.ID{1}, Provider: "minzheng", Requester: "zhujian", Class: "civil", Scenario: "s", Basis: "b",
		Items:     []policy.GrantItem{{Item: "civil/marriage-record", Views: []exchange.View{{Field: "registry", Mode: exchange.Value}}, Purposes: []exchange.Purpose{"housing-eligibility"}}},
		NotBefore: when.Unix(), NotAfter: when.AddDate(1, 0, 0).Unix()}
	var s governance.ShareSnapshot
	take := func(by exchange.Dept, step statutory.Step) {
		t.Helper()
		step.Suite, step.Request = gm.Suite, wanted.ID
		b, err := step.Encode()
		if err != nil {
			t.Fatal(err)
		}
		s.Steps = append(s.Steps, governance.SnapshotStep{Content: b, By: by, At: when})
	}
	grant := func(g statutory.Grant) {
		t.Helper()
		b, err := g.Encode()
		if err != nil {
			t.Fatal(err)
		}
		s.Grants = append(s.Grants, governance.SnapshotGrant{Content: b, By: g.Provider, Active: true})
	}
	hash, err := wanted.Hash(gm.Emmansun())
	if err != nil {
		t.Fatal(err)
	}
	take("zhujian", statutory.Step{Kind: statutory.StepRequest, Wanted: &wanted, Document: "1"})
	take("minzheng", statutory.Step{Kind: statutory.StepAgree, Of: hash, Document: "2"})
	take("zhujian", statutory.Step{Kind: statutory.StepEnd, Text: "t", Document: "3"})
	grant(wanted.Provided(statutory.ID{2}))
	others := wanted.Provided(statutory.ID{3}) // says that it answers the same request
	others.Provider, others.Requester = "renshe", "weijian"
	grant(others)

	list, err := s.Shares(when)
	if err != nil {
		t.Fatal(err)
	}
	if i := len(list) - 1; list[i].State != statutory.ShareEnded || !list[i].Outlived {
		t.Errorf("it is told as %+v", list[i])
	}
	_, changes, err := s.Act(governance.ShareAct{Kind: "end", Request: ledger.ID(wanted.ID).String(), Text: "t", Document: "4"}, exchange.Authority, when)
	if err != nil || len(changes) != 1 || changes[0].Action != ledger.Withdraw || changes[0].Key != (ledger.ID{2}).String() {
		t.Errorf("%+v, %v", changes, err)
	}
	s.Grants = nil
	if _, _, err := s.Act(governance.ShareAct{Kind: "end", Request: ledger.ID(wanted.ID).String(), Text: "t", Document: "4"}, exchange.Authority, when); !errors.Is(err, statutory.ErrStep) {
		t.Errorf("ended twice: %v", err)
	}
}
