package broker

import (
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// pens are people with keys of their own.
type pens map[exchange.Operator]*gm.PrivateKey

// handOut gives the asker's people keys, and has the holder's rule demand their signatures.
func (w *world) handOut() pens {
	w.t.Helper()
	keys := pens{}
	var people []authority.Operator
	for _, o := range []authority.Operator{{ID: handler, Role: "case_handler"}, {ID: reviewer, Role: "case_handler"}, {ID: boss, Role: policy.Supervisor}} {
		keys[o.ID] = must[*gm.PrivateKey](w.t)(gm.GenerateKey(rand.Reader))
		o.Key = keys[o.ID].Public()
		people = append(people, o)
	}
	w.hire(asker, people...)
	w.publishRule("dept: zhujian,", "dept: zhujian, signed: true,")
	return keys
}

// sign returns the question with a person's signature, as package client makes it.
func (s pens) sign(w *world, q exchange.Question, by exchange.Operator, at time.Time) exchange.Question {
	w.t.Helper()
	return s.signFor(w, origin, q, by, at)
}

func (s pens) signFor(w *world, ledger string, q exchange.Question, by exchange.Operator, at time.Time) exchange.Question {
	w.t.Helper()
	sig := must[gm.Signature](w.t)(w.engine.Sign(s[by], gm.Preimage("xinqiao/question/v1", q.Statement(ledger, asker, by, at))))
	q.Signatures = append(slices.Clip(q.Signatures), exchange.Signature{By: by, At: at, Value: sig.ASN1()})
	return q
}

// TestSignedQuestions: where the rule demands it, everybody whom the question names signs,
// each signature is good for one answer, and both parties have on record who did.
func TestSignedQuestions(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		keys := w.handOut()
		q := question(w.consent(9))
		ask := func(key string, q exchange.Question) []exchange.Code {
			return codesIn(must[exchange.Answer](t)(w.askWith(key, q)).Reasons)
		}
		w.wantCodes(ask("asserted", q), exchange.DenyUnsigned)
		signed := keys.sign(w, q, handler, w.now())
		w.wantCodes(ask("signed", signed))
		w.wantCodes(ask("signed", signed)) // the same answer again
		w.wantCodes(ask("signed", keys.sign(w, q, handler, w.now().Add(time.Second))))
		w.wantCodes(ask("used", signed), exchange.DenyUnsigned)
		w.sites[holder].restart()
		w.wantCodes(ask("used after a restart", signed), exchange.DenyUnsigned)

		q.Supervisor = boss
		one := keys.sign(w, q, handler, w.now())
		w.wantCodes(ask("the operator alone", one), exchange.DenyUnsigned)
		w.wantCodes(ask("both", keys.sign(w, one, boss, w.now())))
		var got [][]exchange.Operator
		for _, a := range w.accesses(asker) {
			for _, dept := range []exchange.Dept{holder, asker} {
				raw, ok, err := w.sites[dept].broker.member.Body(holder, a.id)
				if err != nil || !ok {
					t.Fatal(ok, err)
				}
				d, _, err := ledger.DecodeBody(w.engine, raw)
				w.ok(err)
				got = append(got, d.Signed)
			}
		}
		for i, want := range [][]exchange.Operator{nil, {handler}, {handler}, {handler}, {handler}, {handler, boss}} {
			if !slices.Equal(got[2*i], want) || !slices.Equal(got[2*i+1], want) {
				t.Errorf("entry %d: on record are the signatures of %v and %v, want %v", i, got[2*i], got[2*i+1], want)
			}
		}
		// Who has left asks nobody any more, with whatever signature.
		gone := keys.sign(w, question(q.Authority), handler, w.now().Add(2*time.Second))
		w.hire(asker, authority.Operator{ID: boss, Role: policy.Supervisor, Key: keys[boss].Public()})
		w.wantCodes(ask("gone", gone), exchange.DenyOperator, exchange.DenyUnsigned, exchange.DenyRequester)
	})
}

