package node_test

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// Two townships of 住建, each with an operator and a system.
const (
	town     exchange.Unit     = "城关镇便民服务中心"
	village  exchange.Unit     = "桃源乡便民服务中心"
	townsman exchange.Operator = "cg-01"
	villager exchange.Operator = "ty-01"
)

// townNotice is what people are told there before they consent.
const townNotice = `{"name": "town", "version": 1, "zh-CN": {"text": "{requester}查询：{items}。{withdraw}", "withdraw": "到镇里撤回。"},
 "en": {"text": "{requester} asks for {items}. {withdraw}", "withdraw": "Withdraw it in town."}}`

func tokenOf(u exchange.Unit) string { return fmt.Sprintf("%x", string(u)) }

// giveUnits adds them to the configuration and has the roster signed.
func giveUnits(t *testing.T, n *network) {
	t.Helper()
	path, cfg := n.Site(demodata.Zhujian).Config, n.Config(t, demodata.Zhujian)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	people, systems := "operators:\n", "systems:\n"
	for i, u := range []exchange.Unit{town, village} {
		people += fmt.Sprintf("- {id: %s, role: case_handler, unit: %s}\n- {id: %s, role: reviewer, unit: %s}\n",
			[]exchange.Operator{townsman, villager}[i], u, []string{"cg-02", "ty-02"}[i], u)
		systems += fmt.Sprintf("- {name: town-%d, token_sm3: %x, unit: %s, scopes: [exchange, consent, duty, catalogue, ledger, notice], expires: %q}\n",
			i, gm.Emmansun().Sum([]byte(tokenOf(u))), u, cfg.Systems[0].Expires)
	}
	changed := strings.NewReplacer("operators:\n", people, "systems:\n", systems).Replace(string(text))
	if err := os.WriteFile(path, []byte(changed+"notices: [town.json]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(filepath.Dir(path), "town.json"), []byte(townNotice), 0o600); err != nil {
		t.Fatal(err)
	}
	snapshot, err := governance.GenesisSnapshot(cfg.Genesis)
	if err == nil {
		err = n.Site(demodata.Zhujian).SignRoster(nil, snapshot, n.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// township is a unit's system.
func (n *network) township(t *testing.T, u exchange.Unit) *client.Client {
	t.Helper()
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(n.WebCA)
	return client.New(n.Site(demodata.Zhujian).URL, pool, tokenOf(u))
}

// townConsent has a unit register a consent that its own people have witnessed.
func townConsent(t *testing.T, c *client.Client, number exchange.Case, officers ...exchange.Operator) (exchange.AuthorityInfo, error) {
	t.Helper()
	f := form(demo.Wife(), number, 2)
	n, text, err := c.Notice(soon(t), f.Covered, "town")
	if err != nil || !strings.HasSuffix(text, "到镇里撤回。") || !strings.Contains(text, "便民服务中心查询") {
		t.Errorf("people are told %q, %v", text, err)
	}
	f.Officers, f.Notice = officers, n
	return c.Register(soon(t), client.NewKey(), f)
}

// units has a township ask, and another try all that would get it at what is not its own.
func units(t *testing.T, n *network) {
	ours, theirs := n.township(t, town), n.township(t, village)
	info, err := townConsent(t, ours, "CG-1", townsman, "cg-02")
	if err != nil {
		t.Fatal(err)
	}
	q := question(demo.Wife(), "CG-1", info.ID)
	q.Operator = townsman
	const key = "the-same-key"
	answer, err := ours.Ask(soon(t), key, q)
	if err != nil || answer.Outcome != exchange.Allowed {
		t.Fatalf("%v, %v: %v", answer.Outcome, answer.Reasons, err)
	}
	at := answer.Receipt.Index
	for name, c := range map[string]*client.Client{"the town": ours, "the bureau": n.Clients[demodata.Zhujian], "the holder": n.Clients[demodata.Minzheng]} {
		wait.Until(t, name+" finds it by the unit", func() bool {
			rows, _, err := c.Search(soon(t), exchange.LedgerQuery{Unit: town, Case: "CG-1"})
			return err == nil && len(rows) == 1 && rows[0].Index == at && rows[0].Unit == town
		})
	}

	// Another township's system, with everything that it might have overheard.
	denied := func(name string, q exchange.Question, code exchange.Code) {
		t.Helper()
		if a, err := theirs.Ask(soon(t), client.NewKey(), q); err != nil || a.Outcome != exchange.Refused || !has(a.Reasons, code) {
			t.Errorf("%s: %s because of %v, %v", name, a.Outcome, a.Reasons, err)
		}
	}
	denied("the other's operator", q, exchange.DenyOperator)
	stolen := q
	stolen.Operator = villager
	denied("the other's consent", stolen, exchange.DenyNoAuthority)
	if a, err := theirs.Ask(soon(t), key, stolen); err != nil || a.ID == answer.ID || a.Outcome != exchange.Refused || len(a.Fields) > 0 {
		t.Errorf("under the other's idempotency key: %s with %d fields, %v", a.Outcome, len(a.Fields), err)
	}
	missing := func(name string, err error) {
		t.Helper()
		if !exchange.Is(err, exchange.NotFound) {
			t.Errorf("%s: %v", name, err)
		}
	}
	_, err = theirs.Answer(soon(t), answer.ID)
	missing("the answer", err)
	_, err = theirs.Receipt(soon(t), answer.ID)
	missing("the receipt", err)
	missing("the question", theirs.Cancel(soon(t), answer.ID))
	_, err = theirs.Authority(soon(t), info.ID)
	missing("the consent", err)
	_, err = theirs.PrintedReceipt(soon(t), info.ID)
	missing("the consent's receipt", err)
	look := exchange.GivenSearch{Subject: demo.Wife(), Channel: "window", Officer: townsman}
	if list, err := ours.Given(soon(t), look); err != nil || len(list) != 1 || list[0].ID != info.ID {
		t.Errorf("the town finds the consent by its subject: %+v, %v", list, err)
	}
	if _, err := theirs.Given(soon(t), look); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("looked for as the other's officer: %v", err)
	}
	if _, err := ours.Narrow(soon(t), info.ID, villager, exchange.Narrowing{MaxReads: 1}); exchange.AsError(err).Pointer != "/officer" {
		t.Errorf("narrowed in the name of the other's officer: %v", err)
	}
	look.Officer = villager
	if list, err := theirs.Given(soon(t), look); err != nil || len(list) > 0 {
		t.Errorf("the other finds %+v, %v", list, err)
	}
	_, err = theirs.Withdraw(soon(t), info.ID, handler, "mine")
	missing("withdrawing the consent", err)
	_, err = theirs.Narrow(soon(t), info.ID, handler, exchange.Narrowing{MaxReads: 1})
	missing("narrowing the consent", err)
	_, err = theirs.Row(soon(t), at)
	missing("the entry", err)
	_, err = theirs.Proof(soon(t), at)
	missing("the entry's proof", err)
	_, err = theirs.Evidence(soon(t), at)
	missing("the entry's evidence", err)
	_, err = theirs.DeliverNotice(soon(t), answer.ID, exchange.Delivery{Channel: "sms", At: nodetest.Now()})
	missing("the notice", err)
	if _, err := theirs.Feed(soon(t), -1); !exchange.Is(err, exchange.Denied) {
		t.Errorf("the feed: %v", err)
	}
	if _, err := townConsent(t, theirs, "TY-1", townsman, "cg-02"); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a consent that the other's people are said to have witnessed: %v", err)
	}
	if rows, _, err := theirs.Search(soon(t), exchange.LedgerQuery{Unit: town}); err != nil || len(rows) > 0 {
		t.Errorf("a search for the other finds %d, %v", len(rows), err)
	}
	rows, _, err := theirs.Search(soon(t), exchange.LedgerQuery{})
	if err != nil || len(rows) != 3 || slices.ContainsFunc(rows, func(r exchange.LedgerRow) bool { return r.Unit != village || r.Outcome != exchange.Refused }) {
		t.Errorf("what it has tried is on record as %+v, %v", rows, err)
	}
	forged := bytes.Replace(inJSON(t, stolen), []byte("{"), []byte(`{"unit":"`+string(town)+`",`), 1)
	if _, _, err := theirs.Send(soon(t), "POST", "/api/v1/exchanges", client.NewKey(), forged); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a question that names its unit: %v", err)
	}
	if now, err := ours.Authority(soon(t), info.ID); err != nil || now.Reads != 1 || now.State != "active" {
		t.Errorf("the consent has %d reads and is %s, %v", now.Reads, now.State, err)
	}

	due := func(c *client.Client) (of []exchange.Unit) {
		t.Helper()
		list, _, err := c.DueNotices(soon(t), exchange.Page{Limit: 200})
		if err != nil {
			t.Error(err)
		}
		for _, o := range list {
			if of = append(of, o.Unit); o.ID == answer.ID && !strings.Contains(o.Text, string(town)) {
				t.Errorf("the notice does not say who has asked: %s", o.Text)
			}
		}
		return of
	}
	if mine, others := due(ours), due(theirs); !slices.Equal(mine, []exchange.Unit{town}) || len(others) > 0 {
		t.Errorf("the town owes notices for %v, the other for %v", mine, others)
	}
	unitGone(t, n, q, ours, theirs)
}

// unitGone suspends a whole unit, and no other.
func unitGone(t *testing.T, n *network, q exchange.Question, ours, theirs *client.Client) {
	gone, err := n.Nodes[demodata.Zhujian].Components().Publisher.Suspend(soon(t), admin.Suspension{Unit: town})
	if err != nil || !slices.Equal(gone, []exchange.Operator{townsman, "cg-02"}) {
		t.Errorf("suspended are %v, %v", gone, err)
	}
	if a, err := ours.Ask(soon(t), client.NewKey(), q); err != nil || !has(a.Reasons, exchange.DenyOperator) {
		t.Errorf("after its suspension: %s because of %v, %v", a.Outcome, a.Reasons, err)
	}
	info, err := townConsent(t, theirs, "TY-2", villager, "ty-02")
	q = question(demo.Wife(), "TY-2", info.ID)
	q.Operator = villager
	a, askErr := theirs.Ask(soon(t), client.NewKey(), q)
	if err := errors.Join(err, askErr); err != nil || a.Outcome != exchange.Allowed {
		t.Errorf("the other: %s because of %v, %v", a.Outcome, a.Reasons, err)
	}
}
