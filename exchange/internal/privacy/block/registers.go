package block

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// A register is a department that has recorded blocks.
type register struct {
	key     *ledger.Fact    // its FactBlockKey
	keepers []exchange.Dept // who answers for it: itself or, once it is withdrawn, its successors
}

func (r register) keyName() string { return hex.EncodeToString(r.key.Commitment[:]) }

// isRegister reports whether a department holds an item that the baseline names for a relationship.
func isRegister(v *ledger.View, base *policy.Baseline, dept exchange.Dept) bool {
	moved := v.Successions()
	return base != nil && slices.ContainsFunc(base.Relationships, func(r policy.Relationship) bool {
		return moved.Holder(r.Holder, r.Item) == dept
	})
}

// claimedRegisters lists the departments that say that they have blocks, except those whose keys are lost.
func claimedRegisters(v *ledger.View, base *policy.Baseline) (claimed []register) {
	for _, key := range v.All(ledger.FactBlockKey) {
		r := register{key: key, keepers: []exchange.Dept{key.Author}}
		if !v.Fact(ledger.FactMember, key.Key).In(v.Now()) {
			r.keepers = v.Successions().Successors(key.Author)
		}
		if base == nil || !slices.Contains(base.LostBlockKeys, r.keyName()) {
			claimed = append(claimed, r)
		}
	}
	return claimed
}

// IsAsked reports whether the members ask a department about relationships or blocks.
func IsAsked(v *ledger.View, base *policy.Baseline, dept exchange.Dept) bool {
	keeps := func(r register) bool { return slices.Contains(r.keepers, dept) }
	return isRegister(v, base, dept) || slices.ContainsFunc(claimedRegisters(v, base), keeps)
}

// registers catches up with the leader, and lists the registers whose blocks count.
func (s *Service) registers(ctx context.Context) ([]register, error) {
	if err := s.member.Sync(ctx); err != nil {
		return nil, err
	}
	return s.knownRegisters(ctx)
}

// knownRegisters is registers without catching up.
func (s *Service) knownRegisters(ctx context.Context) ([]register, error) {
	var claimed, proven []register
	err := s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := s.member.Reader.Vocabulary(v)
		claimed = claimedRegisters(v, vocabulary.Baseline)
		return err
	})
	if err != nil {
		return nil, local.LedgerError(op, err)
	}
	for _, r := range claimed {
		was, err := memo.Get(&s.proven, r.key.Version, func() (bool, int, error) {
			was, err := s.wasRegister(r.key)
			return was, provenSize, err
		})
		if err != nil {
			return nil, err
		}
		if was {
			proven = append(proven, r)
		}
	}
	return proven, nil
}

// provenSize is what a cached result of wasRegister counts as, in bytes.
const provenSize = 1 << 10

// wasRegister checks the baseline and the successions that a FactBlockKey cites. The ledger reads no baseline, so any
// member can set that fact. A false claim is no error: it would stop every representative.
func (s *Service) wasRegister(key *ledger.Fact) (bool, error) {
	var cited []uint64
	if canon.Unmarshal(key.Content, &cited) != nil {
		return false, nil
	}
	var leaves []ledger.Recorded
	for _, version := range cited {
		if version == 0 || version >= key.Version {
			return false, nil
		}
		leaf, entry, err := s.member.EntryAt(version - 1)
		if errors.Is(err, ledger.ErrArchived) { // facts are never pruned
			return false, nil
		}
		if err != nil {
			return false, err
		}
		leaves = append(leaves, ledger.Recorded{Index: version - 1, Leaf: leaf, Entry: entry})
	}
	then := ledger.ViewOf(s.member.Engine, key.Time, leaves).WithParts(s.member.Ledger.PartSource())
	vocabulary, err := decision.NewReader(s.member.Engine, s.member.Ledger.Origin(), s.member.Log).Vocabulary(then)
	return err == nil && isRegister(then, vocabulary.Baseline, key.Author), nil
}

// enrol returns this department's facts if it is a register now. The first time, it tells the members to ask it.
func (s *Service) enrol(ctx context.Context, registers []register) (facts, error) {
	own := facts{member: s.member, register: s.member.Self, keys: s.member.Keys}
	name, err := own.keyName()
	if err != nil {
		return own, err
	}
	change := ledger.FactChange{Type: ledger.FactBlockKey, Key: string(own.register), Commitment: name}
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := s.member.Reader.Vocabulary(v)
		switch {
		case err != nil:
			return err
		case !isRegister(v, vocabulary.Baseline, own.register):
			return refused("this department holds no item that the baseline lists under relationships",
				"send the ruling to the department that registers the relationship")
		case slices.Contains(vocabulary.Baseline.LostBlockKeys, hex.EncodeToString(name[:])):
			return refused("the baseline lists this department's key under lost_block_keys",
				"ask the sharing authority to remove it")
		}
		cited := []uint64{v.Fact(ledger.FactBaseline, string(exchange.Authority)).Version}
		for _, f := range v.All(ledger.FactSuccession) {
			cited = append(cited, f.Version)
		}
		change.Content = canon.MustMarshal(cited)
		change.Replaces = v.Fact(change.Type, change.Key).Ref().Version
		return nil
	})
	if err != nil {
		return own, local.LedgerError(op, err)
	}
	for _, r := range registers {
		if r.key.Author == own.register {
			return s.factsOf(ctx, r)
		}
	}
	return own, own.set(ctx, change)
}

var errNoKeys = errors.New("this node does not have the register's keyring")

// factsOf returns the facts of a register for which this node answers.
func (s *Service) factsOf(ctx context.Context, r register) (f facts, err error) {
	f = facts{member: s.member, register: r.key.Author, keys: s.member.Keys}
	if !slices.Contains(r.keepers, s.member.Self) {
		return f, unanswered(f.register, errNoKeys)
	}
	if f.register != s.member.Self {
		f.keys, err = s.cfg.Predecessor(ctx, f.register)
		if f.keys == nil || err != nil {
			return f, unanswered(f.register, cmp.Or(err, errNoKeys))
		}
	}
	name, err := f.keyName()
	if err == nil && name != r.key.Commitment {
		err = unanswered(f.register, errors.New("the blocks were made with another keyring"))
	}
	return f, err
}

// kept returns the facts of this department and of the predecessors whose keyrings it has, in order of name.
func (s *Service) kept(ctx context.Context) (all []facts, err error) {
	registers, err := s.registers(ctx)
	for _, r := range registers {
		switch f, err := s.factsOf(ctx, r); {
		case err == nil:
			all = append(all, f)
		case !errors.Is(err, errNoKeys):
			return nil, err
		}
	}
	return all, err
}
