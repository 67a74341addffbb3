package node_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// BenchmarkWorkbench requests the owner's and the clerk's pages in an exchange of 60 members and 3,000 items. Six
// members run, and hold the items. The department has 300 grants and 50 rules, and for the busy pages 1,000,000
// accesses. logins/op is a page's time over that of the log-in page.
func BenchmarkWorkbench(b *testing.B) {
	c := nodetest.NewCity(b, 60)
	for _, d := range demodata.Departments() {
		fillCatalogue(b, c, d.Dept, 500)
	}
	addRules(b, c, 50)
	clerkKey := addClerk(b, c)
	c.Start(b, c.All()[:6]...)
	c.Ready(b)
	c.PublishMatters(b, demodata.Zhujian)
	grant := addGrants(b, c, 300)
	link, err := node.LogIn(b.Context(), c.HTTP, c.Site(demodata.Zhujian).URL, clerkKey)
	if err != nil {
		b.Fatal(err)
	}
	owner, clerk := openConsole(b, c, exchange.OwnerAdmin), enterConsole(b, c, link)
	var login float64
	measure := func(get func(*testing.B, string, url.Values) string, namesAndAddresses ...string) {
		for page := range slices.Chunk(namesAndAddresses, 2) {
			b.Run(page[0], func(b *testing.B) {
				var slowest time.Duration
				for b.Loop() {
					start := time.Now()
					get(b, "/console/"+page[1], nil)
					slowest = max(slowest, time.Since(start))
				}
				mean := float64(b.Elapsed()) / float64(b.N)
				login = cmp.Or(login, mean)
				b.ReportMetric(mean/login, "logins/op")
				b.ReportMetric(float64(slowest.Milliseconds()), "max-ms")
			})
		}
	}
	measure(owner, "login", "login", "today", "", "approvals", "approvals", "catalogue", "catalogue",
		"search", "catalogue?q=spouse+date", "item", "catalogue/minzheng/civil/item-1",
		"apply", "catalogue/minzheng/civil/item-1/apply", "grants", "grants", "grant", "grants/"+grant,
		"members", "members", "items", "items", "own-item", "items/view/civil/item-1", "upload", "items/new",
		"rules", "rules", "rule", "rules/edit/rule-1", "roster", "roster", "person", "roster/edit")
	newCase := "counter/new/" + string(demo.StoryMatter)
	draft := clerk(b, "/console/"+newCase, url.Values{"case": {"BENCH-1"}, "applicant-1-name": {demo.WifeName},
		"applicant-1-number": {demo.Wife().ID}})
	measure(clerk, "counter", "counter", "new-case", newCase, "case", strings.TrimPrefix(draft, "/console/"))
	if err := os.Remove(filepath.Join(c.Config(b, demodata.Zhujian).Rules, "rule-0.yaml")); err != nil {
		b.Fatal(err)
	}
	measure(owner, "rule-change", "approvals/changes/rules")
	addAccesses(node.SearchIndex(c.Nodes[demodata.Zhujian]), 1_000_000)
	measure(owner, "busy-today", "", "busy-grants", "grants", "busy-grant", "grants/"+grant, "busy-members", "members")
}

func addClerk(b *testing.B, c *nodetest.Cluster) *keyring.Keyring {
	path := filepath.Join(c.NodeDir(demodata.Zhujian), "clerk")
	keys, err := keyring.Create(path+".xq", []byte("the clerk's passphrase"), gm.Emmansun())
	if err != nil {
		b.Fatal(err)
	}
	site := c.Site(demodata.Zhujian)
	config := strings.Replace(string(mustRead(b, site.Config)), "\noperators:\n",
		"\noperators:\n- {id: clerk, role: case_handler, key: clerk}\n", 1)
	if err := errors.Join(os.WriteFile(path, gm.MarshalPublicPEM(keys.SignPublic()), 0o600),
		os.WriteFile(site.Config, []byte(config), 0o600),
		site.SignRoster(nil, governance.Snapshot{Origin: c.Origin, Rules: &governance.RuleSnapshot{}},
			time.Now())); err != nil {
		b.Fatal(err)
	}
	return keys
}

// fillCatalogue adds copies of a department's first item until it has n.
func fillCatalogue(b *testing.B, c *nodetest.Cluster, dept exchange.Dept, n int) {
	path := c.Config(b, dept).Catalogue
	items, _, err := governance.ReadCatalogue(path, dept)
	if err != nil {
		b.Fatal(err)
	}
	for i := range n - len(items) {
		item := demodata.Catalogue(dept)[0]
		item.Item, item.Title = exchange.Item(fmt.Sprint("civil/item-", i)), fmt.Sprint(item.Title, i)
		items = append(items, item)
	}
	text, _ := json.Marshal(items)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		b.Fatal(err)
	}
}

func addRules(b *testing.B, c *nodetest.Cluster, n int) {
	dir := c.Config(b, demodata.Zhujian).Rules
	model, err := os.ReadFile(filepath.Join(dir, "housing-property-record.yaml"))
	for i := 0; i < n && err == nil; i++ {
		text := strings.NewReplacer("zhujian-property-01", fmt.Sprint("rule-", i),
			"housing/property-record", fmt.Sprint("civil/item-", i)).Replace(string(model))
		err = os.WriteFile(filepath.Join(dir, fmt.Sprint("rule-", i, ".yaml")), []byte(text), 0o600)
	}
	if err == nil {
		err = c.Site(demodata.Zhujian).SignRules(governance.Snapshot{Origin: c.Origin,
			Rules: &governance.RuleSnapshot{}}, time.Now())
	}
	if err != nil {
		b.Fatal(err)
	}
}

// addGrants has housing and civil affairs grant each other items in turn, and returns the ID of one that housing got.
func addGrants(b *testing.B, c *nodetest.Cluster, n int) (id string) {
	holder, requester := demodata.Minzheng, demodata.Zhujian
	act := func(by exchange.Dept, a governance.ShareAct) {
		info, err := c.Nodes[by].Components().Publisher.Share(b.Context(), a)
		if id = info.ID; err != nil {
			b.Fatal(err)
		}
	}
	for i := range n {
		holder, requester = requester, holder
		g := governance.CharterGrant{Provider: holder, Requester: requester, Scenario: "资格审核", Basis: "第七条",
			Item: exchange.Item(fmt.Sprint("civil/item-", (n-1-i)/2)), Purposes: []exchange.Purpose{"social-subsidy"},
			From: time.Now(), To: time.Now().AddDate(1, 0, 0)}
		for _, f := range demodata.Catalogue(holder)[0].Fields {
			g.Views = append(g.Views, string(f.Name)+":value")
		}
		act(requester, governance.ShareAct{Kind: "request", Document: "1", Wanted: &g})
		c.Sync(b, holder)
		act(holder, governance.ShareAct{Kind: "agree", Document: "2", Request: id})
		act(holder, governance.ShareAct{Kind: "provide", Request: id})
	}
	c.Sync(b, demodata.Zhujian)
	return id
}
