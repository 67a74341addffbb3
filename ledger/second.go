package ledger

import (
	"hash/crc32"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// This file decides where the second engine runs. DESIGN.md, "Second engine", has the argument.

// scrutiny is what this node's second engine does with a committed frame.
type scrutiny uint8

const (
	secondSkip     scrutiny = iota
	secondDeferred          // check it or a later frame of its chain, before cosigning or flushing it
	secondNow               // check it before the watermark passes
	secondStrict            // the same, and halt on a split verdict
)

// governs reports whether the entry needs both engines on every node.
func (e Entry) governs() bool {
	return e.Kind.controls() && (e.Kind != KindFact || !e.Fact.Type.perDay())
}

// scrutinyOf classifies the frame that the first of items begins.
func (l *Ledger) scrutinyOf(items []newLeaf) scrutiny {
	first, self := items[0], l.cfg.Self
	signedHere := l.vouched.signedHere(first.frame.hash)
	l.mu.RLock()
	defer l.mu.RUnlock()
	chained := l.state.chainsFramesAt(first.index)
	onlyFacts := true
	for _, item := range items {
		if item.leaf.Frame != first.leaf.Frame {
			break
		}
		e := item.entry
		if e.governs() || !chained && e.Fact != nil && e.Fact.Provider == self {
			return secondStrict
		}
		onlyFacts = onlyFacts && e.Fact != nil
	}
	switch author := first.frame.Dept; {
	case !chained:
		if !onlyFacts && frameWitness(l.state.witnesses(), first.frame.hash) == self {
			return secondNow
		}
	case author == exchange.Authority, author == self && !signedHere && !l.fenced(): // else the active host does
		return secondNow
	case chainWitness(l.state.witnesses(), author, first.leaf.Time) == self:
		return secondDeferred
	}
	return secondSkip
}

// frameWitness returns the witness that checks a frame without FeatureFrameChains. All versions agree on it.
func frameWitness(witnesses []exchange.Dept, frame gm.Digest) exchange.Dept {
	if len(witnesses) == 0 {
		return ""
	}
	return witnesses[(int(frame[0])<<16|int(frame[1])<<8|int(frame[2]))%len(witnesses)]
}

// chainWitness returns the witness that checks an author's frames at a ledger time. It modifies witnesses.
func chainWitness(witnesses []exchange.Dept, author exchange.Dept, unixMilli int64) exchange.Dept {
	others := slices.DeleteFunc(witnesses, func(d exchange.Dept) bool { return d == author })
	if len(others) == 0 {
		return author
	}
	turn := uint64(crc32.ChecksumIEEE([]byte(author))) + uint64(unixMilli/60_000)
	return others[turn%uint64(len(others))]
}

// due is a frame that the first engine accepts, and whose second verdict this node has deferred.
type due struct {
	index uint64 // of its first leaf
	frame *parsedFrame
	key   gm.PublicKey
}

// settled returns the number of leaves that need no more checks here. Only those are cosigned and flushed. The caller
// holds mu.
func (l *Ledger) settled() uint64 {
	if len(l.owed) > 0 {
		return min(l.owed[0].index, l.verified)
	}
	return l.verified
}

// settle gives all deferred verdicts, unless the first size leaves need none. If the engines agree, that costs one
// verification for each certificate.
func (l *Ledger) settle(size uint64) {
	l.settling.Lock()
	defer l.settling.Unlock()
	l.mu.RLock()
	owed := l.owed
	l.mu.RUnlock()
	if len(owed) == 0 || owed[0].index >= size {
		return
	}
	covered := map[gm.Digest]bool{} // by certificate
	for _, d := range slices.Backward(owed) {
		if f := d.frame; covered[f.Cert] || f.signedBy(l.cfg.Second, d.key) {
			covered[f.Cert] = true
		} else {
			l.dispute(f, true, false)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.owed = slices.Delete(l.owed, 0, len(owed))
}
