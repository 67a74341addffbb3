package node_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/rule"
)

// activations changes what a department offers and its rules while others ask for it without
// a pause: every question is answered, and what is wrong changes nothing.
func activations(t *testing.T, n *network) {
	here, cfg := n.Nodes[demodata.Minzheng], n.Config(t, demodata.Minzheng)
	items := slices.Clone(demodata.Catalogue(demodata.Minzheng))
	republish := func() (admin.CatalogueChange, error) {
		t.Helper()
		b, err := json.Marshal(items)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(cfg.Catalogue, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return here.Components().Publisher.PublishCatalogue(soon(t))
	}
	extra := items[0]
	extra.Item = "civil/mediation-file"
	offered := func(want bool) {
		t.Helper()
		q := question(demo.Wife(), "ZJ-ITEM-1", n.consent(t, form(demo.Wife(), "ZJ-ITEM-1", 3)).ID)
		q.Item = extra.Item
		if _, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), q); exchange.Is(err, exchange.NotFound) == want {
			t.Errorf("offered is wanted to be %t: %v", want, err)
		}
	}
	offered(false)

	var stop atomic.Bool
	wait := n.load(t, &stop)
	items = append(items, extra)
	items[0].Title += "（新）"
	if _, err := republish(); !errors.Is(err, publish.ErrNotRaised) {
		t.Errorf("another content under the same version: %v", err)
	}
	items[0].Version++
	if c, err := republish(); err != nil || !slices.Equal(c.Added, []exchange.Item{extra.Item}) || !slices.Equal(c.Changed, []exchange.Item{items[0].Item}) || len(c.Removed) > 0 {
		t.Errorf("%+v, %v", c, err)
	}
	offered(true)
	approval := items[1].Approval
	items[1].Approval = "" // nobody has agreed to it any more
	var wrong *rule.Error
	if _, err := republish(); !errors.As(err, &wrong) {
		t.Errorf("an item without its approval: %v", err)
	}
	offered(true)
	items[1].Approval = approval // a later scenario restarts the node
	if _, err := republish(); err != nil {
		t.Error(err)
	}

	rules, err := filepath.Glob(filepath.Join(cfg.Rules, "*.yaml"))
	if err != nil || len(rules) < 2 {
		t.Fatal(rules, err)
	}
	snapshot, err := governance.GenesisSnapshot(cfg.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range rules { // other texts of the same meaning
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, append(b, "# signed again\n"...), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := n.Site(demodata.Minzheng).SignRules(snapshot, nodetest.Now()); err != nil {
		t.Fatal(err)
	}
	list, err := here.Components().Publisher.Publish(soon(t))
	if err != nil || len(list) != 2 || !list[0].Changed || !list[1].Changed {
		t.Errorf("rules and restrictions: %+v, %v", list, err)
	}
	n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-ITEM-2", n.consent(t, form(demo.Wife(), "ZJ-ITEM-2", 3)).ID))
	stop.Store(true)
	if answers := wait(); len(answers) == 0 {
		t.Error("nobody asked meanwhile")
	}
}
