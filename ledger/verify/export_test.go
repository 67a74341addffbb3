package verify

import (
	"errors"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

func TestExportRefusesWhatCannotBeProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	about := w.story(t)
	for name, change := range map[string]func(*Selection){
		"nothing":             func(s *Selection) { s.Proofs = nil },
		"two tree sizes":      func(s *Selection) { s.Proofs[1].Size-- },
		"an entry twice":      func(s *Selection) { s.Proofs = append(s.Proofs, s.Proofs[0]) },
		"an author unknown":   func(s *Selection) { s.Certificates = s.Certificates[:0] },
		"an exporter unknown": func(s *Selection) { s.Exporter = "shuiwu" },
		"no checkpoint":       func(s *Selection) { s.Proofs[0].Checkpoint = "" },
		"a leaf that is none": func(s *Selection) { s.Proofs[0].Leaf = nil },
	} {
		s := w.selection(t, about)
		change(&s)
		if _, err := Export(engine, w.depts["minzheng"], s); !errors.Is(err, errSelection) {
			t.Errorf("%s: %v, want ErrSelection", name, err)
		}
	}
}

// A bad line in the note, from whoever gathered it, must not spoil the export.
func TestExportLeavesOutBadCosignatures(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.selection(t, w.story(t))
	n, err := checkpoint.Parse([]byte(s.Proofs[0].Checkpoint))
	if err != nil {
		t.Fatal(err)
	}
	lines := n.Cosignatures
	said := func(at time.Time) checkpoint.Cosignature { return cosignedAt(t, w.depts["gongan"], at, n.Checkpoint) }
	forged := lines[2]
	forged.Sig[0] ^= 1
	for what, bad := range map[string]checkpoint.Cosignature{"forged": forged, "of long ago": said(ledgerTime.Add(-time.Hour)), "of a time without certificate": said(ledgerTime.AddDate(9, 0, 0))} {
		n.Cosignatures = []checkpoint.Cosignature{lines[0], lines[1], bad, lines[0]}
		s.Proofs[0].Checkpoint = string(n.Encode())
		b, err := Export(engine, w.depts["minzheng"], s)
		if err != nil {
			t.Fatal(err)
		}
		if r, err := Run(b, w.trust(), nil); err != nil || len(r.Cosigners) != 2 {
			t.Errorf("%s: cosigners %v, %v", what, r.Cosigners, err)
		}
	}
}

// Proofs are gathered one by one, and in a ledger in use each may lead to another tree head.
func TestAllProofsLeadToTheNewestHead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	about := w.story(t)
	first := w.selection(t, about[:2])
	w.story(t)
	s := w.selection(t, about[2:])
	s.Proofs, s.Facts = append(first.Proofs, s.Proofs...), append(s.Facts, first.Facts...)
	again := 0
	if err := s.SameHead(func(index, size uint64) (exchange.LedgerProof, error) {
		again++
		if size != w.tree.Size() {
			t.Errorf("entry %d is to be proven to a tree of %d", index, size)
		}
		return w.proof(t, index, ""), nil
	}); err != nil {
		t.Fatal(err)
	}
	b, err := Export(engine, w.depts["minzheng"], s)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := Run(b, w.trust(), nil); err != nil || r.Size != w.tree.Size() || again != 2+len(first.Facts) {
		t.Errorf("size %d after %d proofs, %v", r.Size, again, err)
	}
}

// cosignedAt is a cosignature that says this time.
func cosignedAt(t *testing.T, d dept, at time.Time, n checkpoint.Checkpoint) checkpoint.Cosignature {
	t.Helper()
	c, err := checkpoint.Cosign(d, engine, string(d.Dept), d.Key, at, n)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
