package broker

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy/rule"
)

// trust is what the sharing authority gives out.
func (w *world) trust() verify.Trust {
	t := verify.Trust{Format: verify.FormatTrust, Origin: origin, Root: w.root.DER(), Authority: verify.Fingerprint(w.engine, w.authority.sign), Quorum: 3}
	for _, dept := range []exchange.Dept{other, holder, asker} {
		t.Members = append(t.Members, verify.Member{Dept: dept, Name: string(dept), Certificates: []string{verify.Fingerprint(w.engine, w.members[dept].sign)}})
	}
	return t
}

// selection is what the holder's node puts into an evidence file about all its accesses.
func (w *world) selection() verify.Selection {
	w.t.Helper()
	w.delivered()
	w.cosign()
	l, b := w.sites[holder].ledger, w.sites[holder].broker
	s := verify.Selection{Exporter: holder, Created: w.now(), Bodies: map[uint64][]byte{}}
	facts := map[uint64]bool{}
	for index := range l.Size() {
		_, e, err := ledger.DecodeLeaf(must[[]byte](w.t)(l.Leaf(index)))
		w.ok(err)
		if e.Access == nil {
			continue
		}
		s.Proofs = append(s.Proofs, must[exchange.LedgerProof](w.t)(l.Proof(w.t.Context(), index)))
		raw, ok, err := b.member.Body(holder, e.ID)
		w.ok(err)
		if lied, told := w.told[e.Access.Body]; told {
			raw, ok = lied, true
		}
		if !ok {
			continue
		}
		s.Bodies[index] = raw
		body, _, err := ledger.DecodeBody(w.engine, raw)
		w.ok(err)
		for _, at := range must[[]uint64](w.t)(decision.Proving(w.engine, l, e.Access, body)) {
			facts[at] = true
		}
	}
	for at := range facts {
		s.Facts = append(s.Facts, must[exchange.LedgerProof](w.t)(l.Proof(w.t.Context(), at)))
	}
	for _, m := range []*member{w.members[holder], w.members[asker], w.members[other], w.authority} {
		s.Certificates = append(s.Certificates, verify.Certificate{Dept: m.dept, DER: m.sign, Key: m.keys.SignPublic()})
	}
	return s
}

func (w *world) evidence(s verify.Selection) (verify.Report, error) {
	w.t.Helper()
	file := must[[]byte](w.t)(verify.Export(w.engine, w.members[holder].keys, s))
	return verify.Run(file, w.trust(), rejudge.New())
}

// wantJudged wants evidence about all accesses to be proven, with what became of judging
// each again.
func (w *world) wantJudged(want ...verify.Gap) {
	w.t.Helper()
	r, err := w.evidence(w.selection())
	if err != nil {
		w.t.Fatalf("%v", err)
	}
	var got []verify.Gap
	for _, e := range r.Entries {
		if e.Decision.Judged != (e.Decision.Why == "") {
			w.t.Errorf("entry %d: %+v", e.Index, e.Decision)
		}
		got = append(got, e.Decision.Why)
	}
	if !slices.Equal(got, want) {
		w.t.Errorf("judged again: %q, want %q", got, want)
	}
}

// TestEvidenceIsJudged: who has the evidence file and the trust file alone makes each
// decision again, also under rules that were replaced, and on a consent that was withdrawn.
func TestEvidenceIsJudged(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		once, id := w.consent(1), w.consent(5)
		ask := func(key string, q exchange.Question) { must[exchange.Answer](t)(w.askWith(key, q)) }
		ask("allowed", question(once))
		ask("used up", question(once))
		w.publishRule(noSpouse...)
		ask("no field", question(id))
		nobody := question(id)
		nobody.Operator = "op-9999"
		ask("nobody of the roster", nobody)
		w.withdrawBy(asker, id)
		ask("withdrawn", question(id))
		ask("no consent", question(""))
		w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 0), Action: ledger.Withdraw})
		w.wantJudged("", "", "", "", "", "")
		if golden.Rewriting() { // cmd/xqverify's tests read it: whatever later versions do, they come to the same
			w.keep("decisions", must[[]byte](t)(verify.Export(w.engine, w.members[holder].keys, w.selection())))
		}
		w.wantRange("", "", "", "", "", "")
	})
}

