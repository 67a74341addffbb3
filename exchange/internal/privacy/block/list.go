package block

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// List returns a page of the blocks that this department keeps, lifted ones too, and the cursor of the next page.
// It is an audited read.
func (s *Service) List(ctx context.Context, system string, p exchange.Page) ([]exchange.Block, string, error) {
	var first exchange.Dept
	var position int
	if _, err := fmt.Sscan(p.Cursor, &first, &position); err != nil && p.Cursor != "" {
		return nil, "", invalid("/cursor", "the cursor is malformed")
	}
	kept, err := s.kept(ctx)
	if err != nil {
		return nil, "", err
	}
	list := []exchange.Block{}
	next := ""
	for _, f := range kept {
		if f.register < first || next != "" {
			continue
		}
		if f.register > first {
			position = 0
		}
		err := f.each(ctx, allBlocks, position, func(n int, fact *ledger.Fact) (bool, error) {
			if len(list) >= p.Limit {
				next = fmt.Sprintf("%s %d", f.register, n)
				return false, nil
			}
			b, err := s.describe(ctx, f, fact.Key)
			list = append(list, b)
			return true, err
		})
		if err != nil {
			return nil, "", err
		}
	}
	read := exchange.Viewing{Action: "search", Entries: len(list), Sight: exchange.BySystem, By: system,
		For: map[string]string{"kind": ledger.FactBlock.String()}}
	if err := s.cfg.Audit(ctx, read, ""); err != nil {
		return nil, "", err
	}
	return list, next, nil
}

// describe returns what this node knows of a block. A keyring from before a rotation finds the block, but does not
// open what was sealed since.
func (s *Service) describe(ctx context.Context, f facts, id string) (exchange.Block, error) {
	fact, err := f.block(ctx, id)
	if fact == nil {
		return exchange.Block{}, cmp.Or(err, noBlock())
	}
	var d detail
	if err := f.open(fact, &d); err != nil && !errors.Is(err, keyring.ErrSealed) {
		return exchange.Block{}, err
	}
	b := exchange.Block{ID: id, Register: f.register, Since: fact.Time,
		BlockForm: exchange.BlockForm{Reason: d.Reason, Document: d.Document, Officer: d.Officer}}
	_, lifted, err := f.find(ctx, liftingName(id))
	if err != nil {
		return b, err
	}
	if lifted == nil {
		named, _, err := s.people.Get([]byte(id))
		b.Subject = named.Subject
		b.Actor = named.Actor
		return b, err
	}
	b.Lifted = lifted.Time
	var l lifting
	if err = f.open(lifted, &l); errors.Is(err, keyring.ErrSealed) {
		return b, nil
	}
	b.LiftedBy = []exchange.Operator{l.Officers[0].Ticket.Operator, l.Officers[1].Ticket.Operator}
	return b, err
}
