package ledger

import (
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// maxDue is how many frames may wait for their second verdict here: a tenth of a
// second's work, so that checkpoints and the disk are not further behind. At the bound
// the watermark waits, and with it whoever appends; were it higher, a busy machine would
// refuse entries because the disk is behind (maxFlushLag) instead of slowing them down.
const maxDue = 64

// scrutiny says which nodes, besides the leader before it proposes, verify a frame with the second engine.
type scrutiny struct {
	everywhere bool // it has an entry that every node acts on
	consents   bool // it has an authority record or a case, which only their provider decides by
	provider   bool // this node is such a provider
	chosen     bool // it has other entries, which one witness verifies
}

// scrutinyOf looks at the leaves of the frame that the first of items began.
func scrutinyOf(items []newLeaf, self exchange.Dept) (need scrutiny) {
	for _, item := range items {
		switch e := item.entry; {
		case item.leaf.Frame != items[0].leaf.Frame:
			return need
		case e.Kind == KindFact && e.Fact.Type.perDay():
			need.consents, need.provider = true, need.provider || e.Fact.Provider == self
		case e.Kind.controls():
			need.everywhere = true
		default:
			need.chosen = true
		}
	}
	return need
}

// due is a frame that the first engine accepts and whose second verdict this node
// has to give.
type due struct {
	index uint64 // of its first leaf
	frame *parsedFrame
	key   gm.PublicKey
}

// owe puts a frame in line for its second verdict. The watermark may pass it when
// owe has returned.
func (l *Ledger) owe(d *due) {
	l.mu.Lock()
	l.owed = append(l.owed, d.index)
	l.mu.Unlock()
	select {
	case l.seconds <- d:
	case <-l.stop:
	case <-l.halt:
	}
}

// settled is the leaf below which no frame is owed a second verdict: what this
// node cosigns, writes to disk, and hands on of others' entries lies there. So a
// restart gives every verdict that was still due. The caller holds mu.
func (l *Ledger) settled() uint64 {
	if len(l.owed) > 0 {
		return min(l.owed[0], l.verified)
	}
	return l.verified
}

// secondLoop gives the second verdicts one after the other, beside the watermark:
// each costs more than the whole way of a lone entry, and on one thread they leave
// the others to it.
func (l *Ledger) secondLoop() {
	for {
		select {
		case <-l.stop:
			return
		case <-l.halt:
			return
		case d := <-l.seconds:
			l.secondVerdict(d)
			l.mu.Lock()
			l.owed = l.owed[1:]
			l.wake()
			l.mu.Unlock()
		}
	}
}

// secondVerdict marks the frame as disputed when the second engine refuses what
// the first has accepted.
func (l *Ledger) secondVerdict(d *due) {
	if l.cfg.Second.Verify(d.key, gm.Preimage(DomainFrame, d.frame.record.Body), d.frame.record.Sig) {
		return
	}
	l.dispute(d.frame, true, false)
}
