//go:build long

package verify

import (
	"bytes"
	"slices"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// What is checked at a time ends within a frame, too.
func TestALongRangeIsReadInPieces(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	view := ledger.Entry{Kind: ledger.KindView, Author: "gongan", View: &ledger.Viewing{Action: "search", Body: gm.Digest{4}}}
	for w.tree.Size() <= walkLeaves {
		w.add(t, slices.Repeat([]ledger.Entry{view}, ledger.MaxFrameEntries)...)
	}
	var long []ledger.Entry
	first := w.tree.Size()
	for i := range uint64(6) {
		e, _ := access(t, exchange.Allowed, "11010119900307000X")
		body, commitment, err := ledger.Body{Request: make([]byte, walkBytes/3)}.Encode(engine)
		if err != nil {
			t.Fatal(err)
		}
		e.Access.Body, w.body[first+i] = commitment, body
		long = append(long, e)
	}
	w.add(t, long...)
	file := exported(t, w, w.rangeOf(t, Range{0, w.tree.Size()}, w.body))
	told := 0
	r, err := Check(bytes.NewReader(file), int64(len(file)), w.trust(), Options{Progress: func(done, total uint64) {
		if told++; total != w.tree.Size() || done > total {
			t.Errorf("%d of %d", done, total)
		}
	}})
	if err != nil || r.Range.Entries() != w.tree.Size() || told < 3 {
		t.Errorf("%d pieces, %v", told, err)
	}
	s := w.rangeOf(t, Range{0, w.tree.Size()}, w.body)
	parts := w.parts(s.Range, w.body)
	parts[first+5] = parts[first+4]
	if _, err := Run(exported(t, w, given(s, parts)), w.trust(), nil); reason(err) != ReasonRange {
		t.Errorf("an entry twice, in two pieces: %v", err)
	}
}

// given has an exporter give other parts than it has.
func given(s RangeSelection, parts []Part) RangeSelection {
	s.Parts = func(put func(Part) error) error {
		for _, p := range parts {
			if err := put(p); err != nil {
				return err
			}
		}
		return nil
	}
	return s
}

// Whatever byte of the file changes, it is not proven, and never "not a zip".
func TestEveryFlippedByteOfTheFileIsNotProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	archive, trust := w.evidence(t), w.trust()
	each(t, len(archive), func(i int) {
		bad := bytes.Clone(archive)
		bad[i] ^= 1 << (i % 8)
		r, err := Run(bad, trust, nil)
		if err == nil || r.Proven || reason(err) == "" || r.Reason != reason(err) {
			t.Errorf("byte %d of %d: proven %v, %v", i, len(archive), r.Proven, err)
		}
	})
}