// TestSignatureOfAnotherQuestion: the requester's node refuses a signature that the holder
// would not take, whatever of the question is changed.
func TestSignatureOfAnotherQuestion(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		keys := w.handOut()
		id := w.consent(9)
		for name, change := range map[string]func(q *exchange.Question){
			"another name":      func(q *exchange.Question) { q.SubjectName = holderName },
			"another person":    func(q *exchange.Question) { q.Subject = stranger() },
			"another field":     func(q *exchange.Question) { q.Views = []exchange.View{value("marital_status"), value("registered_on")} },
			"fewer fields":      func(q *exchange.Question) { q.Views = q.Views[:1] },
			"another purpose":   func(q *exchange.Question) { q.Purpose = "social-subsidy" },
			"another matter":    func(q *exchange.Question) { q.Matter = "000714003000" },
			"another case":      func(q *exchange.Question) { q.Case = "ZJ-2026-0999" },
			"another authority": func(q *exchange.Question) { q.Authority = ledger.ID{1}.String() },
			"no authority":      func(q *exchange.Question) { q.Authority = "" },
			"a supervisor":      func(q *exchange.Question) { q.Supervisor = boss },
			"another operator":  func(q *exchange.Question) { q.Operator, q.Signatures[0].By = reviewer, reviewer },
			"a later time":      func(q *exchange.Question) { q.Signatures[0].At = q.Signatures[0].At.Add(time.Second) },
			"another signature": func(q *exchange.Question) {
				q.Signatures[0].Value = keys.sign(w, *q, reviewer, w.now()).Signatures[1].Value
			},
			"of a trial": func(q *exchange.Question) {
				q.Signatures = nil
				*q = keys.signFor(w, "trial.xinqiao.example/ledger", *q, handler, w.now())
			},
			"no signature": func(q *exchange.Question) { q.Signatures[0].Value = []byte("signed") },
			"an old one": func(q *exchange.Question) {
				*q = keys.sign(w, question(id), handler, w.now().Add(-exchange.SignatureLife))
			},
			"one of tomorrow": func(q *exchange.Question) { *q = keys.sign(w, question(id), handler, w.now().Add(24*time.Hour)) },
		} {
			q := keys.sign(w, question(id), handler, w.now())
			change(&q)
			_, err := w.askWith(rand.Text(), q)
			if e := exchange.AsError(err); !exchange.Is(err, exchange.Invalid) || e.Pointer != "/signatures/0" || e.Hint == "" {
				t.Errorf("%s: %v", name, err)
			}
		}
		if n := len(w.accesses(holder)); n != 0 {
			t.Errorf("%d entries", n)
		}
	})
}

// TestForgedSignatures: a requester's node that runs a program of its own gets no answer on
// what its people have not signed, also where nobody demands signatures.
func TestForgedSignatures(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		keys := w.handOut()
		w.publishRule("P30D", "P30D") // demands no signature
		honest := w.request(keys.sign(w, question(w.consent(9)), handler, w.now()))
		own := must[*gm.PrivateKey](t)(gm.GenerateKey(rand.Reader))
		for name, test := range map[string]struct {
			forge func(r *decision.Request)
			want  []exchange.Code
		}{
			"about another person": {func(r *decision.Request) { r.Subject = stranger() }, []exchange.Code{exchange.DenyUnsigned, exchange.DenyAuthScope}},
			"in another's name":    {func(r *decision.Request) { r.Operator.Operator = reviewer }, []exchange.Code{exchange.DenyOperator, exchange.DenyUnsigned, exchange.DenyRequester}},
			"with a key that the roster does not have": {func(r *decision.Request) {
				r.Operator.Key = authority.Key(own.Public().Bytes())
				r.Operator.Signature = must[gm.Signature](t)(w.engine.Sign(own, gm.Preimage(exchange.DomainStatement, r.Statement(&r.Operator))))
			}, []exchange.Code{exchange.DenyOperator, exchange.DenyRequester}},
			"without the key": {func(r *decision.Request) { r.Operator.Key = authority.Key{} }, []exchange.Code{exchange.DenyOperator, exchange.DenyUnsigned, exchange.DenyRequester}},
			"without its time": {func(r *decision.Request) { r.Operator.SignedAt = 0 },
				[]exchange.Code{exchange.DenyUnsigned}},
			"a time alone": {func(r *decision.Request) { r.Operator.Signature = gm.Signature{} }, []exchange.Code{exchange.DenyUnsigned}},
			"for an operator who signed as supervisor": {func(r *decision.Request) {
				r.Operator.Signature = must[gm.Signature](t)(w.engine.Sign(keys[boss], gm.Preimage(exchange.DomainStatement, r.Statement(&r.Operator))))
			}, []exchange.Code{exchange.DenyUnsigned}},
		} {
			r := honest
			r.ID = ledger.NewID()
			test.forge(&r)
			resp := w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r))))
			if got := codesIn(resp.Reasons); !slices.Equal(got, test.want) {
				t.Errorf("%s: denied because of %v, want %v", name, got, test.want)
			}
		}
		if n := w.sites[holder].source.opened(); n > 0 {
			t.Errorf("the source was opened %d times", n)
		}
	})
}

// TestSignatureOutlivesItsRequest: a question that could not be recorded in time is asked
// again with the same key and the same signature.
func TestSignatureOutlivesItsRequest(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		keys := w.handOut()
		q := keys.sign(w, question(w.consent(5)), handler, w.now())
		w.setFate(func(exchange.Dept) fate { return refuse })
		if a, err := w.askWith("k", q); err == nil {
			t.Fatalf("without a quorum: %v", a.Outcome)
		}
		w.setFate(nil)
		w.pass(entryWithin)
		if a := must[exchange.Answer](t)(w.askWith("k", q)); a.Outcome != exchange.Allowed {
			t.Errorf("denied: %v", a.Reasons)
		}
	})
}
