package detect

import (
	"testing"

	"xinqiao/ledger"
)

// resume restarts the detector from a snapshot, and replays the entries from an index on.
func (s *site) resume(snapshot []byte, from int) *site {
	var err error
	s.Detector, err = New(s.cfg)
	s.ok(err)
	s.ok(s.Restore(snapshot))
	for _, verified := range s.entries[from:] {
		s.open(verified)
		s.deliver(verified)
	}
	s.ok(s.Process(s.t.Context()))
	return s
}

func TestSnapshotContinuesTheRules(t *testing.T) {
	s := newSite(t).start()
	s.read(6)
	snapshot, err := s.Snapshot()
	s.ok(err)
	s.read(2)
	s.resume(snapshot, 4).wants() // two of the entries are in the snapshot already
	s.access(ledger.Committed)
	s.resume(snapshot, 4).wants("open case-subjects 9")
	if err := s.Restore(snapshot[:len(snapshot)/2]); err == nil {
		t.Error("half a snapshot was accepted")
	}
}

func TestSeenSetIsBounded(t *testing.T) {
	var s seenSet
	const far = 64 * seenWords
	for _, step := range []struct {
		index uint64
		fresh bool
	}{{70, true}, {70, false}, {3, true}, {far, true}, {4, false}, {70, false}, {71, true}, {9 * far, true},
		{far + 1, false}, {9*far - 1, true}} {
		if got := s.add(step.index); got != step.fresh || len(s.Words) > seenWords {
			t.Errorf("add(%d) = %t, with %d words", step.index, got, len(s.Words))
		}
	}
}
