//go:build long && !race

package simulation

import "slices"

// This file is the model of people's own requests, and of those who act for them.

// A pair is somebody who acts, or wants to act, for a child.
type pair struct{ actor, child person }

// A family is what a register says about a child, who may have come of age.
type family struct {
	register item
	parent   person
	adult    bool
}

type block struct {
	pair
	id, register string
	lifted       bool
}

// An act is on the lists of both its people.
type act struct {
	pair
	kind   string // "portal" or "consent"
	stored int
}

// A proof is a person's signature for one fetch.
type proof struct {
	record
	credentials map[string]any
	expires     int64 // Unix time
	used        bool
	doubtful    bool // the centre has restarted, or an attempt has failed
}

// A correction is a person's request about a value or an absence.
type correction struct {
	record
	id, state, reason string
	found             bool
	wrong             []*value // those in force when it was filed
	proposed          *value
	access            uint64 // the fetch that it disputes
	stored            int
}

// isUnchanged reports whether the source still has what a correction disputes.
func (m *model) isUnchanged(c *correction) bool {
	return slices.Equal(c.wrong, m.valuesOf(c.record, "valid"))
}

// maxUnconfirmed is how often the portal tells one person "not confirmed" in a day.
const maxUnconfirmed = 10

func (m *model) blocksInForce() []*block {
	return filter(m.blocks, func(b *block) bool { return !b.lifted })
}

func (m *model) isProtected(child person) bool {
	return slices.ContainsFunc(m.blocksInForce(), func(b *block) bool { return b.child == child })
}

// checkGuardian says whether a guardian's consent may be used now.
func (m *model) checkGuardian(b *basis) *prohibition {
	if b.onPaper && m.isProtected(b.person) {
		return &prohibition{revoked, "the consent rests on paper alone, and the child has a block"}
	}
	return m.checkPair(pair{b.guardian, b.person}, b.onPaper)
}

// checkAddressee says whether a message about a consent may name its guardian.
func (m *model) checkAddressee(b *basis) *prohibition {
	if p := m.checkGuardian(b); p != nil && p.invariant == revoked {
		return &prohibition{revoked, "a blocked parent is addressed"}
	}
	return nil
}

// checkPair says whether somebody may act for a child now.
func (m *model) checkPair(p pair, onPaper bool) *prohibition {
	switch f := m.families[p.child]; {
	case slices.ContainsFunc(m.blocksInForce(), func(b *block) bool { return b.pair == p }):
		return &prohibition{revoked, "the pair is blocked"}
	case onPaper && !m.isProtected(p.child):
		return nil
	case onPaper && f.parent != p.actor:
		return &prohibition{revoked, "paper is enough for a child with a block"}
	case f.parent != p.actor:
		return &prohibition{entitled, "no register lists the parent"}
	case f.adult:
		return &prohibition{entitled, "the child is 18"}
	}
	return nil
}

// keyLife is the number of hours for which a node knows an idempotency key.
const keyLife = 14 * 24

// narrow notes that a consent has lost its fields with a value or, otherwise, most of its time.
func (m *model) narrow(b *basis, byField bool) {
	m.epoch++
	b.stored = m.step
	b.narrowed = byField
	if !byField {
		b.expires = m.hour + shortLife
	}
}

// noteReply notes what a holder has recorded about an application.
func (m *model) noteReply(b *basis, given bool) {
	b.unconfirmed = !given
	if !given {
		b.withdrawn = true
		m.disowned[b.record] = true
	}
}

// checkProof says whether a proof opens a record at a time.
func checkProof(p *proof, r record, now int64) *prohibition {
	switch {
	case p.record != r:
		return &prohibition{entitled, "the proof is for another person or item"}
	case p.used:
		return &prohibition{revoked, "the proof has been used"}
	case now > p.expires:
		return &prohibition{entitled, "the proof has expired"}
	}
	return nil
}
