package approval

import (
	"context"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// ErrBroken reports files that do not parse, or an edit that would make them so.
var ErrBroken = errors.New("invalid files")

// A RuleDraft is what a rule's form starts from. It lasts for one request.
type RuleDraft struct {
	Rule       policy.Rule // a new one has no ID
	Item       exchange.CatalogueItem
	Vocabulary rule.Vocabulary
	Bases      []exchange.BasisKind
	Revision   string                             // changes with the rule files
	Propose    func(*policy.Rule) (Change, error) // nil removes the rule
}

// A RosterDraft is the operators on the ledger and in the configuration. It lasts for one request.
type RosterDraft struct {
	governance.Staff
	Listed    []authority.Operator // in the configuration
	Roles     []policy.Term
	Revision  string                       // changes with the configured operators
	Propose   func(Person) (Change, error) // a person without roles is removed
	Reinstate func(exchange.Operator) (Change, error)

	Ties           map[exchange.Operator]staff.Ties
	Administrators []string
}

// A Person is an operator in all their roles.
type Person struct {
	ID    exchange.Operator
	Name  string
	Roles []exchange.Role
	Unit  exchange.Unit
	Key   gm.PublicKey
	staff.Ties
}

// A Replay is what a change would have made of the latest decisions.
type Replay struct {
	Days               int
	More               bool // those days have earlier entries, which were not read
	Decisions, Skipped uint64
	Flips              []Flip
}

// A Flip is a decision that would have been different. One without codes is allowed.
type Flip struct {
	Time      time.Time
	Requester exchange.Dept
	Item      exchange.Item
	Was, Now  []exchange.Code
}

// An Edit is new content for the files of the rules or the matters, or for the configured operators.
type Edit struct {
	Kind      rule.Kind
	Rules     map[string][]byte
	People    []authority.Operator
	Reinstate []exchange.Operator
	Write     func() error // returns ErrChanged if the files have changed since they were read

	Names  map[exchange.Operator]string // that Write will give to People
	Before Staff                        // those whom Write edits or removes
}

// Propose returns the change that an edit would make. Nothing is written until an administrator signs.
func (s *Service) Propose(ctx context.Context, edit Edit) (Change, error) {
	snapshot, err := s.cfg.Publisher.RuleSnapshot(ctx)
	if err != nil {
		return Change{}, err
	}
	s.files.Lock()
	defer s.files.Unlock()
	current := s.readCurrent(edit.Kind, snapshot) // it may be broken, and the edit the repair
	c := Change{Kind: edit.Kind, edit: &edit}
	for _, p := range current.Roster.Added {
		if p.Suspended && edit.Reinstate != nil { // the second signer decides on all of them at once
			edit.Reinstate = append(edit.Reinstate, p.ID)
		}
	}
	if err := s.read(&c, snapshot); errors.Is(err, rule.ErrTooLarge) {
		return Change{}, fmt.Errorf("%w: %w", ErrTooLarge, err)
	} else if err != nil {
		return Change{}, fmt.Errorf("%w: %w", ErrBroken, err)
	}
	if c.Stage != Unsigned && edit.Reinstate != nil {
		return Change{}, ErrUnchanged
	}
	if err := s.review(ctx, &c); err != nil {
		return Change{}, fmt.Errorf("%w: %w", ErrBroken, err)
	}
	// While a matter is refused, an edit is only saved. Otherwise neither of two refused matters could be repaired.
	if c.Stage != Unsigned || c.Revision == current.Revision || c.Refused() {
		c = Change{Kind: edit.Kind, edit: &edit}
		c.Save = func(ctx context.Context, signed signing.Signed) error { return s.save(ctx, c, signed) }
	}
	c.Revision, c.Replaces = current.Revision, current.Stage == HalfSigned
	err = s.addNames(ctx, &c, snapshot)
	return c, err
}

func (s *Service) save(ctx context.Context, c Change, signed signing.Signed) error {
	s.files.Lock()
	defer s.files.Unlock()
	if err := s.apply(ctx, c); err != nil {
		return err
	}
	s.cfg.Log.Info("draft edited", "kind", c.Kind, "administrator", signed.Signer)
	return s.keep(signed)
}

// apply checks that the files are still at the change's revision, and writes its edit, if any.
func (s *Service) apply(ctx context.Context, c Change) error {
	switch current, err := s.changes(ctx, c.Kind); {
	case err != nil:
		return err
	case current[0].Revision != c.Revision:
		return ErrChanged
	case c.edit == nil:
		return nil
	}
	if err := s.noteBefore(c); err != nil {
		return err
	}
	return c.edit.Write()
}
