package governance

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// RuleBook is what a department's rule files say, read as the exchange reads them.
type RuleBook struct {
	Vocabulary   rule.Vocabulary
	Baseline     policy.Baseline
	Rules        []policy.Rule // none for a department that only asks
	Restrictions policy.Restrictions
}

// Instead returns the book with other rules of the same department, which its words have
// to fit: none when there are no files.
func (b RuleBook) Instead(rules map[string][]byte) (RuleBook, error) {
	b.Rules = nil
	if len(rules) == 0 {
		return b, nil
	}
	vocabulary := b.Vocabulary
	vocabulary.Published = true
	parsed, err := rule.ParseBundle(rules, vocabulary)
	b.Rules = parsed.Rules
	return b, err
}

var errNoRules = errors.New("the snapshot contains no rules: export it with xinqiao policy standing")

// Parse reads a department's rules, if it has any, and its restrictions by the book's words.
func (b *RuleBook) Parse(dept exchange.Dept, rules, restrictions map[string][]byte) error {
	var problems []error
	parse := func(files map[string][]byte, vocabulary rule.Vocabulary) rule.Bundle {
		parsed, err := rule.ParseBundle(files, vocabulary)
		if err == nil && parsed.Owner() != dept {
			err = fmt.Errorf("%w: the rules belong to %s, not %s", rule.ErrBundle, parsed.Owner(), dept)
		}
		problems = append(problems, err)
		return parsed
	}
	if len(rules) > 0 {
		b.Rules = parse(rules, b.Vocabulary).Rules
	}
	published := b.Vocabulary
	published.Published = true
	if own := parse(restrictions, published); own.Restrictions != nil {
		b.Restrictions = *own.Restrictions
	}
	return errors.Join(problems...)
}

// LoadBaseline takes members and baseline from the snapshot. A department that is about to join
// stands in none.
func (b *RuleBook) LoadBaseline(self exchange.Dept, s Snapshot) error {
	b.Vocabulary.Depts = s.terms()
	if s.Member(self).Name == "" {
		b.Vocabulary.Depts = append(b.Vocabulary.Depts, policy.Term{Code: string(self), ZH: string(self),
			EN: string(self)})
	}
	if s.Rules == nil {
		return errNoRules
	}
	if s.Rules.Parsed != nil {
		b.Baseline = *s.Rules.Parsed
		b.Vocabulary = b.Vocabulary.WithBaseline(b.Baseline)
		return nil
	}
	files, err := rule.DecodeBundle(s.Rules.Baseline)
	if err != nil {
		return err
	}
	published := b.Vocabulary
	published.Published = true
	bundle, err := rule.ParseBundle(files, published)
	if err != nil {
		return err
	}
	if bundle.Baseline == nil || bundle.Owner() != exchange.Authority {
		return fmt.Errorf("%w: no baseline", rule.ErrBundle)
	}
	b.Baseline = *bundle.Baseline
	b.Vocabulary = b.Vocabulary.WithBaseline(b.Baseline)
	return nil
}

// RuleSnapshot is what the rules of the department whose node gives the snapshot go by,
// and what the ledger has of them.
type RuleSnapshot struct {
	Baseline []byte                   `json:"baseline"` // see BaselineContent
	Bundles  map[rule.Kind]HeldBundle `json:"bundles,omitempty"`
	// Systems are the configured calling systems, to be signed, and SystemsError says why there are none.
	Systems      []byte `json:"systems,omitempty"`
	SystemsError string `json:"systemsError,omitempty"`
	// Parsed, if it is not nil, is what Baseline says. A node sets it for its own use.
	Parsed *policy.Baseline `json:"-"`
}

