package node_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// publishedAndRead: an item that 人社 publishes is found at every node within ten seconds. 住建 reads a
// field of one person once it has asked for a share of it and got one, and is denied before.
func publishedAndRead(t *testing.T, n *network) {
	const name exchange.Item = "social/subsidy-certificate"
	here, cfg := n.Nodes[demodata.Renshe], n.Config(t, demodata.Renshe)
	at := slices.IndexFunc(demodata.Catalogue(demodata.Minzheng), func(c exchange.CatalogueItem) bool { return c.Item == demodata.AssistanceCertificate })
	fresh := demodata.Catalogue(demodata.Minzheng)[at]
	fresh.Item, fresh.Holder, fresh.Provider = name, demodata.Renshe, demodata.Catalogue(demodata.Renshe)[0].Provider
	items, err := json.Marshal(append(demodata.Catalogue(demodata.Renshe), fresh))
	if err != nil {
		t.Fatal(err)
	}
	rule := strings.NewReplacer("minzheng", "renshe", string(demodata.AssistanceCertificate), string(name)).Replace(
		string(mustRead(t, filepath.Join("..", "demo", "rules", "minzheng", "civil-assistance-certificate.yaml"))))
	for file, content := range map[string][]byte{cfg.Catalogue: items, filepath.Join(cfg.Rules, "subsidy.yaml"): []byte(rule)} {
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	began := time.Now()
	if _, err := here.Components().Publisher.PublishCatalogue(soon(t)); err != nil {
		t.Fatal(err)
	}
	for _, dept := range n.All() {
		n.Sync(t, dept)
		if status, _ := n.Call(t, dept, http.MethodGet, "/api/v1/catalogue/"+string(name), "", nil); status != http.StatusOK {
			t.Fatalf("%s does not find the item", dept)
		}
	}
	t.Logf("found at every node after %v", time.Since(began))
	snapshot, err := here.Components().Publisher.RuleSnapshot(soon(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Site(demodata.Renshe).SignRules(snapshot, nodetest.Now()); err != nil {
		t.Fatal(err)
	}
	if _, err := here.Components().Publisher.Publish(soon(t)); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Clients[demodata.Renshe].IssueLicence(soon(t), exchange.LicenceForm{Item: name, Subject: demo.Elder(), Type: fresh.Provider + "001", Serial: "2026000001", Fields: []exchange.LicenceField{
		{Field: "name", Value: demo.ElderName}, {Field: "household_size", Value: "2"}, {Field: "monthly_amount", Value: "1450"}}}); err != nil {
		t.Fatal(err)
	}

	size := value("household_size")
	f := form(demo.Elder(), "ZJ-NEW-ITEM", 5)
	f.Provider, f.Views = demodata.Renshe, []exchange.ItemView{{Item: name, View: size}}
	q := question(demo.Elder(), "ZJ-NEW-ITEM", n.consent(t, f).ID)
	q.Holder, q.Item, q.Views = demodata.Renshe, name, []exchange.View{size}
	if a := n.ask(t, demodata.Zhujian, q); a.Outcome != exchange.Refused || len(a.Reasons) != 1 || a.Reasons[0].Code != exchange.DenyNoGrant {
		t.Errorf("without a share of it: %+v", a)
	}
	n.share(t, q)
	if a := n.ask(t, demodata.Zhujian, q); a.Outcome != exchange.Allowed || len(a.Fields) != 1 ||
		a.Fields[0].Value != "2" {
		t.Errorf("with a share of it: %+v", a)
	}
}

// share has 住建 ask the holder for a share of what the question is about, and get it.
func (n *network) share(t testing.TB, q exchange.Question) {
	t.Helper()
	wanted := &governance.CharterGrant{Provider: q.Holder, Requester: demodata.Zhujian, Item: q.Item, Purposes: []exchange.Purpose{q.Purpose},
		Scenario: "公租房资格复核", Basis: "政务数据共享条例 第二十条", From: nodetest.Now().Add(-time.Hour), To: nodetest.Now().AddDate(1,
			0, 0)}
	for _, v := range q.Views {
		wanted.Views = append(wanted.Views, string(v.Field)+":"+v.Mode.String())
	}
	asked, err := n.Nodes[demodata.Zhujian].Components().Publisher.Share(soon(t), governance.ShareAct{Kind: "request", Wanted: wanted, Document: "住建函〔2026〕12号"})
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []governance.ShareAct{{Kind: "agree", Request: asked.ID, Document: "函〔2026〕7号"}, {Kind: "provide", Request: asked.ID}} {
		wait.Until(t, "the holder's node knows of the step before", func() bool {
			_, err = n.Nodes[q.Holder].Components().Publisher.Share(soon(t), step)
			return err == nil
		})
	}
}