// TestGuessWithoutBaseline: where the baseline is withdrawn nobody counts guesses, which alone would be a
// reason that judging again does not come to. No rule can be read then, so the denial does not name it, and evidence of it convicts nobody.
func TestGuessWithoutBaseline(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		q := question(w.consent(5))
		w.decree(ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Withdraw})
		q.Views, q.Expect = []exchange.View{{Field: "marital_status", Mode: exchange.Compare}}, map[exchange.Field]string{"marital_status": "married"}
		a := must[exchange.Answer](t)(w.askWith("a guess", q))
		if !slices.Equal(a.Reasons, []exchange.Reason{{Code: exchange.DenyUndetermined}}) {
			t.Errorf("denied for %v", a.Reasons)
		}
		w.wantJudged(verify.GapFacts)
	})
}

// keep writes an evidence file with its trust file to where later versions read it.
func (w *world) keep(name string, file []byte) {
	w.t.Helper()
	dir := filepath.Join("..", "..", "..", "ledger", "verify", "testdata")
	w.ok(os.WriteFile(filepath.Join(dir, name+".zip"), file, 0o644))
	w.ok(os.WriteFile(filepath.Join(dir, name+"-trust.json"), must[[]byte](w.t)(w.trust().Encode()), 0o644))
}

// TestEvidenceWithoutGrounds: an exporter can leave out what a decision rested on; nobody takes
// that for a decision that was made again.
func TestEvidenceWithoutGrounds(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
		for i := range w.selection().Facts {
			s := w.selection()
			s.Facts = slices.Delete(s.Facts, i, i+1)
			if r, err := w.evidence(s); err != nil || *r.Entries[0].Decision != (verify.Decided{Why: verify.GapFacts}) {
				t.Errorf("without fact %d: %v", i, err)
			}
		}
		s := w.selection()
		s.Bodies = nil
		if r, err := w.evidence(s); err != nil || *r.Entries[0].Decision != (verify.Decided{Why: verify.GapSealed}) {
			t.Errorf("without the detail: %v", err)
		}
	})
}

// TestDeniedByOldRules: of a denial the ledger compares nothing. Whoever has the rules that
// were in force, or the consent that the holder left out, puts them into the file, and the
// denial is not proven; what came a moment before it convicts nobody.
func TestDeniedByOldRules(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, test := range map[string]struct {
		reason exchange.Reason
		basis  func(w *world, b *ledger.Basis) (newer uint64) // returns what the holder passed over
	}{
		"rules that were replaced": {exchange.Reason{Code: exchange.DenyField, Detail: "spouse_name value"}, func(w *world, b *ledger.Basis) uint64 {
			newer := b.At(ledger.SlotHolderRules).Version
			b.At(ledger.SlotHolderRules).Version--
			return newer - 1
		}},
		"no consent": {exchange.Reason{Code: exchange.DenyNoAuthority}, func(_ *world, b *ledger.Basis) uint64 {
			newer := b.At(ledger.SlotAuthority).Version
			*b.At(ledger.SlotAuthority) = ledger.Ref{}
			return newer - 1
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := w.consent(5)
				w.publishRule(noSpouse...)
				w.publishRule()
				var newer uint64
				list := []exchange.Reason{test.reason}
				l := lie{refuse: true, body: func(b *ledger.Body) { b.Reasons = list }, response: func(_ *world, r *decision.Response) { r.Reasons = list },
					access: func(w *world, a *ledger.Access) { newer = test.basis(w, &a.Basis) }}
				w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
					return l.answer(ctx, w, msg)
				}
				judged := func(shown bool) verify.Reason {
					s := w.selection()
					if shown {
						s.Proofs = append(s.Proofs, must[exchange.LedgerProof](t)(w.sites[holder].ledger.Proof(t.Context(), newer)))
					}
					r, err := w.evidence(s)
					if err == nil && !r.Entries[len(r.Entries)-1].Decision.Judged {
						t.Errorf("not judged: %+v", r.Entries)
					}
					return r.Reason
				}
				must[exchange.Answer](t)(w.askWith("at once", question(id)))
				if why := judged(true); why != "" {
					t.Errorf("what came a moment before convicts: %s", why)
				}
				w.pass(10 * time.Minute)
				must[exchange.Answer](t)(w.askWith("long after", question(id)))
				if without, with := judged(false), judged(true); without != "" || with != verify.ReasonBasis {
					t.Errorf("%q without the newer fact, %q with it", without, with)
				}
				if r, err := verify.Run(w.ranged(0), w.trust(), rejudge.New()); r.Reason != verify.ReasonBasis || len(r.Wrong) != 1 {
					t.Errorf("in a range: %v", err)
				}
			})
		})
	}
}

