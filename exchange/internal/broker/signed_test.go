package broker

import (
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// signers sign every department's rules in these tests.
type signers struct{ owner, security *keyring.Keyring }

func (s signers) list() []exchange.Administrator {
	return []exchange.Administrator{{ID: "owner", Role: exchange.OwnerAdmin, Key: rule.AdminKey(s.owner.SignPublic())},
		{ID: "security", Role: exchange.SecurityAdmin, Key: rule.AdminKey(s.security.SignPublic())}}
}

// bundle is a department's change of its rules, restrictions or roster, one file, signed by
// who has to.
func (c *cast) bundle(t testing.TB, dept exchange.Dept, version uint64, name, text string) ledger.FactChange {
	t.Helper()
	return c.bundleUntil(t, dept, version, name, text, c.base.Add(360*24*time.Hour))
}

func (c *cast) bundleUntil(t testing.TB, dept exchange.Dept, version uint64, name, text string, until time.Time) ledger.FactChange {
	t.Helper()
	m := rule.Manifest{Origin: origin, Publisher: dept, Kind: rule.KindRules, Version: version, NotBefore: c.base.Add(-time.Hour).Unix(), NotAfter: until.Unix()}
	change := ledger.FactChange{Type: ledger.FactRules, Key: string(dept), Action: ledger.Set, Serial: version, NotBefore: m.NotBefore, NotAfter: m.NotAfter}
	switch name {
	case rule.RestrictionsFile:
		m.Kind, change.Type = rule.KindRestrictions, ledger.FactRestrictions
	case rule.RosterFile:
		m.Kind, change.Type = rule.KindRoster, ledger.FactRoster
	}
	s := must[rule.Signed](t)(rule.NewSigned(c.engine, m, map[string][]byte{name: []byte(text)}))
	for _, k := range []*keyring.Keyring{c.signers.owner, c.signers.security} {
		if err := s.Sign(k); err != nil {
			t.Fatal(err)
		}
	}
	change.Content = must[[]byte](t)(s.Encode())
	return change
}

// TestRulesNeedTwo: whatever a department's node puts on the ledger, only rules that two
// administrators have signed are decided by, and only while those two are believed.
func TestRulesNeedTwo(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	decided := func(w *world, id, key string) []exchange.Code {
		a, err := w.askWith(key, question(id))
		if err != nil {
			w.t.Fatalf("%s: %v\n%s", key, err, w.logs.String())
		}
		return codesIn(a.Reasons)
	}
	wantOne := func(w *world, got []exchange.Code, want exchange.Code) {
		w.t.Helper()
		if len(got) != 1 || got[0] != want {
			w.t.Errorf("%v, want %s", got, want)
		}
	}
	c.play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		if got := decided(w, id, "signed"); len(got) != 0 {
			t.Fatalf("the signed rules deny: %v", got)
		}
		unsigned := c.bundle(t, holder, 2, "marriage.yaml", ruleText)
		s, _, err := rule.DecodeSigned(unsigned.Content)
		w.ok(err)
		s.Signatures = s.Signatures[:1]
		unsigned.Content = must[[]byte](t)(s.Encode())
		w.publish(holder, unsigned)
		wantOne(w, decided(w, id, "half signed"), exchange.DenyUndetermined)

		w.publish(holder, c.bundle(t, holder, 3, "marriage.yaml", ruleText))
		if got := decided(w, id, "signed again"); len(got) != 0 {
			t.Errorf("the next signed rules deny: %v", got)
		}
		// The owner's key was stolen before that: the authority says since when.
		admins := c.signers.list()
		admins[0].Until = w.now().Add(-time.Minute).Unix()
		admins = append(admins, exchange.Administrator{ID: "owner-2", Role: exchange.OwnerAdmin, Key: rule.AdminKey(c.authority.keys.SignPublic())})
		w.decree(ledger.FactChange{Type: ledger.FactMember, Key: string(holder), Action: ledger.Set, Replaces: w.factRef(ledger.FactMember, string(holder)).Version,
			Content: canon.MustMarshal(ledger.Member{Name: "x", NameEN: "x", Voter: true, Administrators: admins})})
		wantOne(w, decided(w, id, "a stolen key"), exchange.DenyUndetermined)
	})
	c.play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		short := c.bundle(t, holder, 2, "marriage.yaml", ruleText)
		short.NotAfter = w.now().Add(time.Hour).Unix() // the node shortens what was signed, or makes it longer
		w.publish(holder, short)
		wantOne(w, decided(w, id, "another validity"), exchange.DenyUndetermined)
		w.publish(holder, c.bundleUntil(t, holder, 3, "marriage.yaml", ruleText, w.now().Add(time.Hour)))
		if got := decided(w, id, "valid"); len(got) != 0 {
			t.Errorf("valid rules deny: %v", got)
		}
		w.pass(time.Hour)
		wantOne(w, decided(w, id, "over"), exchange.DenyNoRule)
	})
}
