package broker

import (
	"io"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/rule"
)

func (w *world) revokeOtherLicence() {
	w.t.Helper()
	other := licence.StatusChange{Material: ledger.NewID(), State: exchange.LicenceRevoked}
	w.ok(w.sites[holder].broker.licences.PublishStatus(w.t.Context(), []licence.StatusChange{other}))
}

// reissue has the sharing authority set a fact to a new version with the same content.
func (w *world) reissue(typ ledger.FactType, dept exchange.Dept) {
	w.t.Helper()
	var f *ledger.Fact
	w.ok(w.sites[holder].ledger.Read(w.t.Context(), func(v *ledger.View) error {
		f = v.Fact(typ, string(dept))
		return nil
	}))
	w.decree(ledger.FactChange{Type: typ, Key: f.Key, Action: ledger.Set, Content: f.Content, Replaces: f.Version})
}

// unrelatedChanges replace each department-wide fact of a basis without affecting the test request.
func unrelatedChanges(limits ...string) map[string]func(*world) {
	return map[string]func(*world){
		"status":           (*world).revokeOtherLicence,
		"roster":           func(w *world) { w.strike(asker, boss) },
		"rules":            func(w *world) { w.publishRule(append(limits, "remarks: mask", "remarks: never")...) },
		"baseline":         func(w *world) { w.reissue(ledger.FactBaseline, exchange.Authority) },
		"holder member":    func(w *world) { w.reissue(ledger.FactMember, holder) },
		"requester member": func(w *world) { w.reissue(ledger.FactMember, asker) },
		"review": func(w *world) {
			review := catalogue.Review{Suite: gm.Suite, Seen: []gm.Digest{{1}}}
			w.object(must[[]byte](w.t)(review.Encode()))
		},
		"restrictions": func(w *world) {
			w.publish(asker, w.bundle(w.t, asker, 2, rule.RestrictionsFile, restrictionsText(asker)))
		},
	}
}

// Whenever an unrelated fact changes, a single-read consent yields its response and every counter moves by one.
func TestUnrelatedChangeUsesNoRead(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	limits := []string{"per_case: 10", "per_case: 2, per_officer_day: 2"}
	for name, change := range unrelatedChanges(limits...) {
		for point, at := range map[string]exchange.Dept{"holder-after-outbox": holder, "holder-after-append": holder,
			"requester-after-reply": asker, "requester-after-store": asker} {
			t.Run(name+"/"+point, func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					w.publishRule(limits...)
					first, next, last := w.consent(1), w.consent(1), w.consent(1)
					w.sites[at].once(point, func() { change(w) })
					for range 2 { // the second call fetches the stored response
						if a := must[exchange.Answer](t)(w.askWith("first", question(first))); len(a.Fields) != 2 {
							t.Fatalf("%v because of %v", a.Outcome, a.Reasons)
						}
					}
					if n := w.released(other); n != 1 {
						t.Errorf("%d committed accesses, want 1", n)
					}
					w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("next", question(next))).Reasons))
					denied := must[exchange.Answer](t)(w.askWith("last", question(last)))
					w.wantCodes(policy.Codes(denied.Reasons), exchange.DenyExhausted)
				})
			})
		}
	}
}

func TestUnrelatedChangeKeepsDownload(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, _, _ := w.withScan()
		file := must[*Copy](t)(w.sites[asker].broker.Copy(t.Context(), "counter", a.ID, scanned))
		for _, change := range unrelatedChanges() {
			change(w)
		}
		w.ok(file.WriteFrom(t.Context(), io.Discard, 0))
	})
}

// A response that is lost on its way is sent again from the outbox, unless a change affects it.
func TestResendAfterChange(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, test := range map[string]struct {
		change func(w *world, licence string)
		resent bool
	}{
		"nothing else":      {func(*world, string) {}, true},
		"longer retention":  {func(w *world, _ string) { w.publishRule("P30D", "P1Y") }, true},
		"shorter retention": {func(w *world, _ string) { w.publishRule("P30D", "P1D") }, false},
		"field closed":      {func(w *world, _ string) { w.publishRule(noSpouse...) }, false},
		"operator struck":   {func(w *world, _ string) { w.strike(asker, handler) }, false},
		"licence revoked":   {func(w *world, id string) { w.changeLicence(id, exchange.LicenceRevoked) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				w.licences()
				licence := w.issueLicence(licenceForm("A1", "married"))
				msg := w.signed(w.members[asker], w.request(question(w.consent(1))))
				first := w.replyTo(msg)
				w.revokeOtherLicence()
				test.change(w, licence.ID)
				w.sites[holder].restart()
				again := w.replyTo(msg)
				if (again.Entry == first.Entry) != test.resent || (again.Sealed != nil) != test.resent {
					t.Errorf("entry %s after %s, %d sealed bytes", again.Entry, first.Entry, len(again.Sealed))
				}
			})
		})
	}
}

// An outbox record from before revalidation has no terms, so any change brings a new decision.
func TestOutboxRecordWithoutTermsGetsNewDecision(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		q := w.request(question(w.consent(3)))
		msg := w.signed(w.members[asker], q)
		w.replyTo(msg)
		key := outboxKey(asker, q.ID, gm.Digest{}, false)
		p, _, err := w.sites[holder].broker.outbox(key)
		w.ok(err)
		p.Terms = nil
		w.ok(w.sites[holder].store.Put(store.KindOutbox, key, canon.MustMarshal(p)))
		w.revokeOtherLicence()
		if r := w.replyTo(msg); r.Sealed == nil || w.released(holder) != 2 {
			t.Errorf("%d sealed bytes, %d accesses", len(r.Sealed), w.released(holder))
		}
	})
}

func TestChangesDuringRevalidation(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		s, q := w.sites[holder], w.request(question(w.consent(1)))
		sent := w.replyTo(w.signed(w.members[asker], q))
		receipt := must[ledger.Receipt](t)(s.ledger.Receipt(t.Context(), sent.Entry))
		attempts := 0
		var verdict error
		w.ok(s.broker.revalidator.revalidate(t.Context(), q, responseTerms{}, func(basis ledger.Basis) bool {
			if attempts++; attempts < 10 {
				w.revokeOtherLicence()
			}
			verdict = s.ledger.Release(receipt.Revalidated(basis), ledger.OwnNode, w.engine.Sum(sent.Sealed))
			return verdict == nil
		}))
		if attempts != 10 || verdict != nil {
			t.Errorf("after %d attempts, want 10: %v", attempts, verdict)
		}
	})
}

func (w *world) replyTo(msg []byte) (r reply) {
	w.t.Helper()
	w.ok(canon.Unmarshal(must[[]byte](w.t)(w.sites[holder].broker.Answer(w.t.Context(), asker, msg)), &r))
	return r
}
