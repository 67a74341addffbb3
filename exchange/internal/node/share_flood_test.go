package node_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
	"xinqiao/policy"
	statutory "xinqiao/policy/authority"
)

// endedRequests returns the steps of share requests that their requester ends at once.
func endedRequests(t *testing.T, provider, requester exchange.Dept, n int) (changes []ledger.FactChange) {
	for range n {
		wanted := statutory.Grant{Suite: gm.Suite, ID: newID(t), Provider: provider, Requester: requester,
			Class:    "flood",
			Scenario: "flood", Basis: "b", NotBefore: nodetest.Now().Unix(),
			NotAfter: nodetest.Now().Add(time.Hour).Unix(),
			Items: []policy.GrantItem{{Item: "flood/item",
				Views:    []exchange.View{{Field: "name", Mode: exchange.Value}},
				Purposes: []exchange.Purpose{"flood"}}}}
		for _, step := range []statutory.Step{{Kind: statutory.StepRequest, Wanted: &wanted, Document: "1"},
			{Kind: statutory.StepEnd, Text: "t", Document: "2"}} {
			step.Suite = gm.Suite
			step.Request = wanted.ID
			changes = append(changes, ledger.FactChange{Type: ledger.FactStep, Key: newID(t).String(),
				Action:   ledger.Set,
				Provider: provider, Grantee: requester, Content: got(step.Encode())(t)})
		}
	}
	return changes
}

// floodOfShareSteps: a flood ends at its author's daily quota, which is named, and displaces nobody else's requests.
func floodOfShareSteps(t *testing.T, n *network) {
	listed := func() (flood int, others []string) {
		raw := got(admin.Snapshot().Call(t.Context(), n.Admin(t, demodata.Gongan),
			admin.SnapshotQuery{Shares: true}))(t)
		for _, share := range got(raw.Shares.Shares(n.Now()))(t) {
			if share.Scenario == "flood" {
				flood++
			} else {
				others = append(others, share.ID+" "+string(share.State))
			}
		}
		return flood, others
	}
	n.Sync(t)
	_, before := listed()
	for provider, requester := range map[exchange.Dept]exchange.Dept{demodata.Weijian: demodata.Shuiwu,
		demodata.Shuiwu: demodata.Weijian} {
		var appending sync.WaitGroup
		for together := range slices.Chunk(endedRequests(t, provider, requester, 1024), 4) {
			appending.Go(func() {
				if err := node.AppendFacts(t.Context(), n.Nodes[requester], together); err != nil {
					t.Error(err)
				}
			})
		}
		appending.Wait()
	}
	var err error
	for range 8 { // the first steps of a pair that has a grant count as answers
		err = node.AppendFacts(t.Context(), n.Nodes[demodata.Shuiwu], endedRequests(t, demodata.Weijian,
			demodata.Shuiwu, 1))
	}
	if err == nil || !strings.Contains(err.Error(), "quota daily-share-step: 2048 of 2048") {
		t.Errorf("too many steps: %v", err)
	}
	status := got(admin.Status().Call(t.Context(), n.Admin(t, demodata.Shuiwu), admin.None{}))(t)
	if !slices.Contains(status.Quotas, ledger.Quota{Name: "daily-share-step", Used: 2048, Limit: 2048}) {
		t.Errorf("the status has the quotas %v", status.Quotas)
	}
	n.Sync(t)
	// The steps of earlier scenarios bring the compaction forward, so a few requests come after it.
	if flood, others := listed(); flood < 2*256 || flood > 2*256+50 || len(others) == 0 ||
		!slices.Equal(others, before) {
		t.Errorf("%d requests of the flood are listed, and %d of %d others", flood, len(others), len(before))
	}
}
