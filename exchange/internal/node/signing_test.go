package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy/rule"
)

// newRules: a text that nobody has signed changes nothing for anybody, whoever starts the
// node again. What the owner and the security administrator have signed is in force
// without a start, for new questions and for answers that were given before.
func (n *network) newRules(t *testing.T, answer exchange.Answer) {
	t.Helper()
	n.Stop(t, demodata.Minzheng)
	n.free(t, demodata.Minzheng)
	path := filepath.Join(n.NodeDir(demodata.Minzheng), "rules")
	first, err := os.ReadFile(filepath.Join(path, "rules.signed"))
	if err != nil {
		t.Fatal(err)
	}
	names, err := filepath.Glob(filepath.Join(path, "civil-marriage-record.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	changed := 0
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		// The couple's status may still be known; with whom, no longer.
		now := strings.Replace(string(b), "  spouse_name: value\n", "  spouse_name: never\n", 1)
		now = strings.Replace(now, "  - allow: {views: {marital_status: value, spouse_name: value}}\n", "", 1)
		if now != string(b) {
			changed++
		}
		if err := os.WriteFile(name, []byte(now), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if changed != 1 {
		t.Fatalf("%d rules changed: the demo's rule has another text", changed)
	}
	n.Start(t, demodata.Minzheng)
	n.Ready(t)
	if list, err := n.Nodes[demodata.Minzheng].Components().Publisher.Publish(soon(t)); err != nil || len(list) != 2 || list[0].Changed || list[1].Changed {
		t.Errorf("what nobody has signed is published: %+v, %v", list, err)
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-CANARY-5", 4))
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-CANARY-5", c.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("after the text was changed: %s for %v", a.Outcome, a.Reasons)
	}
	n.signRules(t, demodata.Minzheng, 2)
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-CANARY-5", c.ID)); a.Outcome != exchange.Refused || !has(a.Reasons, exchange.DenyField) {
		t.Errorf("under the new rule: %s for %v", a.Outcome, a.Reasons)
	}
	wait.Until(t, "the requester's node has the new rules", func() bool {
		a, err := n.Clients[demodata.Zhujian].Answer(soon(t), answer.ID)
		return exchange.Is(err, exchange.Denied) && len(a.Fields) == 0
	})
	n.oldRules(t, path, first)
	n.noRules(t, names)
}

// signRules has a department's two administrators sign its rules, and its node publish them.
func (n *network) signRules(t *testing.T, dept exchange.Dept, version uint64) {
	t.Helper()
	snapshot, err := governance.GenesisSnapshot(n.Config(t, dept).Genesis)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Site(dept).SignRules(snapshot, nodetest.Now()); err != nil {
		t.Fatal(err)
	}
	list, err := n.Nodes[dept].Components().Publisher.Publish(soon(t))
	if err != nil || list[0] != (admin.Published{Kind: rule.KindRules, Version: version, Changed: true}) || list[1].Changed {
		t.Fatalf("%+v, %v", list, err)
	}
}

// oldRules: who runs the node cannot bring back what was once signed.
func (n *network) oldRules(t *testing.T, dir string, first []byte) {
	t.Helper()
	now := filepath.Join(dir, "rules.signed")
	newest, err := os.ReadFile(now)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(now, first, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Nodes[demodata.Minzheng].Components().Publisher.Publish(soon(t)); !errors.Is(err, publish.ErrOlder) {
		t.Errorf("the first version again: %v", err)
	}
	if err := os.WriteFile(now, newest, 0o644); err != nil {
		t.Fatal(err)
	}
}

// noRules: a department whose administrators sign that it has no rule gives nothing.
func (n *network) noRules(t *testing.T, names []string) {
	t.Helper()
	for _, name := range names {
		if filepath.Base(name) == "restrictions.yaml" {
			continue
		}
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	n.signRules(t, demodata.Minzheng, 3)
	c := n.consent(t, form(demo.Wife(), "ZJ-CANARY-6", 2))
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-CANARY-6", c.ID)); a.Outcome != exchange.Refused || !has(a.Reasons, exchange.DenyNoRule) {
		t.Errorf("without a rule: %s for %v", a.Outcome, a.Reasons)
	}
}

// TestSecondSigner: whoever signs second signs the texts that lie there, whatever the
// first has made of them, and nobody signs for both.
func TestSecondSigner(t *testing.T) {
	t.Parallel()
	e, now := gm.Emmansun(), time.Date(2026, 11, 3, 9, 0, 0, 0, time.UTC)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keys := map[exchange.AdminRole]*keyring.Keyring{}
	s := governance.Snapshot{Origin: "test", Rules: &governance.RuleSnapshot{}, Members: []governance.SnapshotMember{{Department: demodata.Minzheng, Active: true}}}
	for _, role := range []exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin, exchange.SystemAdmin} {
		k, err := keyring.Generate(e)
		must(err)
		keys[role] = k
		s.Members[0].Administrators = append(s.Members[0].Administrators, exchange.Administrator{ID: string(role), Role: role, Key: rule.AdminKey(k.SignPublic())})
	}
	dir := t.TempDir()
	write := func(name, text string) { must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)) }
	waiting := func() governance.Signing {
		t.Helper()
		list, err := governance.Signings(e, demodata.Minzheng, dir, s, now, now.Add(365*24*time.Hour))
		if err != nil || len(list) != 2 || list[0].Kind != rule.KindRules {
			t.Fatalf("%+v, %v", list, err)
		}
		return list[0]
	}
	write("restrictions.yaml", "x")
	write("a.yaml", "little")
	next := waiting()
	forEver := next.Manifest
	forEver.NotAfter = 253402300799
	lie, err := rule.NewSigned(e, forEver, map[string][]byte{"a.yaml": []byte("everything")})
	must(err)
	must(lie.Sign(keys[exchange.OwnerAdmin]))
	lie.Files = next.Files
	b, err := lie.Encode()
	must(err)
	write("rules.half", string(b))
	if next = waiting(); next.Second {
		t.Fatal("a manifest of other texts is signed as the second")
	}
	if err := next.Sign(keys[exchange.SystemAdmin]); !errors.Is(err, governance.ErrNotSigner) {
		t.Errorf("who runs the node signs: %v", err)
	}
	must(next.Sign(keys[exchange.OwnerAdmin]))
	if next = waiting(); !next.Second || next.Manifest.NotAfter != now.Add(365*24*time.Hour).Unix() {
		t.Fatalf("the first signature is not found, or what was there before has its say: %+v", next.Manifest)
	}
	if err := next.Sign(keys[exchange.OwnerAdmin]); !errors.Is(err, governance.ErrSignedAlready) {
		t.Errorf("one signs for both: %v", err)
	}
	must(next.Sign(keys[exchange.SecurityAdmin]))
	list, err := governance.Signings(e, demodata.Minzheng, dir, s, now, now.Add(time.Hour))
	if err != nil || len(list) != 1 || list[0].Kind != rule.KindRestrictions {
		t.Errorf("after both have signed the rules: %+v, %v", list, err)
	}
	// What the ledger has and nobody believes is signed anew, above its number.
	s.Rules.Bundles = map[rule.Kind]governance.HeldBundle{rule.KindRules: {Serial: 7}}
	if next = waiting(); next.Manifest.Version != 8 || next.Before != 0 || next.Last != nil {
		t.Errorf("version %d after 7, shown as after %d", next.Manifest.Version, next.Before)
	}
	// What two have signed is what the next is compared with; what one of them has, is not.
	s.Rules.Bundles = nil
	write("a.yaml", "more")
	if next = waiting(); next.Manifest.Version != 2 || next.Before != 1 || string(next.Last["a.yaml"]) != "little" {
		t.Errorf("version %d after %d, compared with %s", next.Manifest.Version, next.Before, next.Last)
	}
	lie, err = rule.NewSigned(e, rule.Manifest{Origin: "test", Publisher: demodata.Minzheng, Kind: rule.KindRules, Version: 6, NotBefore: now.Unix(),
		NotAfter: now.Add(time.Hour).Unix()}, map[string][]byte{"a.yaml": []byte("everything")})
	must(err)
	must(lie.Sign(keys[exchange.OwnerAdmin]))
	must(lie.Sign(keys[exchange.SystemAdmin]))
	b, err = lie.Encode()
	must(err)
	write("rules.signed", string(b))
	if next = waiting(); next.Before != 0 || next.Last != nil {
		t.Errorf("what nobody has decided is shown as version %d: %s", next.Before, next.Last)
	}
	// What waits for the second for a week could not be published any more.
	must(next.Sign(keys[exchange.OwnerAdmin]))
	if next = waiting(); !next.Second {
		t.Error("the first signature is not found")
	}
	now = now.Add(rule.PublishWithin)
	if next = waiting(); next.Second || next.Manifest.NotBefore != now.Add(-time.Hour).Unix() {
		t.Errorf("what is late waits for the second: %+v", next.Manifest)
	}

	// A returned signature is void for a signer who has read it already, and in every copy.
	must(next.Sign(keys[exchange.OwnerAdmin]))
	next = waiting()
	copied, _ := next.Bundle()
	must(next.Return(func(path string, content []byte) error { return os.WriteFile(path, content, 0o600) }))
	if err := next.Sign(keys[exchange.SecurityAdmin]); !errors.Is(err, governance.ErrReturned) {
		t.Errorf("the second signature after a return: %v", err)
	}
	b, err = copied.Encode()
	must(err)
	write("rules.half", string(b))
	must(copied.Sign(keys[exchange.SecurityAdmin]))
	b, err = copied.Encode()
	must(err)
	write("rules.signed", string(b))
	if next = waiting(); next.Second || !errors.Is(governance.CheckNotReturned(dir, next.Kind), governance.ErrReturned) {
		t.Fatal("a copy of the returned signature counts")
	}
	must(next.Sign(keys[exchange.OwnerAdmin])) // the very same manifest
	next = waiting()
	must(next.Sign(keys[exchange.SecurityAdmin]))
	must(governance.CheckNotReturned(dir, next.Kind))
}
