//go:build e2e

package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// administrators change while the nodes run: the owner leaves, another comes. Neither the
// authority nor one of them alone can do it, nor a node that lies about who they are.
func (h *handmade) administrators(t *testing.T) {
	t.Helper()
	writeFile(t, filepath.Join(h.dir, "new.yaml"), h.run("admin", "key", "--keyring", "next.xq", "--id", "owner-2", "--role", "owner")+
		h.run("admin", "key", "--keyring", "audit.xq", "--id", "audit-1", "--role", "audit"))
	// A departure has whole seconds, and voids what was published in its own second.
	published := time.Now().Unix()
	wait.Until(t, "the next second", func() bool { return time.Now().Unix() > published })
	h.standing()
	apply := []string{"admin", "apply", "--dept", "minzheng", "--standing", "standing.json", "--add", "new.yaml", "--leave", "owner-1", "--out", "change.xq"}
	appoint := []string{"member", "set", "minzheng", "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "order.xq", "--administrators"}
	h.refused(cli.ExitUsage, append(apply[:4:4], "--keyring", "next.xq")...)
	h.run(append(apply, "--keyring", "minzheng-owner.xq")...)
	h.refused(cli.ExitFailed, append(appoint, "new.yaml")...) // the authority cannot appoint them by itself
	h.refused(cli.ExitFailed, append(appoint, "change.xq")...)
	h.refused(cli.ExitFailed, "admin", "apply", "change.xq", "--keyring", "minzheng-owner.xq")
	half, err := os.ReadFile(filepath.Join(h.dir, "change.xq"))
	if err != nil {
		t.Fatal(err)
	}
	h.run("admin", "apply", "change.xq", "--keyring", "next.xq") // who is to come has no say
	h.refused(cli.ExitFailed, append(appoint, "change.xq")...)
	writeFile(t, filepath.Join(h.dir, "change.xq"), string(half))
	h.run("admin", "apply", "change.xq", "--keyring", "minzheng-security.xq", "-o", "json")

	standing, err := os.ReadFile(filepath.Join(h.dir, "standing.json"))
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(h.dir, "lie.json"), strings.Replace(string(standing), `"owner-1"`, `"owner-0"`, -1))
	h.refused(cli.ExitFailed, "member", "set", "minzheng", "--vote=true", "--name", "other", "--standing", "lie.json", "--keyring", "authority/keys.xq", "--out", "order.xq")
	h.run(append(appoint, "change.xq", "-o", "json")...)
	h.run("member", "submit", "--config", "minzheng/node.yaml", "order.xq")
	h.olderAdministrators(t, standing)

	web, err := os.ReadFile(filepath.Join(h.dir, "minzheng/web.addr"))
	if err != nil {
		t.Fatal(err)
	}
	login := []string{"login", "--node", "https://" + string(web), "--ca", "ca/web-ca.pem", "--keyring"}
	if out := h.run(append(login, "audit.xq")...); !strings.Contains(out, "/console/login?code=") {
		t.Errorf("the audit administrator is not let in: %s", out)
	}
	h.run(append(login, "next.xq")...) // the new owner

	// The rules are the same, and end in a year: a word more has to be signed.
	rule := filepath.Join(h.dir, "minzheng", marriageRule)
	text, err := os.ReadFile(rule)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, rule, string(text)+"# as before\n")
	sign := []string{"policy", "sign", "--config", "minzheng/node.yaml", "--lang", "en"}
	if out := h.run(sign...); !strings.Contains(out, "both permit the same") {
		t.Errorf("what changes is not said:\n%s", out)
	}
	h.refused(cli.ExitDenied, append(sign, "--keyring", "minzheng-owner.xq")...)
	h.refused(cli.ExitDenied, append(sign, "--keyring", "minzheng/keys.xq")...)
	h.run(append(sign, "--keyring", "next.xq")...)
	h.refused(cli.ExitFailed, append(sign, "--keyring", "next.xq")...)
	if out := h.run("policy", "publish", "--config", "minzheng/node.yaml"); strings.Contains(out, "now") {
		t.Errorf("half signed rules are published:\n%s", out)
	}
	h.run(append(sign, "--keyring", "minzheng-security.xq")...)
	if out := h.run("policy", "publish", "--config", "minzheng/node.yaml"); !strings.Contains(out, "rules version 2: in force now") {
		t.Errorf("signed rules are not published:\n%s", out)
	}
}

