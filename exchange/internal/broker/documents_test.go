package broker

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/ledger/verify"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// withoutSubsidy retires the baseline's second matter.
var withoutSubsidy = []string{", {code: 000714003000, zh: 补贴, en: Subsidy}]", "]"}

// putParts appends the parts of a tree that the ledger lacks.
func (w *world) putParts(tree parts.Tree) {
	w.t.Helper()
	b := w.sites[holder].broker
	var entries []ledger.Entry
	for _, p := range tree.Parts {
		if c := ledger.SetPart(w.engine, p); w.factRef(c.Type, c.Key).Version == 0 {
			entries = append(entries, b.member.FactEntry(c))
		}
	}
	for _, e := range entries {
		w.ok(b.member.Append(w.t.Context(), "test", e))
	}
}

// inParts appends the parts of a bundle, and returns the signed change that puts it in force.
func (w *world) inParts(dept exchange.Dept, kind rule.Kind, files map[string][]byte) ledger.FactChange {
	w.t.Helper()
	name := map[rule.Kind]string{rule.KindRules: "any.yaml", rule.KindRoster: rule.RosterFile}[kind]
	change := w.bundle(w.t, dept, w.sites[holder].ledger.Size(), name, "")
	_, m, err := rule.DecodeSigned(change.Content)
	w.ok(err)
	s := must[rule.Signed](w.t)(rule.NewSignedInParts(w.engine, m, files))
	w.ok(s.Sign(w.signers.owner))
	w.ok(s.Sign(w.signers.security))
	content, tree, err := s.Split(w.engine)
	w.ok(err)
	w.putParts(tree)
	change.Content = content
	change.Commitment = tree.Root
	return change
}

// manyRules returns the usual rule, and rules for other items.
func manyRules() map[string][]byte {
	files := map[string][]byte{"marriage.yaml": []byte(ruleText)}
	for i := range 6 {
		text := strings.NewReplacer("marriage-01", fmt.Sprint("other-", i), "marriage-record", fmt.Sprint("other-", i))
		files[fmt.Sprintf("other-%d.yaml", i)] = []byte(text.Replace(ruleText))
	}
	return files
}

// rosterInParts publishes the requester's roster with these people and 100 others.
func (w *world) rosterInParts(people ...authority.Ticket) {
	w.t.Helper()
	r := authority.Roster{Suite: gm.Suite}
	for i := range 100 {
		r.Digests = append(r.Digests, w.engine.Sum([]byte{byte(i)}))
	}
	for _, p := range people {
		r.Digests = append(r.Digests, p.Digest(w.engine))
	}
	slices.SortFunc(r.Digests, func(a, b gm.Digest) int { return bytes.Compare(a[:], b[:]) })
	w.publish(asker, w.inParts(asker, rule.KindRoster,
		map[string][]byte{rule.RosterFile: must[[]byte](w.t)(r.Encode())}))
}

// divide publishes the baseline, the holder's rules and the requester's roster in parts.
func (w *world) divide() {
	w.t.Helper()
	tree := parts.OfText(w.engine, []byte(baselineText+strings.Repeat("# a comment\n", 5000)))
	w.putParts(tree)
	w.decree(ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Set,
		Commitment: tree.Root, Replaces: w.factRef(ledger.FactBaseline, string(exchange.Authority)).Version})
	w.publish(holder, w.inParts(holder, rule.KindRules, manyRules()))
	w.rosterInParts(w.sites[asker].tickets...)
}

func (w *world) wantDecided(key, consent string, want ...exchange.Code) {
	w.t.Helper()
	w.wantCodes(codesIn(must[exchange.Answer](w.t)(w.askWith(key, question(consent))).Reasons), want...)
}

func TestDecisionsOnDocumentsInParts(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		w.divide()
		w.wantDecided("in parts", id)
		selection := w.selection()
		shown := slices.DeleteFunc(slices.Clone(selection.Facts), func(p exchange.LedgerProof) bool {
			_, e, _ := ledger.DecodeLeaf(p.Leaf)
			return e.Fact.Type != ledger.FactPart
		})
		if all := len(w.changes(ledger.FactPart, ledger.Set)); len(shown) == 0 || len(shown) > all/2 {
			t.Errorf("evidence has %d of %d parts", len(shown), all)
		}
		for _, part := range shown {
			without := selection
			without.Facts = slices.DeleteFunc(slices.Clone(selection.Facts), func(p exchange.LedgerProof) bool {
				return bytes.Equal(p.Leaf, part.Leaf)
			})
			if r, err := w.evidence(without); err != nil || r.Entries[0].Decision.Why != verify.GapFacts {
				t.Errorf("evidence without a part that was read: %v, %+v", err, r.Entries)
			}
		}

		w.rosterInParts()
		w.wantDecided("left", id, exchange.DenyOperator, exchange.DenyRequester)
		w.rosterInParts(w.sites[asker].tickets...)
		w.strike(asker, handler)
		w.wantDecided("suspended", id, exchange.DenyOperator, exchange.DenyRequester)
		w.hire(asker, authority.Operator{ID: handler, Role: "case_handler"})
		files := manyRules()
		delete(files, "marriage.yaml")
		w.publish(holder, w.inParts(holder, rule.KindRules, files))
		w.wantDecided("no rule", id, exchange.DenyNoRule)
		w.wantJudged("", "", "", "")
		w.wantRange("", "", "", "")
	})
}

func TestEvidenceHasTheRosterPartsOfAnEmergencysOfficers(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.divide()
		if denied := w.urgently(must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))).ID, wife()); denied != nil {
			t.Fatalf("denied because of %v", denied)
		}
		w.wantJudged("")
	})
}

func TestRetiredMatterStopsOnlyItsOwnUse(t *testing.T) {
	t.Parallel()
	upgradedCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(9)
		w.publishRule("{dept: gongan, matters: [000725001000]", "{dept: gongan, matters: [000714003000]")
		w.wantDecided("before", id)
		w.baseline(withoutSubsidy...)
		w.wantDecided("without the feature, as old entries are replayed", id, exchange.DenyUndetermined)
		w.decree(ledger.FeatureRuleIsolation.Enable())
		w.wantDecided("with the feature", id)
		w.baseline("{code: 000725001000, zh: 住房保障, en: Housing}, ", "")
		w.wantDecided("its own matter is retired", id, exchange.DenyBaseline)
		w.wantJudged("", verify.GapFacts, "", "")
	})
}