// TestLiesInEvidence: a holder that decided otherwise than its rules, or on something else,
// is found out by who has nothing but the evidence file and the trust file. Its answer was
// taken by the asking department, whose node cannot know the holder's rules.
func TestLiesInEvidence(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	older := func(w *world, slot ledger.Slot, a *ledger.Access) { a.Basis.At(slot).Version-- }
	denies := func(code exchange.Code, detail string) lie {
		list := []exchange.Reason{{Code: code, Detail: detail}}
		return lie{refuse: true, body: func(b *ledger.Body) { b.Reasons = list }, response: func(_ *world, r *decision.Response) { r.Reasons = list }}
	}
	for name, test := range map[string]struct {
		lie   lie
		views []exchange.View // none are the usual ones, which the rules permit
		want  verify.Reason
	}{
		"allowed against the rules":           {views: []exchange.View{value("registered_on")}, want: verify.ReasonDecision},
		"denied against the rules":            {lie: lie{refuse: true}, want: verify.ReasonDecision},
		"denied for reasons of its own":       {lie: denies(exchange.DenyField, "registered_on value"), views: []exchange.View{value("registered_on")}, want: verify.ReasonDecision},
		"denied for a limit that no rule has": {lie: denies(exchange.DenyExhausted, "per_officer_day"), want: verify.ReasonDecision},
		"another rule":                        {lie: lie{body: func(b *ledger.Body) { b.Rule = "marriage-02" }}, want: verify.ReasonDecision},
		"rules that one has signed": {want: verify.ReasonRules, lie: lie{access: func(w *world, a *ledger.Access) {
			change := w.bundle(w.t, holder, 2, "marriage.yaml", ruleText)
			s, _, err := rule.DecodeSigned(change.Content)
			w.ok(err)
			s.Signatures = s.Signatures[:1]
			change.Content = must[[]byte](w.t)(s.Encode())
			w.publish(holder, change)
			*a.Basis.At(ledger.SlotHolderRules) = w.factRef(ledger.FactRules, string(holder))
		}}},
		"a denial on another fact": {lie: lie{refuse: true, access: func(w *world, a *ledger.Access) { older(w, ledger.SlotHolderRules, a) }}, want: ""},
		"a denial that leaves out the consent": {lie: lie{refuse: true, access: func(_ *world, a *ledger.Access) { *a.Basis.At(ledger.SlotAuthority) = ledger.Ref{} }},
			want: verify.ReasonDecision},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
					return test.lie.answer(ctx, w, msg)
				}
				q := question(w.consent(5))
				if test.views != nil {
					q.Views = test.views
				}
				must[exchange.Answer](t)(w.askWith("k", q))
				r, err := w.evidence(w.selection())
				if test.want == "" { // it names a leaf that is no such fact: nothing can be shown
					if err != nil || r.Entries[0].Decision.Why != verify.GapFacts {
						t.Errorf("%v, %+v", err, r.Entries)
					}
					return
				}
				if r.Reason != test.want || r.Proven {
					t.Errorf("%v, want %s", err, test.want)
				}
				if r, err := verify.Run(w.ranged(0), w.trust(), rejudge.New()); r.Reason != test.want || len(r.Wrong) != 1 {
					t.Errorf("in a range: %v, want %s", err, test.want)
				}
			})
		})
	}
}
