package broker

import (
	"bytes"
	"slices"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// ranged is what the holder's node puts into an evidence file of everything from an entry on.
func (w *world) ranged(first uint64) []byte {
	w.t.Helper()
	s, l := w.selection(), w.sites[holder].ledger
	whole, next, err := l.Whole(w.t.Context(), first, 0)
	w.ok(err)
	fact := func(index uint64) (exchange.LedgerProof, error) { return l.Under(index, whole.Size) }
	rests := func(a *ledger.Access, b ledger.Body) ([]uint64, error) { return decision.Proving(w.engine, l, a, b) }
	var file bytes.Buffer
	_, err = verify.ExportRange(&file, w.engine, w.members[holder].keys, verify.RangeSelection{Range: verify.Range{First: first, Next: next}, Exporter: holder, Created: s.Created,
		Note: whole.Note, Edge: whole.Edge, Path: whole.Path, Certificates: s.Certificates, Rests: rests, Fact: fact,
		Parts: func(put func(verify.Part) error) error {
			var frame []byte
			for index := first; index < next; index++ {
				p, err := fact(index)
				if err != nil {
					return err
				}
				part := verify.Part{Leaf: p.Leaf, Body: s.Bodies[index]}
				if !bytes.Equal(p.Frame, frame) {
					part.Frame, frame = p.Frame, p.Frame
				}
				if err := put(part); err != nil {
					return err
				}
			}
			return nil
		}})
	w.ok(err)
	return file.Bytes()
}

// wantRange wants the whole ledger to be proven, and what became of judging each access again; also
// where the file begins with the first access, and has the facts from before.
func (w *world) wantRange(want ...verify.Gap) {
	w.t.Helper()
	judged := uint64(len(want)) - uint64(len(slices.DeleteFunc(slices.Clone(want), func(g verify.Gap) bool { return g == "" })))
	first := uint64(0)
	for l := w.sites[holder].ledger; ; first++ {
		if _, e, err := ledger.DecodeLeaf(must[[]byte](w.t)(l.Leaf(first))); err != nil || e.Access != nil {
			break
		}
	}
	for _, at := range []uint64{0, first} {
		r, err := verify.Run(w.ranged(at), w.trust(), rejudge.New())
		if err != nil || r.Range.Decisions.Judged != judged {
			w.t.Errorf("from entry %d on: %v, %+v, want %d decisions judged again", at, err, r, judged)
		}
	}
}

// TestRangeIsJudged keeps a file that xqverify's tests read.
func TestRangeIsJudged(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(5)
		must[exchange.Answer](t)(w.askWith("allowed", question(id)))
		w.publishRule(noSpouse...)
		must[exchange.Answer](t)(w.askWith("no field", question(id)))
		w.withdrawBy(asker, id)
		must[exchange.Answer](t)(w.askWith("withdrawn", question(id)))
		w.wantRange("", "", "")
		if golden.Rewriting() {
			w.keep("range", w.ranged(w.sites[holder].ledger.Size()/2))
		}
	})
}
