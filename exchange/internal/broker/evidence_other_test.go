//go:build e2e && !race

package broker

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// rests has the holder's node rest its next answer on a change that its ledger takes.
func (w *world) rests(slot ledger.Slot, change ledger.FactChange) {
	w.lies(lie{access: func(w *world, a *ledger.Access) {
		w.publish(exchange.Dept(change.Key), change)
		*a.Basis.At(slot) = w.factRef(change.Type, change.Key)
	}})
}

// resigned is a bundle with another manifest or other signatures.
func (w *world) resigned(c ledger.FactChange, change func(*rule.Manifest), by ...*keyring.Keyring) ledger.FactChange {
	w.t.Helper()
	s, m, err := rule.DecodeSigned(c.Content)
	w.ok(err)
	change(&m)
	if s, err = rule.NewSigned(w.engine, m, s.Files); err == nil {
		for _, k := range by {
			w.ok(s.Sign(k))
		}
	}
	w.ok(err)
	c.Content = must[[]byte](w.t)(s.Encode())
	return c
}

// whoSigned are worlds in which one access is decided, with what evidence about it must come to.
func whoSigned(c *cast) map[string]struct {
	prepare func(w *world)
	want    verify.Reason
} {
	owner, security := c.signers.owner, c.signers.security
	same := func(*rule.Manifest) {}
	rules := func(change func(*rule.Manifest), by ...*keyring.Keyring) func(*world) {
		return func(w *world) {
			w.rests(ledger.SlotHolderRules, w.resigned(w.bundle(w.t, holder, 2, "marriage.yaml", ruleText), change, by...))
		}
	}
	roster := func(change func(*rule.Manifest), by ...*keyring.Keyring) func(*world) {
		return func(w *world) {
			w.publish(asker, w.resigned(w.signedRoster(asker, 2, w.sites[asker].tickets...), change, by...))
		}
	}
	answered := func(prepare func(*world)) func(*world) {
		return func(w *world) { prepare(w); w.lies(lie{body: func(b *ledger.Body) { b.Rule = "marriage-01" }}) }
	}
	return map[string]struct {
		prepare func(w *world)
		want    verify.Reason
	}{
		"continued status list": {func(w *world) {
			w.revokeOtherLicence()
			w.sites[holder].once("holder-after-outbox", w.revokeOtherLicence)
		}, ""},
		"as it should be":            {func(*world) {}, ""},
		"rules that two have signed": {rules(same, security, owner), ""},
		"by somebody of a unit": {func(w *world) {
			w.hire(asker, authority.Operator{ID: handler, Role: "case_handler", Unit: "大学路街道"})
		}, ""},
		"a request that others have signed": {func(w *world) { w.invents(func(*decision.Request) *keyring.Keyring { return w.members[other].keys }) }, verify.ReasonRequest},
		"a request under another's certificate": {func(w *world) {
			w.invents(func(q *decision.Request) *keyring.Keyring {
				q.RequesterCert = w.engine.Sum(w.members[other].sign)
				return w.members[other].keys
			})
		}, verify.ReasonRequest},
		"a request of another ledger": {func(w *world) {
			w.invents(func(q *decision.Request) *keyring.Keyring { q.Origin = "elsewhere"; return w.members[asker].keys })
		}, verify.ReasonRequest},
		"a detail that says something else": {func(w *world) { w.lies(lie{body: func(b *ledger.Body) { b.Purpose = "statistics" }}) }, verify.ReasonRequest},
		"a detail with another's signature": {func(w *world) { w.lies(lie{body: func(b *ledger.Body) { b.Signed = []exchange.Operator{handler} }}) }, verify.ReasonRequest},
		"an entry about another person":     {func(w *world) { w.lies(lie{access: func(_ *world, a *ledger.Access) { a.RequesterTag[0] ^= 1 }}) }, verify.ReasonRequest},
		"rules that one has signed":         {rules(same, owner), verify.ReasonRules},
		"rules that one has signed twice":   {rules(same, owner, owner), verify.ReasonRules},
		"rules with a third signature":      {rules(same, owner, security, owner), verify.ReasonRules},
		"rules that strangers have signed":  {rules(same, c.members[holder].keys, security), verify.ReasonRules},
		"rules of another version":          {rules(func(m *rule.Manifest) { m.Version++ }, owner, security), verify.ReasonRules},
		"rules of another ledger":           {rules(func(m *rule.Manifest) { m.Origin = "elsewhere" }, owner, security), verify.ReasonRules},
		"rules that were valid for longer":  {rules(func(m *rule.Manifest) { m.NotAfter++ }, owner, security), verify.ReasonRules},
		"rules that were kept back": {func(w *world) {
			const week = 7 * 24 * 60 * 60
			change := w.bundle(w.t, holder, 2, "marriage.yaml", ruleText)
			change.NotBefore -= week
			w.rests(ledger.SlotHolderRules, w.resigned(change, func(m *rule.Manifest) { m.NotBefore -= week }, owner, security))
		}, verify.ReasonRules},
		"rules with another file": {func(w *world) {
			change := w.bundle(w.t, holder, 2, "marriage.yaml", ruleText)
			s, _, err := rule.DecodeSigned(change.Content)
			w.ok(err)
			s.Files["marriage.yaml"] = []byte(ruleText + "\n")
			change.Content = must[[]byte](w.t)(s.Encode())
			w.rests(ledger.SlotHolderRules, change)
		}, verify.ReasonRules},
		"restrictions that one has signed": {func(w *world) {
			w.rests(ledger.SlotRequesterRules, w.resigned(w.bundle(w.t, asker, 2, rule.RestrictionsFile, "department: "+string(asker)+"\nrestrict: []\n"), same, security))
		}, verify.ReasonRules},
		"everything in parts": {(*world).divide, ""},
		"denied as nobody who is on a roster in parts": {func(w *world) {
			w.divide()
			w.lies(saying(exchange.DenyOperator, ""))
		}, verify.ReasonDecision},
		"answered to nobody on a roster in parts": {answered(func(w *world) { w.rosterInParts() }),
			verify.ReasonDecision},
		"rules whose root is not the signed one": {func(w *world) {
			change := w.inParts(holder, rule.KindRules, map[string][]byte{"marriage.yaml": []byte(ruleText)})
			change.Commitment = w.inParts(holder, rule.KindRules, manyRules()).Commitment
			w.rests(ledger.SlotHolderRules, change)
		}, verify.ReasonRules},
		"rules that name a retired matter": {func(w *world) {
			w.publishRule("{dept: gongan, matters: [000725001000]", "{dept: gongan, matters: [000714003000]")
			w.baseline(withoutSubsidy...)
		}, ""},
		"denied without a roster":                    {roster(same, owner), ""},
		"answered without a roster":                  {answered(roster(same, owner)), verify.ReasonDecision},
		"answered on one that an owner signed twice": {answered(roster(same, owner, owner)), verify.ReasonDecision},
		"denied without a roster that is there":      {func(w *world) { w.lies(saying(exchange.DenyRoster, "")) }, verify.ReasonDecision},
		"denied as nobody who is on it":              {func(w *world) { w.lies(saying(exchange.DenyOperator, "")) }, verify.ReasonDecision},
		"denied after a strike":                      {func(w *world) { w.strike(asker, handler) }, ""},
		"answered after a strike":                    {answered(func(w *world) { w.strike(asker, handler) }), verify.ReasonDecision},
		"signed by the operator":                     {answersSigned(signAlone, func(*decision.Request) {}), ""},
		"signed in a batch":                          {answersSigned(signInBatch, func(*decision.Request) {}), ""},
		"answered on an invalid signature": {answersSigned(signAlone,
			func(r *decision.Request) { r.Operator.SignedAt-- }), verify.ReasonDecision},
		"answered outside the signed batch": {answersSigned(signInBatch,
			func(r *decision.Request) { r.Batch.Salt[0]++ }), verify.ReasonDecision},
		"answered to nobody": {answered(func(w *world) {
			w.publish(asker, w.signedRoster(asker, 2, authority.Ticket{Operator: "op-1", Role: "case_handler", Salt: gm.Digest{1}}))
		}), verify.ReasonDecision},
	}
}

