//go:build e2e

package command

import (
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy/authority"
)

// marriageRule is where minzheng's one rule lies.
const marriageRule = "rules/civil-marriage-record.yaml"

// urgentRule opens marriage records in an emergency.
const urgentRule = `rule: minzheng-marriage-01
item: civil/marriage-record
provider: minzheng
to: [{dept: zhujian, matters: [000725001000], roles: [case_handler]}]
purposes: [housing-eligibility]
basis: [consent, emergency]
fields: {spouse_name: value, photo: never}
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {spouse_name: value}}
  - allow: {basis: emergency, views: {spouse_name: value}}
  - deny: {basis: statutory_duty, views: {spouse_name: value}}
    because: basis
  - deny: {role: reviewer, views: {spouse_name: value}}
    because: operator
  - deny: {views: {photo: value}}
    because: field
`

// restart has a department's node read its files again.
func (h *handmade) restart(dept exchange.Dept) {
	h.t.Helper()
	h.kill(dept)
	h.serve(dept)
	h.ready(dept)
}

// system returns a system of the department's that its configuration has with the token.
func (h *handmade) system(dept exchange.Dept, token string) *client.Client {
	h.t.Helper()
	ca, err := os.ReadFile(filepath.Join(h.dir, "ca", "web-ca.pem"))
	if err != nil {
		h.t.Fatal(err)
	}
	web, err := os.ReadFile(filepath.Join(h.dir, string(dept), "web.addr"))
	if err != nil {
		h.t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	return client.New("https://"+string(web), pool, token)
}

// registers gives a department's node a register of marriages in which nobody is.
func (h *handmade) registers(dept exchange.Dept) {
	h.t.Helper()
	table := filepath.Join(h.dir, string(dept), "exports", "marriages.csv")
	writeFile(h.t, table, "id\n")
	writeFile(h.t, table+".sm3", h.run("sm", "hash", table))
	var fields []string
	for _, item := range demodata.Catalogue(dept) {
		for _, f := range item.Fields {
			if item.Item == demodata.MarriageRecord {
				fields = append(fields, string(f.Name)+": id")
			}
		}
	}
	file := filepath.Join(h.dir, string(dept), "node.yaml")
	config, err := os.ReadFile(file)
	if err != nil {
		h.t.Fatal(err)
	}
	writeFile(h.t, file, string(config)+"sources: {register: {tables: {dir: exports, items: {civil/marriage-record: {about: person, file: marriages.csv, allow_empty: true, subject: id, fields: {"+strings.Join(fields, ", ")+"}}}}}}\n")
	h.restart(dept)
}

// emergencies lists them as a department sees them.
func (h *handmade) emergencies(dept exchange.Dept) (list []authority.Emergency) {
	h.t.Helper()
	if err := json.Unmarshal([]byte(h.run("emergency", "list", "--config", string(dept)+"/node.yaml", "-o", "json")), &list); err != nil {
		h.t.Fatal(err)
	}
	return list
}

// TestEmergencyByHand: zhujian reads at minzheng in an emergency, which baseline and rule
// permit; gongan finds it unjustified, and the authority gives the right back. All by the
// commands, and by a system of zhujian's.
func TestEmergencyByHand(t *testing.T) {
	t.Parallel()
	began := time.Now()
	h := foundByHand(t)
	long := max(30*time.Second, time.Since(began)) // a busy machine has to declare and ask within it
	baseline, err := os.ReadFile(filepath.Join(h.dir, "baseline.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	permit := strings.NewReplacer("[consent, statutory_duty]", "[consent, statutory_duty, emergency]", "basis: emergency", "basis: legal_claim")
	writeFile(t, filepath.Join(h.dir, "next.yaml"), permit.Replace(string(baseline)))
	signed := []string{"--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq"}
	h.standing()
	h.run(append([]string{"policy", "baseline", "next.yaml"}, signed...)...)
	h.run("member", "submit", "--config", "minzheng/node.yaml", "order.xq")
	writeFile(t, filepath.Join(h.dir, "minzheng", marriageRule), urgentRule)
	h.signRules(demodata.Minzheng)
	h.run("policy", "publish", "--config", "minzheng/node.yaml")
	const token = "a-token-that-nobody-guesses-0001"
	hash := gm.Emmansun().Sum([]byte(token))
	config, err := os.ReadFile(filepath.Join(h.dir, "zhujian/node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(h.dir, "zhujian/node.yaml"), strings.Replace(string(config), "role: case_handler}", "role: case_handler}, {id: op-2, role: supervisor}", 1)+
		"systems: [{name: desk, token_sm3: "+hex.EncodeToString(hash[:])+", scopes: [exchange, emergency, ledger], expires: \"2099-01-01T00:00:00Z\"}]\n")
	h.signRules(demodata.Zhujian)
	h.restart(demodata.Zhujian)
	h.registers(demodata.Minzheng)
	desk := h.system(demodata.Zhujian, token)

	view := exchange.View{Field: "spouse_name", Mode: exchange.Value}
	form := exchange.EmergencyForm{Covered: exchange.Covered{Provider: demodata.Minzheng, Subject: demo.Wife(), Matter: "000725001000", Case: "ZJ-1", Purposes: []exchange.Purpose{"housing-eligibility"},
		Views: []exchange.ItemView{{Item: "civil/marriage-record", View: view}}, MaxReads: 3}, Incident: "120-1", Reason: "next-of-kin", Officer: "op-1", Second: "op-2"}
	declare := func() (exchange.AuthorityInfo, error) {
		form.NotAfter = time.Now().Add(long)
		return desk.Declare(t.Context(), client.NewKey(), form)
	}
	use := func() (id string, at uint64) {
		t.Helper()
		info, err := declare()
		if err != nil {
			t.Fatal(err)
		}
		a, err := desk.Ask(t.Context(), client.NewKey(), exchange.Question{Holder: form.Provider, Item: "civil/marriage-record", Subject: form.Subject, Views: []exchange.View{view},
			Purpose: form.Purposes[0], Matter: form.Matter, Case: form.Case, Operator: "op-1", Authority: info.ID})
		if err != nil || a.Outcome != exchange.NoRecord { // nobody is in this minzheng's register
			t.Fatalf("%s because of %v, %v", a.Outcome, a.Reasons, err)
		}
		return info.ID, a.Receipt.Index
	}
	id, at := use()
	h.refused(cli.ExitFailed, "emergency", "review", id, "justified", "--text", "too early", "--config", "gongan/node.yaml")
	wait.For(h.t, "a third department sees it", func() error {
		if list := h.emergencies(demodata.Gongan); len(list) != 1 || list[0].ID != id || list[0].Grantee != demodata.Zhujian || list[0].Reads != 1 {
			return fmt.Errorf("%+v", list)
		}
		return nil
	})
	if row, err := desk.Row(t.Context(), at); err != nil || row.Emergency != id {
		t.Errorf("the access does not show it: %+v, %v", row, err)
	}
	review := []string{"emergency", "review", id, "unjustified", "--text", "no such incident"}
	for _, dept := range []string{"zhujian", "minzheng"} {
		h.refused(cli.ExitFailed, append(review, "--config", dept+"/node.yaml")...)
	}
	reviewed := func(dept exchange.Dept, want authority.Verdict) {
		t.Helper()
		wait.For(h.t, "the review reaches "+string(dept), func() error {
			if list := h.emergencies(dept); list[0].Verdict != want {
				return fmt.Errorf("%+v", list)
			}
			return nil
		})
	}
	if out := h.run(append(review, "--config", "gongan/node.yaml")...); !strings.Contains(out, "doubted") {
		t.Errorf("one department has doubts:\n%s", out)
	}
	// One department does not stop another: it declares the next, from a shell.
	web, err := os.ReadFile(filepath.Join(h.dir, "zhujian/web.addr"))
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(h.dir, "desk.token"), token)
	writeFile(t, filepath.Join(h.dir, "who"), form.Subject.ID)
	h.run("emergency", "declare", "--node", "https://"+string(web), "--ca", "ca/web-ca.pem", "--token-file", "desk.token", "--subject-file", "who", "--provider", "minzheng", "--matter", "000725001000", "--case", "ZJ-1",
		"--purpose", "housing-eligibility", "--view", "civil/marriage-record:spouse_name", "--until", long.String(), "--incident", "120-1", "--reason", "next-of-kin", "--officer", "op-1", "--second", "op-2", "-o", "json")
	ruling := func(v authority.Verdict) {
		t.Helper()
		h.sharing()
		h.run(append([]string{"emergency", "review", id, string(v), "--text", "No. 12"}, signed...)...)
		h.run("member", "submit", "--config", "minzheng/node.yaml", "order.xq")
	}
	ruling(authority.Unjustified)
	reviewed(demodata.Zhujian, authority.Unjustified)
	if _, err := declare(); exchange.AsError(err).Code != exchange.DenyEmergency {
		t.Errorf("after an unjustified one: %v", err)
	}
	h.refused(cli.ExitFailed, "emergency", "review", id, "lifted", "--text", "x", "--config", "gongan/node.yaml")

	time.Sleep(time.Until(h.emergencies(demodata.Gongan)[0].Ends) + time.Second)
	reviewed(demodata.Minzheng, authority.Unjustified)
	ruling(authority.Lifted)
	reviewed(demodata.Zhujian, authority.Lifted)
	reviewed(demodata.Minzheng, authority.Lifted)
	use()
}
