package node_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/ledger"
	"xinqiao/policy"
	statutory "xinqiao/policy/authority"
)

// watchedShares: the check of deadlines reads a department's own grants, and another's only if a step is about it.
func watchedShares(t *testing.T, n *network) {
	now := nodetest.Now()
	var changes []ledger.FactChange
	for _, id := range []statutory.ID{{'r'}, {'u'}} {
		g := statutory.Grant{Suite: gm.Suite, ID: id, Provider: demodata.Minzheng, Requester: demodata.Weijian,
			Class:    "civil",
			Scenario: "s", Basis: "b", NotBefore: now.Unix(), NotAfter: now.AddDate(1, 0, 0).Unix(),
			Items: []policy.GrantItem{{Item: "civil/marriage-record", Purposes: []exchange.Purpose{"own-record"},
				Views: []exchange.View{{Field: "registry", Mode: exchange.Value}}}}}
		changes = append(changes, ledger.FactChange{Type: ledger.FactGrant, Key: ledger.ID(id).String(),
			Action: ledger.Set, Provider: g.Provider, Grantee: g.Requester, NotBefore: g.NotBefore,
			NotAfter: g.NotAfter, Content: got(g.Encode())(t)})
	}
	resumed, untouched := changes[0].Key, changes[1].Key
	provider := n.Nodes[demodata.Minzheng]
	if err := node.AppendFacts(soon(t), provider, changes); err != nil {
		t.Fatal(err)
	}
	got(provider.Components().Publisher.Share(soon(t), governance.ShareAct{Kind: "suspend", Request: resumed, Text: "t",
		Article: "a"}))(t)
	got(provider.Components().Publisher.Share(soon(t), governance.ShareAct{Kind: "resume", Request: resumed,
		Text: "t"}))(t)
	n.Sync(t, n.All()...)

	for dept, want := range map[exchange.Dept]map[string]bool{
		demodata.Minzheng: {resumed: true, untouched: false},
		demodata.Gongan:   {resumed: true},
	} {
		snapshot := got(node.WatchedShares(soon(t), n.Nodes[dept]))(t)
		late := map[string]bool{}
		for _, share := range got(snapshot.Shares(now.AddDate(0, 3, 0)))(t) {
			if share.ID == resumed || share.ID == untouched {
				late[share.ID] = share.Late > 0
			}
		}
		if diff := cmp.Diff(want, late); diff != "" {
			t.Errorf("overdue in three months, as %s sees it (-want +got):\n%s", dept, diff)
		}
	}
}