// TestAnotherVerifierKnowsWhoSigned: ledger/verify/testdata/verify.py, which was written from the
// description of the formats, comes to the same about the signatures of requesters and
// administrators behind a decision.
func TestAnotherVerifierKnowsWhoSigned(t *testing.T) {
	t.Parallel()
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed: ledger/verify/testdata/verify.py is not compared")
	}
	c, dir := newCast(t), t.TempDir()
	var mu sync.Mutex
	var names []string // mu protects it and pairs
	var pairs bytes.Buffer
	cases := whoSigned(c)
	t.Run("here", func(t *testing.T) {
		for name, test := range cases {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					id := w.consent(5)
					test.prepare(w)
					_, _ = w.askWith("k", question(id)) // the asking node finds some of it out by itself
					file := must[[]byte](t)(verify.Export(w.engine, w.members[holder].keys, w.selection()))
					if r, err := verify.Run(file, w.trust(), rejudge.New()); r.Reason != test.want || len(r.Entries) != 1 && err == nil {
						t.Errorf("%v, want %q", err, test.want)
					}
					mu.Lock()
					defer mu.Unlock()
					path := filepath.Join(dir, strings.ReplaceAll(name, " ", "-"))
					w.ok(os.WriteFile(path, file, 0o600))
					w.ok(os.WriteFile(path+".trust", must[[]byte](t)(w.trust().Encode()), 0o600))
					names = append(names, name)
					pairs.WriteString(path + "\t" + path + ".trust\n")
				})
			})
		}
	})
	cmd := exec.Command(python, "-B", filepath.Join("..", "..", "..", "ledger", "verify", "testdata", "verify.py"), "--list")
	cmd.Stdin = &pairs
	out, err := cmd.Output()
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	if err != nil || len(lines) != len(names) || len(names) != len(cases) {
		t.Fatalf("%v: %d verdicts on %d files:\n%s", err, len(lines), len(names), out)
	}
	for i, name := range names {
		want := "proven"
		if why := cases[name].want; why != "" {
			want = "not proven: " + string(why) + ":"
		}
		if !strings.HasPrefix(lines[i], want) {
			t.Errorf("%s: verify.py says %q, want %q", name, lines[i], want)
		}
	}
}
