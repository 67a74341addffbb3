package broker

import (
	"context"
	"io"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger/store"
)

func TestNoFetchAfterRetention(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("P30D", "P1D")
		b, q := w.sites[asker].broker, question(w.consent(5))
		a := must[exchange.Answer](t)(w.askWith("k", q))
		withFile, _, _ := w.withScan()
		w.pass(24*time.Hour - time.Millisecond)
		w.ok(second(b.Answered(t.Context(), "counter", a.ID)))
		w.pass(time.Millisecond)
		w.consent(1)                           // brings the ledger to this time
		w.clock.Add(-time.Hour.Milliseconds()) // which counts, because it is later than the clock
		for name, err := range map[string]error{
			"by id":   second(b.Answered(t.Context(), "counter", a.ID)),
			"by key":  second(w.askWith("k", q)),
			"outcome": second(b.Outcome(t.Context(), "counter", a.ID)),
			"file":    second(b.Copy(t.Context(), "counter", withFile.ID, scanned)),
		} {
			if !exchange.Is(err, exchange.Expired) || exchange.AsError(err).Code != exchange.CodeReleaseLate {
				t.Errorf("%s: %v", name, err)
			}
		}
		w.clock.Add(time.Hour.Milliseconds())
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("new key", q)).Reasons))
	})
}

// Each node stops a download by itself once its catalogue no longer offers the field's value.
func TestNoPieceAfterNarrowing(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, _, part := w.withScan()
		file := must[*Copy](t)(w.sites[asker].broker.Copy(t.Context(), "counter", a.ID, scanned))
		item := catalogueOf(holder)[0]
		item.Version += 2
		for i, f := range item.Fields {
			if f.Name == scanned {
				item.Fields[i].Modes = []exchange.Mode{exchange.Exists}
			}
		}
		w.list(holder, 0, item)
		for name, err := range map[string]error{
			"holder":    second(w.sites[holder].broker.Piece(t.Context(), asker, w.pieceOf(a, part, 1))),
			"requester": writeWithoutHolder(w, file),
		} {
			if !exchange.Is(err, exchange.Denied) || exchange.AsError(err).Code != exchange.DenyUnknownItem {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// writeWithoutHolder downloads from a holder that no longer knows the file, so a denial can only be the requester's.
func writeWithoutHolder(w *world, file *Copy) error {
	w.ok(w.sites[holder].store.Delete(store.KindNamed, local.BodyKey(holder, file.answer.Entry)))
	return file.WriteFrom(w.t.Context(), io.Discard, 0)
}

// A repeated response and a chunk get no entry of their own, so a holder that is cut off could miss a withdrawal.
func TestHolderCatchesUpBeforeItReleasesAgain(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, _, part := w.withScan()
		_, key, err := w.sites[asker].broker.member.Signer("test")
		w.ok(err)
		msg := must[[]byte](t)(local.Sign(key, decision.DomainRequest, w.request(question(w.consent(5)))))
		b := w.sites[holder].broker
		w.ok(second(b.Answer(t.Context(), asker, msg)))
		w.ok(second(b.Answer(t.Context(), asker, msg)))
		b.member.CatchUp = func(context.Context) error { return &exchange.Error{Kind: exchange.Unavailable} }
		for name, err := range map[string]error{
			"response": second(b.Answer(t.Context(), asker, msg)),
			"chunk":    second(b.Piece(t.Context(), asker, w.pieceOf(a, part, 1))),
		} {
			if !exchange.Is(err, exchange.Unavailable) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