// HeldBundle is a signed bundle as the ledger has it.
type HeldBundle struct {
	Serial  uint64 `json:"serial"`            // of the last that was ever there
	Content []byte `json:"content,omitempty"` // with all files; none unless it is in force, and signed by who has to
	// Struck are the digests of those who were suspended, of the roster.
	Struck [][]byte `json:"struck,omitempty"`
	// Former are the digests of the Provisions that earlier versions had, and this one lacks.
	Former []string `json:"former,omitempty"`
}

// Suspended returns Struck as a set.
func (b HeldBundle) Suspended() map[gm.Digest]bool {
	set := make(map[gm.Digest]bool, len(b.Struck))
	for _, s := range b.Struck {
		if len(s) == gm.HashSize { // a node may tell anything
			set[gm.Digest(s)] = true
		}
	}
	return set
}

// GenesisSnapshot is the snapshot of a ledger as it was founded, for whoever has no node
// to ask.
func GenesisSnapshot(path string) (Snapshot, error) {
	g, err := ReadGenesis(path)
	if err != nil {
		return Snapshot{}, err
	}
	s := Snapshot{Format: SnapshotFormat, Origin: g.Origin, Rules: &RuleSnapshot{}}
	var tree parts.Tree // of the baseline
	for _, raw := range g.Frames {
		var f ledger.Frame
		if err := canon.Unmarshal(raw, &f); err != nil {
			return s, fmt.Errorf("genesis: %w", err)
		}
		for _, signed := range f.Signed(gm.Emmansun()) {
			e, err := ledger.DecodeEntry(signed.Entry)
			if err != nil {
				return s, fmt.Errorf("genesis: %w", err)
			}
			if e.Fact == nil {
				continue
			}
			switch e.Fact.Type {
			case ledger.FactPart:
				tree.Parts = append(tree.Parts, e.Fact.Content)
			case ledger.FactBaseline:
				f := &ledger.Fact{Content: e.Fact.Content, Commitment: e.Fact.Commitment}
				if s.Rules.Baseline, err = BaselineContent(tree.Source(gm.Emmansun()), f); err != nil {
					return s, fmt.Errorf("genesis: %w", err)
				}
			case ledger.FactMember:
				m, err := ledger.DecodeMember(e.Fact.Content)
				if err != nil {
					return s, fmt.Errorf("genesis: %w", err)
				}
				s.Members = append(s.Members, SnapshotMember{Department: exchange.Dept(e.Fact.Key), Member: m, Active: true, Vote: Absent})
				s.Signed = append(s.Signed, signed)
			}
		}
	}
	return s, nil
}

// Vouched refuses a snapshot by which others sign for a department than the authority of
// the genesis has admitted: what they signed would be shown as the department's own. A
// department that is told to be no member has nobody who signs.
func (s Snapshot) Vouched(genesis string, dept exchange.Dept, now time.Time) error {
	a, err := ReadAnchors(genesis, now)
	if err != nil {
		return err
	}
	told := a.VerifyMembers(gm.Emmansun(), s.Signed, now).Members
	if m := s.Member(dept); s.Origin != a.Origin || m.Active && !reflect.DeepEqual(told[dept], m.Member) {
		return fmt.Errorf("%w: %s", ErrUnproven, dept)
	}
	return nil
}

// ReadRules reads the directory of rules: the rules themselves and the restrictions. A
// department that only asks has no rule; restrictions.yaml shows that the directory
// is the right one.
func ReadRules(dir string) (rules, restrictions map[string][]byte, err error) {
	names, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil {
		return nil, nil, err
	}
	rules, restrictions = map[string][]byte{}, map[string][]byte{}
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, nil, fmt.Errorf("read the rules: %w", err)
		}
		if base := filepath.Base(name); base == rule.RestrictionsFile {
			restrictions[base] = b
		} else {
			rules[base] = b
		}
	}
	if len(restrictions) == 0 {
		return nil, nil, fmt.Errorf("the rules directory %s lacks %s, the restrictions on this department's own staff",
			dir, rule.RestrictionsFile)
	}
	return rules, restrictions, nil
}
