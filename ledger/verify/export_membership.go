package verify

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// Membership follows a ledger to write its membership history, with which the founding trust file proves evidence
// after members and certificates have changed. It is safe for concurrent use.
type Membership struct {
	engine    gm.Engine
	bootstrap int // frames of the genesis

	mu        sync.Mutex
	pool      certPool
	current   cosignerSet
	changes   []change
	authority []authorityLeaf
	needed    int      // the authority's frames up to the last one that changed a signer or a name
	own       []uint64 // entries by which departments changed their own certificates
	changed   time.Time
	waiting   []unapproved
	approvals []approval
}

type authorityLeaf struct {
	index uint64
	frame gm.Digest
	seq   int
}

// unapproved is a change of the signers that no recorded checkpoint approves yet.
type unapproved struct {
	at     int // in Membership.changes
	before cosignerSet
}

// approval is a clock entry whose checkpoint approves a change.
type approval struct {
	index uint64
	note  checkpoint.Note
}

// NewMembership returns a Membership for a ledger whose genesis has so many frames.
func NewMembership(e gm.Engine, genesisFrames int) *Membership {
	return &Membership{engine: e, bootstrap: genesisFrames, needed: genesisFrames, pool: certPool{},
		current: newCosignerSet()}
}

// Add takes the next verified leaf. It needs the authority's entries, facts about certificates, and clock entries.
func (m *Membership) Add(r ledger.Recorded) {
	e := r.Entry
	if e.Author != exchange.Authority && e.Clock == nil && (e.Fact == nil || e.Fact.Type != ledger.FactCert) {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	var last authorityLeaf
	if len(m.authority) > 0 {
		last = m.authority[len(m.authority)-1]
	}
	if e.Author == exchange.Authority {
		if last.frame != r.Leaf.Frame {
			last.seq++
		}
		m.authority = append(m.authority, authorityLeaf{r.Index, r.Leaf.Frame, last.seq})
	}
	if e.Clock != nil && len(m.waiting) > 0 {
		m.addClock(r.Index, e.Clock.Note)
	}
	if c, ok := m.pool.changeOf(m.engine, r); ok {
		m.addChange(c, last.seq, r.Leaf.At())
	}
}

func (m *Membership) addChange(c change, authorityFrame int, at time.Time) {
	if certs := m.current.certs[c.author]; len(certs) > 0 {
		c.signer = certs[0]
	}
	sameSigners := c.fact.Type == ledger.FactMember && c.fact.Action == ledger.Set && m.current.members[c.dept()]
	switch {
	case c.author != exchange.Authority:
		m.own, m.changed = append(m.own, c.index), at
		if m.current.pending[c.author] { // it becomes a witness
			m.waiting = append(m.waiting, unapproved{len(m.changes), m.current.clone()})
		}
	case authorityFrame > m.bootstrap && !sameSigners:
		m.needed, m.changed = authorityFrame, at
		m.waiting = append(m.waiting, unapproved{len(m.changes), m.current.clone()})
	case authorityFrame > m.bootstrap && memberName(m.changes, c.dept()) != memberName([]change{c}, c.dept()):
		m.needed = authorityFrame
		m.changed = at
	}
	m.current.apply(c)
	m.changes = append(m.changes, c)
}

func (m *Membership) addClock(index uint64, note []byte) {
	n, err := checkpoint.Parse(note)
	if err != nil {
		return
	}
	if first := m.approvedBy(n); first >= 0 {
		later := slices.DeleteFunc(m.waiting[first:], func(u unapproved) bool { return m.changes[u.at].index < n.Size })
		m.waiting, m.approvals = m.waiting[:first+len(later)], append(m.approvals, approval{index, n})
	}
}

// approvedBy returns the position of the first waiting change that a checkpoint approves, or -1. A change that stays
// unapproved does not hold up later ones, which a newer trust file can follow.
func (m *Membership) approvedBy(n checkpoint.Note) int {
	named := func(c checkpoint.Cosignature, fingerprint string) bool {
		return checkpoint.KeyHash(m.engine, c.Name, m.pool[fingerprint].Key) == c.KeyHash
	}
	signed := func(c checkpoint.Cosignature, fingerprint string) bool {
		by, statement := m.pool[fingerprint], checkpoint.Statement(c.Name, c.Time, n.Checkpoint)
		return named(c, fingerprint) && by.valid(c.Time) &&
			m.engine.Verify(by.Key, gm.Preimage(checkpoint.Domain, statement), c.Sig)
	}
	return slices.IndexFunc(m.waiting, func(u unapproved) bool {
		later := m.changes[u.at:]
		// Counting names first spares the signature checks for each clock entry after a change that stays unapproved.
		return later[0].index < n.Size && u.before.approves(n, later, named) && u.before.approves(n, later, signed)
	})
}

// Unapproved returns the index of the first change that no checkpoint on the ledger approves.
func (m *Membership) Unapproved() (index uint64, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.waiting) == 0 {
		return 0, false
	}
	return m.changes[m.waiting[0].at].index, true
}

