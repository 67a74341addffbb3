package broker

import (
	"bytes"
	"context"
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
	"xinqiao/exchange/internal/recovery"
	"xinqiao/ledger/store"
)

// detailsFunc carries a restored node's requests for details.
type detailsFunc func(to exchange.Dept, request []byte) ([]byte, error)

func (f detailsFunc) Details(_ context.Context, to exchange.Dept, request []byte) ([]byte, error) {
	return f(to, request)
}

// restore deletes a department's records of some kinds and runs the recovery. edit may change each response.
func (w *world) restore(dept exchange.Dept, edit func([]byte), kinds ...string) {
	w.t.Helper()
	s := w.sites[dept]
	for _, kind := range kinds {
		delete(s.store.rows, kind)
	}
	w.ok(recovery.Schedule(s.broker.db, 0))
	s.broker.Recovery().Run(w.t.Context(), detailsFunc(func(to exchange.Dept, request []byte) ([]byte, error) {
		response := must[[]byte](w.t)(w.sites[to].broker.Recovery().Details(w.t.Context(), dept, request))
		edit(response)
		return response, nil
	}))
}

func TestRecovery(t *testing.T) {
	t.Parallel()
	c, unchanged := newCast(t), func([]byte) {}
	for name, scenario := range map[string]func(*testing.T, *world){
		"only the other party gets a detail, and not after its erasure": func(t *testing.T, w *world) {
			a := must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
			h := w.sites[holder].broker
			sealed, _, err := h.party.Bodies.Get(party.BodyKey(holder, entryOf(t, a)))
			w.ok(err)
			sent := func(to exchange.Dept) bool {
				request := canon.MustMarshal(map[int][]uint64{1: {0, 1 << 40, a.Receipt.Index}})
				return bytes.Contains(must[[]byte](t)(h.Recovery().Details(t.Context(), to, request)), sealed)
			}
			if !sent(asker) || sent("gongan") {
				t.Errorf("sent to the requester: %t, to a third department: %t", sent(asker), sent("gongan"))
			}
			if w.erase(asker, entryOf(t, a)); sent(asker) {
				t.Error("an erased detail is sent")
			}
			if _, err := h.Recovery().Details(t.Context(), asker, []byte("no CBOR")); !exchange.Is(err,
				exchange.Invalid) {
				t.Errorf("a malformed request: %v", err)
			}
		},
		"an altered detail restores nothing": func(t *testing.T, w *world) {
			id := w.consent(5)
			w.wantCodes(w.refused(id))
			w.restore(asker, func(b []byte) { b[len(b)-1] ^= 1 }, store.KindBody, store.KindAuthority)
			if _, err := w.askWith("k", question(id)); exchange.AsError(err).Code != exchange.CodeLost {
				t.Errorf("got %v, want %s", err, exchange.CodeLost)
			}
			w.restore(asker, unchanged)
			w.wantCodes(w.refused(id))
		},
		"a holder gets its pending confirmations back": func(t *testing.T, w *world) {
			w.strict()
			id := w.consent(5)
			w.wantCodes(w.refused(id), unconfirmed()...)
			w.restore(holder, unchanged, store.KindBody, store.KindInquiry)
			if !slices.ContainsFunc(w.inquiries(holder), func(q exchange.Inquiry) bool { return q.ID == id }) {
				t.Error("the person is no longer to be asked")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, scenario)
		})
	}
}
