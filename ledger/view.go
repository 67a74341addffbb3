package ledger

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/parts"
)

// members lists the active members in order of name. The authority is not one.
func (s *State) members() []exchange.Dept {
	var list []exchange.Dept
	for key, fact := range s.facts[FactMember] {
		if fact.Active {
			list = append(list, exchange.Dept(key))
		}
	}
	sort.Slice(list, func(i, j int) bool { return list[i] < list[j] })
	return list
}

// A View is one consistent reading of the facts, all of them behind the
// verified watermark. It is valid inside the function that Read calls.
type View struct {
	state *State
	now   time.Time
	high  uint64 // newest version read
	past  bool   // it has only what a decision rested on

	origin *Ledger       // of a view that was copied from a ledger
	parts  *parts.Source // see WithParts; a pointer, so that views stay comparable
}

// Fact returns a fact, or nil. The Fact must not be changed and may be kept.
func (v *View) Fact(t FactType, key string) *Fact {
	f := v.state.fact(t, key)
	if f != nil {
		v.high = max(v.high, f.Version)
	}
	return f
}

// Pair returns the facts of type t between provider and grantee, withdrawn ones too, in
// order of key. What others have between them costs and delays nothing here.
func (v *View) Pair(t FactType, provider, grantee exchange.Dept) []*Fact {
	list := slices.SortedFunc(v.After(Selection{t, provider, grantee}, 0), byKey)
	return slices.DeleteFunc(list, func(f *Fact) bool { return f.Provider != provider || f.Grantee != grantee })
}

// Of returns the facts of type t whose grantee is dept, withdrawn ones too, in the order in
// which they came.
func (v *View) Of(t FactType, dept exchange.Dept) []*Fact {
	return slices.DeleteFunc(slices.Collect(v.After(Selection{Type: t, Grantee: dept}, 0)),
		func(f *Fact) bool { return f.Grantee != dept })
}

// All returns every fact of type t, withdrawn ones too, in order of key.
func (v *View) All(t FactType) []*Fact {
	list := v.matching(t, func(*Fact) bool { return true })
	sort.Slice(list, func(i, j int) bool { return list[i].Key < list[j].Key })
	return list
}

// matching returns the facts of a type that keep accepts. It reads every fact of the type, so for the types that
// are on disk its time grows with the ledger.
func (v *View) matching(t FactType, keep func(*Fact) bool) (list []*Fact) {
	v.state.eachFact(t, func(f *Fact) {
		if keep(f) {
			v.high = max(v.high, f.Version)
			list = append(list, f)
		}
	})
	return list
}

// Newest returns a number that changes whenever a fact of one of the types is set or withdrawn. It is for caches, and
// means nothing to another process.
func (v *View) Newest(types ...FactType) (version uint64) {
	for _, t := range types {
		version = max(version, v.state.newest[t])
	}
	v.high = max(v.high, version)
	return version
}

// Chain returns the number and the hash of dept's last frame here. It may be ahead
// of what this node has verified: it says where the next frame goes, no more.
func (v *View) Chain(dept exchange.Dept) (seq uint64, last gm.Digest) {
	a := v.state.authors[dept]
	return a.Seq, a.Last
}

// SignCert returns the fingerprint of dept's signing certificate in force, or zero.
func (v *View) SignCert(dept exchange.Dept) gm.Digest {
	if c := v.state.signCert(dept); c != nil {
		return v.state.prints.of(c)
	}
	return gm.Digest{}
}

// Ref returns the reference to f for a Basis; the zero Ref for nil.
func (f *Fact) Ref() Ref {
	if f == nil {
		return Ref{}
	}
	return Ref{Key: f.Key, Version: f.Version}
}

// RecordsLeft returns how many more authority records and cases dept may make today.
func (v *View) RecordsLeft(dept exchange.Dept) int {
	q := v.Records(dept)
	return q.Limit - q.Used
}

// Now is the time that validity is judged by: ledger time, or this node's clock
// where that is ahead of it.
func (v *View) Now() time.Time { return v.now }

// Read calls fn with a View. When fn has read a fact whose author this node has
// not verified yet, Read waits for that and calls fn again: fn must be free of
// effects other than what it assigns.
func (l *Ledger) Read(ctx context.Context, fn func(*View) error) error {
	for {
		l.mu.RLock()
		if l.haltErr != nil {
			l.mu.RUnlock()
			return l.haltErr
		}
		v := &View{state: l.state, now: l.now()}
		err := fn(v)
		seen, unread := v.high <= l.verified, l.state.failure()
		l.mu.RUnlock()
		if unread != nil {
			return l.haltWith(unread)
		}
		if seen {
			return err
		}
		if err := l.waitFor(ctx, func() bool { return l.verified >= v.high }); err != nil {
			return fmt.Errorf("wait for the verified watermark: %w", err)
		}
	}
}