// Approves reports whether recording the checkpoint would approve a change.
func (m *Membership) Approves(note []byte) bool {
	n, err := checkpoint.Parse(note)
	m.mu.Lock()
	defer m.mu.Unlock()
	return err == nil && m.approvedBy(n) >= 0
}

// Needs reports whether the history uses the clock entry at an index, which must then not be pruned.
func (m *Membership) Needs(index uint64) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.approvals, func(a approval) bool { return a.index == index })
}

// Complete reports whether the history leads to a head and includes every change. changed is the time of the last one.
func (m *Membership) Complete(head checkpoint.Note) (complete bool, changed time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	leaves := m.leaves(m.needed)
	unchanged := m.needed <= m.bootstrap && len(m.own) == 0
	complete = unchanged || leaves[len(leaves)-1] < head.Size &&
		(len(m.waiting) == 0 || m.approvedBy(head) == 0) &&
		!slices.ContainsFunc(m.approvals, func(a approval) bool { return a.note.Size > head.Size })
	return complete, m.changed
}

// leaves lists the history's entries up to one of the authority's frames.
func (m *Membership) leaves(frames int) []uint64 {
	list := slices.Clone(m.own)
	for _, a := range m.authority {
		if a.seq <= frames {
			list = append(list, a.index)
		}
	}
	slices.Sort(list)
	return list
}

// A Prover proves leaves and earlier trees to the tree of a size. *ledger.Ledger is one.
type Prover interface {
	Under(index, size uint64) (exchange.LedgerProof, error)
	Consistency(old, size uint64) ([]gm.Digest, error)
}

// History returns the membership history up to the head of a size, or nil if no signer had changed by then.
func (m *Membership) History(p Prover, size uint64) ([]byte, error) {
	return m.history(p, size, false)
}

// FullHistory is History, but has the founding members even if nothing has changed. It proves the members' names.
func (m *Membership) FullHistory(p Prover, size uint64) ([]byte, error) {
	return m.history(p, size, true)
}

func (m *Membership) history(p Prover, size uint64, full bool) ([]byte, error) {
	leaves, notes := m.upTo(size, full)
	var out bytes.Buffer
	var last []byte
	for _, index := range leaves {
		proof, err := p.Under(index, size)
		if err != nil {
			return nil, fmt.Errorf("membership history: entry %d: %w", index, err)
		}
		part := historyPart{Index: index, Leaf: proof.Leaf}
		if !bytes.Equal(proof.Frame, last) {
			part.Frame, last = proof.Frame, proof.Frame
		}
		for _, h := range proof.Path {
			part.Path = append(part.Path, gm.Digest(h))
		}
		if err := writePart(&out, part); err != nil {
			return nil, err
		}
	}
	for _, n := range notes {
		path, err := p.Consistency(n.Size, size)
		if err == nil {
			err = writePart(&out, historyPart{Note: n.Encode(), Path: path})
		}
		if err != nil {
			return nil, fmt.Errorf("membership history: checkpoint %d: %w", n.Size, err)
		}
	}
	return out.Bytes(), nil
}

// upTo returns the history's leaves and checkpoints in a tree of a size.
func (m *Membership) upTo(size uint64, full bool) (leaves []uint64, notes []checkpoint.Note) {
	m.mu.Lock()
	defer m.mu.Unlock()
	frames := m.needed
	i := slices.IndexFunc(m.authority, func(a authorityLeaf) bool { return a.index >= size })
	if i >= 0 && m.authority[i].seq <= frames {
		frames = m.authority[i].seq - 1 // only whole frames
	}
	if !full && frames <= m.bootstrap && (len(m.own) == 0 || m.own[0] >= size) {
		return nil, nil
	}
	leaves = slices.DeleteFunc(m.leaves(frames), func(index uint64) bool { return index >= size })
	for _, a := range m.approvals {
		if a.note.Size <= size {
			notes = append(notes, a.note)
		}
	}
	slices.SortStableFunc(notes, func(a, b checkpoint.Note) int { return cmp.Compare(a.Size, b.Size) })
	return leaves, notes
}
