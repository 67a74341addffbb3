package broker

import (
	"context"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

// signBatch returns q as each of the two leaves of a batch that the handler has signed.
func (s pens) signBatch(w *world, q exchange.Question, at time.Time) (first, second exchange.Question) {
	salts := [2][32]byte{{1}, {2}}
	var leaves [2]gm.Digest
	for i, salt := range salts {
		leaves[i] = merkle.LeafHash(w.engine, slices.Concat(salt[:], q.BatchLeaf()))
	}
	root := merkle.Root(w.engine, leaves[:])
	statement := exchange.BatchStatement(origin, asker, root, q.Operator, q.Supervisor, handler, at)
	sig := must[gm.Signature](w.t)(w.engine.Sign(s[handler], gm.Preimage("xinqiao/batch/v1", statement)))
	q.Signatures = []exchange.Signature{{By: handler, At: at, Value: sig.ASN1()}}
	first, second = q, q
	first.Batch = &exchange.BatchProof{Root: root, Salt: salts[0], Size: 2, Path: [][32]byte{leaves[1]}}
	second.Batch = &exchange.BatchProof{Root: root, Salt: salts[1], Index: 1, Size: 2, Path: [][32]byte{leaves[0]}}
	return first, second
}

func TestBatchSignatures(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		keys := w.handOut()
		q := question(w.consent(9))
		ask := func(key string, q exchange.Question, want ...exchange.Code) {
			t.Helper()
			w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith(key, q)).Reasons), want...)
		}
		first, second := keys.signBatch(w, q, w.now())
		for name, change := range map[string]func(*decision.Request){
			"another case":     func(r *decision.Request) { r.Case.Case += "-2" },
			"another salt":     func(r *decision.Request) { r.Batch.Salt[0]++ },
			"another index":    func(r *decision.Request) { r.Batch.Index++ },
			"no path":          func(r *decision.Request) { r.Batch.Path = nil },
			"no proof":         func(r *decision.Request) { r.Batch = nil },
			"a later time":     func(r *decision.Request) { r.Operator.SignedAt++ },
			"a supervisor too": func(r *decision.Request) { r.Supervisor = &decision.OperatorProof{Operator: boss} },
			"another root": func(r *decision.Request) {
				r.Batch.Size, r.Batch.Path, r.Batch.Root = 1, nil, second.Batch.Path[0]
			},
		} {
			r, proof := w.request(first), *first.Batch
			r.ID, r.Batch = ledger.NewID(), &proof
			change(&r)
			reply := must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], r)))
			invalid := func(r exchange.Reason) bool {
				return r.Code == exchange.DenyUnsigned &&
					r.Detail == "signature"
			}
			if got := w.denial(reply).Reasons; !slices.ContainsFunc(got, invalid) {
				t.Errorf("%s: denied because of %v", name, got)
			}
		}
		ask("first", first)
		ask("first again", first, exchange.DenyUnsigned)
		first.Authority = w.consent(9)
		ask("first on another legal basis", first, exchange.DenyUnsigned)
		ask("second", second)

		late, _ := keys.signBatch(w, q, w.now().Add(-exchange.SignatureLife))
		ask("late", late, exchange.DenyUnsigned)
		w.publishRule("P30D", "P30D") // demands no signature
		ask("late, and not demanded", late)
		if r := w.request(late); r.Batch != nil || r.Operator.Signs() {
			t.Errorf("an expired signature is sent: %+v", r)
		}
	})
}

// answersSigned has the holder answer a request that sign has signed and change has then altered.
func answersSigned(sign func(pens, *world, exchange.Question) exchange.Question,
	change func(*decision.Request)) func(*world) {
	return func(w *world) {
		keys := w.handOut()
		w.invents(func(r *decision.Request) *keyring.Keyring {
			*r = w.request(sign(keys, w, r.Question()))
			change(r)
			return w.members[asker].keys
		})
	}
}

func signAlone(keys pens, w *world, q exchange.Question) exchange.Question {
	return keys.sign(w, q, handler, w.now())
}

func signInBatch(keys pens, w *world, q exchange.Question) exchange.Question {
	_, second := keys.signBatch(w, q, w.now())
	return second
}

// invents has the holder's node answer another request than the one that came, which it made up.
func (w *world) invents(change func(q *decision.Request) (by *keyring.Keyring)) {
	w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
		q := must[decision.Request](w.t)(local.ReadUnverified(msg))
		by := change(&q)
		return lie{}.answer(ctx, w, must[[]byte](w.t)(local.Sign(by, decision.DomainRequest, q)))
	}
}
