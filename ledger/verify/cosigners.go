package verify

import (
	"maps"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// A change is a committed entry that sets or withdraws a membership, a department's certificates or the witnesses.
type change struct {
	index  uint64
	author exchange.Dept
	signer string // fingerprint of the certificate that signed its frame
	fact   *ledger.FactChange
	certs  []string // fingerprints of the signing certificates that it sets

	pending bool // the authority sets them for a member whose node has not run yet
}

func (c change) dept() exchange.Dept { return exchange.Dept(c.fact.Key) }

// certPool holds the signing certificates that changes list, by fingerprint. Being here does not make one trusted.
type certPool map[string]Certificate

// changeOf returns the change that a leaf makes, if any, without its signer. It adds the certificates to the pool.
func (pool certPool) changeOf(e gm.Engine, r ledger.Recorded) (c change, ok bool) {
	f := r.Entry.Fact
	if f == nil || r.Leaf.Result != ledger.Committed ||
		f.Type != ledger.FactMember && f.Type != ledger.FactCert && f.Type != ledger.FactWitnesses {
		return c, false
	}
	c = change{index: r.Index, author: r.Entry.Author, fact: f}
	if certs, err := ledger.DecodeCerts(f.Content); f.Type == ledger.FactCert && err == nil {
		c.pending = certs.Pending && c.author == exchange.Authority
		for _, pair := range certs.Pairs() {
			fingerprint := Fingerprint(e, pair.Sign)
			c.certs = append(c.certs, fingerprint)
			id, _ := cert.Inspect(pair.Sign) // a malformed certificate has no key, and so verifies nothing
			pool[fingerprint] = Certificate{Dept: c.dept(), DER: pair.Sign, Key: id.Key}
		}
	}
	return c, true
}

// A cosignerSet is the members at one point of the ledger, with the certificates under which they may cosign.
type cosignerSet struct {
	members map[exchange.Dept]bool
	pending map[exchange.Dept]bool // members that are not witnesses yet
	certs   map[exchange.Dept][]string
	named   []exchange.Dept // as witnesses
	quorum  int             // zero means checkpoint.Quorum of the witnesses
}

func newCosignerSet() cosignerSet {
	return cosignerSet{members: map[exchange.Dept]bool{}, pending: map[exchange.Dept]bool{},
		certs: map[exchange.Dept][]string{}}
}

// cosigners returns the set that the trust file pins.
func (t Trust) cosigners() cosignerSet {
	s := newCosignerSet()
	s.quorum = t.Quorum
	for _, m := range t.Members {
		s.members[m.Dept], s.certs[m.Dept] = true, m.Certificates
	}
	return s
}

func (s cosignerSet) clone() cosignerSet {
	return cosignerSet{maps.Clone(s.members), maps.Clone(s.pending), maps.Clone(s.certs), s.named, s.quorum}
}

func (s *cosignerSet) apply(c change) {
	switch {
	case c.fact.Type == ledger.FactWitnesses:
		s.named, _ = ledger.DecodeWitnesses(c.fact.Content) // a withdrawal names none
		clear(s.pending)
	case c.fact.Type == ledger.FactCert:
		s.certs[c.dept()], s.pending[c.dept()] = c.certs, c.pending
	case c.fact.Action == ledger.Set:
		s.members[c.dept()] = true
	default:
		delete(s.members, c.dept())
		clear(s.pending)
	}
}

// approves reports whether a quorum of the set has cosigned the note. later are the changes since the set was formed:
// a member's own renewals among them need nobody's approval, so the renewed certificates count too. valid checks one
// cosignature under the certificate with a fingerprint.
func (s cosignerSet) approves(n checkpoint.Note, later []change, valid func(checkpoint.Cosignature, string) bool) bool {
	certs := maps.Clone(s.certs)
	for _, c := range later {
		if c.index < n.Size && c.author == c.dept() && slices.Contains(certs[c.author], c.signer) {
			certs[c.author] = slices.Concat(c.certs, certs[c.author])
		}
	}
	pending := func(dept exchange.Dept) bool { return s.pending[dept] }
	witnesses := ledger.WitnessesAmong(slices.DeleteFunc(slices.Collect(maps.Keys(s.members)), pending), s.named)
	cosigned := map[exchange.Dept]bool{}
	for _, c := range n.Cosignatures {
		dept := exchange.Dept(c.Name)
		if slices.Contains(witnesses, dept) && !cosigned[dept] &&
			slices.ContainsFunc(certs[dept], func(f string) bool { return valid(c, f) }) {
			cosigned[dept] = true
		}
	}
	if s.quorum > 0 {
		return len(cosigned) >= s.quorum
	}
	return len(cosigned) >= checkpoint.Quorum(len(witnesses))
}
