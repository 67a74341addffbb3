package public

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// ReadsStatement reports whether the site depends on an entry that is a statement. A node must not prune such an entry.
func ReadsStatement(e ledger.Entry) bool {
	s := e.Statement
	return s != nil && (s.Type == typeTotals || s.Type == citizen.StatementFiled ||
		s.Type == citizen.StatementClosed || disclosure.IsStatement(e))
}

type factKey struct {
	kind ledger.FactType
	key  string
}

type shareStep struct {
	authority.Taken
	unconditional bool // by the catalogue at the time of the request
}

type complaint struct {
	department exchange.Dept
	due        time.Time
	closed     time.Time
}

// A snapshot is what the site shows of the ledger up to a checkpoint. Its size does not depend on the number of
// accesses: it has the current governance facts, the share requests, the register, and the period's statements.
type snapshot struct {
	engine gm.Engine
	reader *decision.Reader
	parts  parts.Source
	now    time.Time // of the checkpoint's last entry

	facts      map[factKey]ledger.Recorded
	cached     *ledger.View // of facts; nil after a change
	steps      []shareStep
	register   disclosure.Index
	complaints map[gm.Digest]complaint
	declared   map[cell]Figure
	flows      map[flow]flowCount
}

// readSnapshot reads the first size entries in one pass.
func readSnapshot(ctx context.Context, src Source, size uint64) (*snapshot, error) {
	s := &snapshot{engine: src.Engine, reader: decision.NewReader(src.Engine, src.Origin, src.Log), parts: src.Parts,
		facts: map[factKey]ledger.Recorded{}, register: disclosure.Index{}, complaints: map[gm.Digest]complaint{},
		declared: map[cell]Figure{}, flows: map[flow]flowCount{}}
	err := src.Leaves(size-1, size, func(_ uint64, raw []byte) error {
		leaf, _, err := ledger.DecodeLeaf(raw)
		s.now = leaf.At()
		return err
	})
	for next := uint64(0); err == nil && next < size; {
		err = src.Leaves(next, size, func(index uint64, raw []byte) error {
			leaf, entry, err := ledger.DecodeLeaf(raw)
			if err == nil && leaf.Result == ledger.Committed {
				s.add(ledger.Recorded{Index: index, Leaf: leaf, Entry: entry})
			}
			if next = index + 1; src.Yield != nil {
				src.Yield(ctx)
			}
			return errors.Join(err, ctx.Err())
		})
		if errors.Is(err, ledger.ErrArchived) { // pruning keeps every entry that a current site reads
			next, err = next+1, ctx.Err()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the ledger for the public site: %w", err)
	}
	return s, nil
}

func (s *snapshot) add(r ledger.Recorded) {
	if ReadsStatement(r.Entry) {
		s.addStatement(r)
	}
	if r.Entry.Access != nil {
		s.addAccess(r.Entry.Access, r.Leaf.At())
	}
	if r.Entry.Fact == nil {
		return
	}
	switch f := r.Entry.Fact; f.Type {
	case ledger.FactBaseline, ledger.FactMember, ledger.FactCatalogue, ledger.FactCatalogueReview, ledger.FactMatters,
		ledger.FactSuccession:
		s.facts[factKey{f.Type, f.Key}], s.cached = r, nil
	case ledger.FactStep:
		if step, err := authority.DecodeStep(f.Content); err == nil {
			s.steps = append(s.steps, shareStep{authority.Taken{Step: step, By: r.Entry.Author, At: r.Leaf.At()},
				step.Kind == authority.StepRequest && s.unconditional(*step.Wanted)})
		}
	}
}

// addStatement keeps only the first statement about anything, so that a later one improves no score.
func (s *snapshot) addStatement(r ledger.Recorded) {
	st, at, author := r.Entry.Statement, r.Leaf.At(), r.Entry.Author
	if s.register.Apply(ledger.VerifiedLeaf{Index: r.Index, Leaf: r.Leaf, Entry: r.Entry}) ||
		at.Before(s.periodStart()) {
		return
	}
	centre := s.baseline().Portal.Centre
	c, filed := s.complaints[st.Commitment]
	switch {
	case st.Type == typeTotals:
		var d declaration
		if canon.Unmarshal(st.Content, &d) == nil && d.valid(author, centre, at) && s.isKnown(d.Cell.Department) &&
			d.Cell.Month >= monthOf(s.periodStart()) && s.declared[d.Cell] == (Figure{}) {
			s.declared[d.Cell] = d.Figure
		}
	case author != centre:
	case st.Type == citizen.StatementFiled && !filed:
		var about citizen.ComplaintStatement
		if canon.Unmarshal(st.Content, &about) == nil {
			s.complaints[st.Commitment] = complaint{department: about.Department, due: time.Unix(about.Due, 0)}
		}
	case st.Type == citizen.StatementClosed && filed && c.closed.IsZero():
		c.closed = at
		s.complaints[st.Commitment] = c
	}
}

func (s *snapshot) periodStart() time.Time { return monthStart(s.now, 1-periodMonths) }

func (s *snapshot) view() *ledger.View {
	if s.cached == nil {
		s.cached = ledger.ViewOf(s.engine, s.now, slices.Collect(maps.Values(s.facts))).WithParts(s.parts)
	}
	return s.cached
}

func (s *snapshot) isKnown(dept exchange.Dept) bool {
	_, known := s.facts[factKey{ledger.FactMember, string(dept)}]
	return known
}

// baseline returns the baseline, or an empty one if there is none that this version can read.
func (s *snapshot) baseline() *policy.Baseline {
	if vocabulary, err := s.reader.Vocabulary(s.view()); err == nil && vocabulary.Baseline != nil {
		return vocabulary.Baseline
	}
	return &policy.Baseline{}
}

func (s *snapshot) unconditional(g authority.Grant) bool {
	holdings := s.reader.Holdings(s.view(), g.Provider)
	return !slices.ContainsFunc(g.Items, func(wanted policy.GrantItem) bool {
		item, _ := holdings.Item(wanted.Item)
		return item.Sharing != exchange.Unconditional
	})
}