// operators come and go while the node runs: by two signatures, and at once when somebody
// is only to be kept out.
func (h *handmade) operators(t *testing.T) {
	t.Helper()
	file := filepath.Join(h.dir, "minzheng/node.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	h.run("sm", "keygen", "--out", "op-3.key", "--pub", "minzheng/op-3.pub")
	verb := func(name string, more ...string) []string {
		return append([]string{"roster", name, "--config", "minzheng/node.yaml"}, more...)
	}
	signed := func() (shown string) {
		t.Helper()
		for _, k := range []string{"next.xq", "minzheng-security.xq"} {
			shown = h.run(verb("sign", "--keyring", k)...)
		}
		return shown
	}
	h.refused(cli.ExitUsage, "roster", "publish")
	other := strings.Replace(string(text), "operators: [{id: op-1, role: case_handler}", "operators: [{id: op-2, role: case_handler}, {id: op-3, role: reviewer, key: op-3.pub, unit: 城关镇便民服务中心}", 1)
	writeFile(t, file, strings.Replace(other, "op-2", `"op 2"`, 1))
	h.refused(cli.ExitFailed, verb("sign")...)
	writeFile(t, file, other)
	staff := filepath.Join(h.dir, "staff.csv")
	writeFile(t, staff, "工号,姓名\nop-3,王五\n")
	h.refused(cli.ExitFailed, verb("import", staff)...) // it would remove the others
	if out := h.run(verb("import", staff, "--keep-others")...); !strings.Contains(out, "0 removed, 1 changed") {
		t.Errorf("imported:\n%s", out)
	}
	if out := h.run(verb("publish")...); strings.Contains(out, "now") {
		t.Errorf("who nobody has signed is published:\n%s", out)
	}
	h.refused(cli.ExitDenied, verb("sign", "--keyring", "minzheng/keys.xq")...) // who runs the node
	if out := signed(); !strings.Contains(out, "- op-1: case_handler, signs nothing\n+ op-2: case_handler, signs nothing\n+ op-3: reviewer of 城关镇便民服务中心, signs with key ") {
		t.Errorf("who changes is not said:\n%s", out)
	}
	if out := h.run(verb("publish")...); !strings.Contains(out, "roster version 2: in force now") {
		t.Errorf("what two have signed is not published:\n%s", out)
	}
	if out := h.run(verb("suspend", "--unit", "城关镇便民服务中心", "-o", "json")...); !strings.Contains(out, `"op-3"`) {
		t.Errorf("suspended are:\n%s", out)
	}
	web, err := os.ReadFile(filepath.Join(h.dir, "minzheng/web.addr"))
	if err != nil {
		t.Fatal(err)
	}
	afar := []string{"roster", "suspend", "op-2", "--node", "https://" + string(web), "--ca", "ca/web-ca.pem", "--keyring"}
	h.refused(cli.ExitFailed, append(afar, "minzheng/keys.xq")...) // who runs the node does it there
	if out := h.run(append(afar, "audit.xq")...); !strings.HasPrefix(out, "op-2: ") {
		t.Errorf("suspended from afar are:\n%s", out)
	}
	h.refused(cli.ExitUsage, append(append(afar, "audit.xq"), "--config", "minzheng/node.yaml")...)
	h.refused(cli.ExitFailed, verb("suspend", "op-2")...)
	h.refused(cli.ExitUsage, verb("suspend")...)
	writeFile(t, file, strings.Replace(string(text), "op-1", "op-2", 1))
	if out := signed(); !strings.Contains(out, "- op-3: reviewer") || strings.Contains(out, "+ op-2") {
		t.Errorf("a new roster brings somebody back:\n%s", out)
	}
	h.run(verb("publish")...)
	h.refused(cli.ExitFailed, verb("sign", "--reinstate", "op-3")...) // who is not listed
	h.run(verb("sign", "--reinstate", "op-2", "--keyring", "next.xq")...)
	h.refused(cli.ExitUsage, verb("sign", "--keyring", "minzheng-security.xq")...)
	out := h.run(verb("sign", "--reinstate", "op-2", "--keyring", "minzheng-security.xq")...)
	if !strings.Contains(out, "+ op-2: case_handler, signs nothing; REINSTATED") {
		t.Errorf("who comes back is not said:\n%s", out)
	}
	h.run(verb("publish")...)
}

// olderAdministrators: a node shows the authority the membership before, which it has signed,
// at the place of the one in force, or calls the department withdrawn. Neither brings back
// who has left, nor lets in who was never applied for.
func (h *handmade) olderAdministrators(t *testing.T, before []byte) {
	t.Helper()
	old, err := governance.ReadSnapshot(before)
	if err != nil {
		t.Fatal(err)
	}
	h.standing()
	now, err := os.ReadFile(filepath.Join(h.dir, "standing.json"))
	if err != nil {
		t.Fatal(err)
	}
	lie := func(change func(s *governance.Snapshot, m *governance.SnapshotMember)) []string {
		s, err := governance.ReadSnapshot(now)
		if err != nil {
			t.Fatal(err)
		}
		for i := range s.Members {
			if s.Members[i].Department == demodata.Minzheng {
				change(&s, &s.Members[i])
			}
		}
		writeFile(t, filepath.Join(h.dir, "lie.json"), string(mustJSON(t, s)))
		return []string{"member", "set", "minzheng", "--name", "other", "--standing", "lie.json", "--keyring", "authority/keys.xq", "--out", "order.xq"}
	}
	rolledBack := func(s *governance.Snapshot, m *governance.SnapshotMember) {
		version := m.Version
		*m, s.Signed = old.Member(demodata.Minzheng), old.Signed
		m.Version = version
	}
	h.run(lie(rolledBack)...)
	if out, err := h.try("member", "submit", "--config", "minzheng/node.yaml", "order.xq"); err == nil {
		t.Errorf("the administrators of before are back: %s", out)
	}
	h.refused(cli.ExitFailed, append(lie(func(_ *governance.Snapshot, m *governance.SnapshotMember) { m.Active = false }), "--administrators", "new.yaml")...)
	if m := h.standing().Member(demodata.Minzheng); m.Name == "other" || !slices.ContainsFunc(m.Administrators, func(a exchange.Administrator) bool { return a.ID == "owner-2" }) {
		t.Errorf("the membership is now %+v", m)
	}
}

// TestAdministratorsByHand changes who signs for a department, and has them sign.
func TestAdministratorsByHand(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.administrators(t)
	h.operators(t)
}
