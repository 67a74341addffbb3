package query

import "testing"

func TestBuildSavesRarely(t *testing.T) {
	const entries = 4_000_000
	p, saves := &progress{}, 0
	for delivered := uint64(0); delivered < entries; delivered += 1024 {
		if p.saveDue(delivered, true) {
			p.next, p.seen, saves = delivered, delivered, saves+1
		}
	}
	if saves != 7 || !p.saveDue(entries, false) {
		t.Errorf("%d saves during the build; want 7, and one after it", saves)
	}
	if p.erased.Store(p.seen + 1); !p.saveDue(p.seen+1, true) {
		t.Error("an erasure waits for the build")
	}
}