// Lookup returns where this node's replica has the entry, without waiting.
func (l *Ledger) Lookup(author exchange.Dept, id ID) (index uint64, ok bool, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	p, ok, err := l.state.placed(author, id)
	return p.index, ok, err
}

// Await blocks until this node has applied and itself verified the entry, and
// returns its leaf: what the receiver of an answer does before it opens it. An
// entry is refused once this node knows that the engines disagree about its signature.
func (l *Ledger) Await(ctx context.Context, author exchange.Dept, id ID) (index uint64, leaf Leaf, entry Entry, err error) {
	var unread error
	err = l.waitFor(ctx, func() bool {
		p, ok, err := l.state.placed(author, id)
		index, unread = p.index, err
		if !ok {
			l.requestEntries()
		}
		return err != nil || ok && l.verified > p.index
	})
	if err = cmp.Or(err, unread); err != nil {
		return 0, leaf, entry, err
	}
	if leaf, entry, _, err = l.read(index); err != nil {
		return 0, leaf, entry, err
	}
	l.mu.RLock()
	_, disputed := l.disputed[leaf.Frame]
	l.mu.RUnlock()
	if disputed {
		return 0, Leaf{}, Entry{}, &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeSignature, Op: "ledger.Await",
			Msg: fmt.Sprintf("the two engines disagree about the signature of entry %s", id), Hint: "tell the node's operator; do not use the answer"}
	}
	return index, leaf, entry, nil
}

// member decodes a member fact. The caller holds mu.
func (l *Ledger) member(f *Fact) (Member, error) {
	m, err := decodeCached(&l.members, f, DecodeMember)
	m.Administrators = slices.Clone(m.Administrators)
	return m, err
}

// AppliedMembers returns the active members of the applied state, which may be
// ahead of the watermark: for admitting connections, never for a decision.
func (l *Ledger) AppliedMembers() map[exchange.Dept]Member {
	l.mu.RLock()
	defer l.mu.RUnlock()
	found := make(map[exchange.Dept]Member, len(l.state.facts[FactMember]))
	for key, fact := range l.state.facts[FactMember] {
		if m, err := l.member(fact); err == nil && fact.Active {
			found[exchange.Dept(key)] = m
		}
	}
	return found
}

// AppliedMember returns a department's membership in the applied state, and the serial number that the authority gave
// it. The membership is empty if it was withdrawn; the serial number is zero if there never was one.
func (l *Ledger) AppliedMember(dept exchange.Dept) (m Member, serial uint64) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	fact := l.state.facts.get(FactMember, string(dept))
	if fact == nil {
		return Member{}, 0
	}
	if fact.Active {
		m, _ = l.member(fact) // a malformed membership has no address
	}
	return m, fact.Serial
}

// MemberChanged reports whether dept's membership was changed or withdrawn within
// the time, as the applied state has it.
func (l *Ledger) MemberChanged(dept exchange.Dept, within time.Duration) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	fact := l.state.facts.get(FactMember, string(dept))
	return fact != nil && l.now().Sub(fact.Time) <= within
}

// AppliedFact returns a department's own fact of a type, or nil. Unlike Read, it does not wait for verification, so it
// also works before the ledger has started.
func (l *Ledger) AppliedFact(t FactType, dept exchange.Dept) *Fact {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.state.facts.get(t, string(dept))
}

// AppliedCerts returns the certificates in force for dept in the applied state,
// or none: for admitting connections and for choosing this department's own
// keys, never for a decision about another's word.
func (l *Ledger) AppliedCerts(dept exchange.Dept) (Certs, bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	fact := l.state.facts.get(FactCert, string(dept))
	if fact == nil || !fact.Active {
		return Certs{}, false
	}
	certs, err := l.state.certsOf(fact)
	return certs, err == nil
}

// Certs returns the content of a FactCert.
func (v *View) Certs(f *Fact) (Certs, error) { return v.state.certsOf(f) }

// certsOf is DecodeCerts with a cache. The result shares its certificates with other callers.
func (s *State) certsOf(f *Fact) (Certs, error) {
	certs, err := decodeCached(&s.certs, f, DecodeCerts)
	certs.Earlier = slices.Clone(certs.Earlier)
	return certs, err
}
