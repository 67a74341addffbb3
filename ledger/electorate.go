package ledger

import (
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

// NameWitnesses returns the change by which the sharing authority limits cosigning to the departments. replaces is the
// version of the FactWitnesses on the ledger, or 0.
func NameWitnesses(depts []exchange.Dept, replaces uint64) FactChange {
	return FactChange{Type: FactWitnesses, Key: string(exchange.Authority), Action: Set, Replaces: replaces,
		Content: canon.MustMarshal(slices.Compact(slices.Sorted(slices.Values(depts))))}
}

// DecodeWitnesses reads the content of a FactWitnesses: at least one department, in order of name and each once.
func DecodeWitnesses(content []byte) (named []exchange.Dept, err error) {
	if err := canon.Unmarshal(content, &named); err != nil {
		return nil, fmt.Errorf("%w: witnesses: %w", ErrFormat, err)
	}
	if len(named) == 0 {
		return nil, fmt.Errorf("%w: witnesses: none is named", ErrFormat)
	}
	for i, dept := range named {
		if !dept.Valid() || dept == exchange.Authority || i > 0 && named[i-1] >= dept {
			return nil, fmt.Errorf("%w: witnesses: %q is not a department, or out of order", ErrFormat, dept)
		}
	}
	return named, nil
}

// WitnessesAmong returns the members that cosign checkpoints: those that are named, or all if none of them is.
func WitnessesAmong(members, named []exchange.Dept) []exchange.Dept {
	list := slices.DeleteFunc(slices.Clone(members), func(d exchange.Dept) bool { return !slices.Contains(named, d) })
	if len(list) == 0 {
		return members
	}
	return list
}

// witnesses lists the active members that cosign checkpoints, in order of name.
func (s *State) witnesses() []exchange.Dept {
	list := s.witnessCache.Load()
	if list == nil {
		list = new(s.findWitnesses())
		s.witnessCache.Store(list)
	}
	return slices.Clone(*list)
}

func (s *State) findWitnesses() []exchange.Dept {
	var named []exchange.Dept
	if f := s.facts.get(FactWitnesses, string(exchange.Authority)); f != nil && f.Active {
		named, _ = DecodeWitnesses(f.Content) // an entry with malformed content does not decode
	}
	return WitnessesAmong(slices.DeleteFunc(s.members(), s.pending), named)
}

// pending reports whether a member is no witness because its node has not run yet. A later withdrawal or naming of
// witnesses ends this: otherwise evidence that omits the node's first entry could claim a set that never existed.
func (s *State) pending(dept exchange.Dept) bool {
	f := s.facts.get(FactCert, string(dept))
	if f == nil || f.Author != exchange.Authority || !f.Active {
		return false
	}
	if certs, err := decodeCached(&s.certs, f, DecodeCerts); err != nil || !certs.Pending {
		return false
	}
	for _, m := range s.facts[FactMember] {
		if !m.Active && m.Version > f.Version {
			return false
		}
	}
	return s.facts.get(FactWitnesses, string(exchange.Authority)).Ref().Version < f.Version
}

// AppliedWitnesses returns the members that cosign checkpoints in the applied state, in order of name.
func (l *Ledger) AppliedWitnesses() []exchange.Dept {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.state.witnesses()
}

// Witnesses returns the members that cosign checkpoints, in order of name.
func (v *View) Witnesses() []exchange.Dept {
	v.All(FactMember) // so that Read waits until these facts are verified
	v.All(FactWitnesses)
	v.All(FactCert)
	return v.state.witnesses()
}

// An electorate is who may cosign at one moment. A quorum is counted over all witnesses, also those whose certificates
// have expired. The cosignature of another member is evidence of what it has seen, but counts towards no quorum.
type electorate struct {
	ledger    *Ledger
	witnesses []exchange.Dept
	certs     map[string]*Fact // of the members
	high      uint64           // newest version of the facts that say so
}

func (l *Ledger) electorate() electorate {
	l.mu.RLock()
	defer l.mu.RUnlock()
	v := electorate{ledger: l, witnesses: l.state.witnesses(), certs: map[string]*Fact{},
		high: l.state.facts.get(FactWitnesses, string(exchange.Authority)).Ref().Version}
	for dept, member := range l.state.facts[FactMember] {
		if !member.Active {
			continue
		}
		v.high = max(v.high, member.Version)
		if cert := l.state.facts.get(FactCert, dept); cert != nil && cert.Active {
			v.certs[dept], v.high = cert, max(v.high, cert.Version)
		}
	}
	return v
}

// quorum returns how many witnesses must cosign a checkpoint.
func (v electorate) quorum() int { return checkpoint.Quorum(len(v.witnesses)) }

// count returns how many of the names are witnesses.
func (v electorate) count(names []string) (n int) {
	for _, name := range names {
		if slices.Contains(v.witnesses, exchange.Dept(name)) {
			n++
		}
	}
	return n
}

// key returns a member's key. A certificate that has expired, or is another department's, gives none.
func (v electorate) key(dept string) (gm.PublicKey, bool) {
	if v.certs[dept] == nil {
		return gm.PublicKey{}, false
	}
	certs, err := decodeCached(&v.ledger.state.certs, v.certs[dept], DecodeCerts)
	if err != nil {
		return gm.PublicKey{}, false
	}
	who, key, err := v.ledger.idents.At(certs.Sign, v.ledger.cfg.Clock())
	return key, err == nil && who == dept
}

// verify returns the members whose cosignature of n is valid by every engine, and an error that is
// checkpoint.ErrQuorum unless they include a quorum of the witnesses.
func (v electorate) verify(n checkpoint.Note, engines ...gm.Engine) (valid []string, err error) {
	keys := map[string]gm.PublicKey{}
	for _, c := range n.Cosignatures {
		if key, ok := v.key(c.Name); ok {
			keys[c.Name] = key
		}
	}
	valid, err = checkpoint.Verify(engines, n, keys, v.quorum())
	if got := v.count(valid); err == nil && got < v.quorum() {
		err = fmt.Errorf("%d of %d witnesses: %w", got, v.quorum(), checkpoint.ErrQuorum)
	}
	return valid, err
}
