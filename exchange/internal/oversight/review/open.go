package review

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

// OpenFlag opens a case about a flag and returns its ID. A flag has at most one case.
func (c *Cases) OpenFlag(ctx context.Context, o Officer, flagID string) (string, error) {
	return c.open(ctx, o, func(r *record) bool { return r.Flag != "" && r.Flag == flagID }, func(r *record) error {
		r.Flag = flagID
		return c.addFlag(ctx, r)
	})
}

// OpenEntry opens a case about one ledger entry and returns its ID, or returns the newest case that has the entry.
func (c *Cases) OpenEntry(ctx context.Context, o Officer, index uint64) (string, error) {
	return c.openRows(ctx, o, []uint64{index}, func(r *record, _ []uint64) bool { return r.has(index) })
}

// MaxEntries limits the entries of a case.
const MaxEntries = misuse.MaxRows

// OpenEntries opens a case about the entries whose detail this node has, or returns the case about exactly those.
func (c *Cases) OpenEntries(ctx context.Context, o Officer, indices []uint64) (string, error) {
	return c.openRows(ctx, o, indices, func(r *record, known []uint64) bool { return slices.Equal(r.Entries, known) })
}

func (c *Cases) openRows(ctx context.Context, o Officer, indices []uint64,
	same func(r *record, known []uint64) bool) (string, error) {
	if o.Role != exchange.AuditAdmin { // a case shows its rows, and only this role may read any row
		return "", ErrRole
	} else if len(indices) > MaxEntries {
		return "", ErrTooManyRows
	}
	var known []uint64
	for _, index := range slices.Sorted(slices.Values(indices)) {
		if row, err := c.cfg.Row(index); err != nil {
			return "", err
		} else if row.Open || row.Viewing != nil && row.Viewing.By != "" {
			known = append(known, index)
		}
	}
	return c.open(ctx, o, func(r *record) bool { return len(r.Entries) > 0 && same(r, known) },
		func(r *record) error { return c.addRows(ctx, r, known) })
}

func (c *Cases) open(ctx context.Context, o Officer, same func(*record) bool,
	fill func(*record) error) (id string, err error) {
	if !o.investigates() {
		return "", ErrRole
	}
	err = c.locked(func() error {
		for _, r := range c.byID {
			if same(r) {
				id = max(id, r.ID)
			}
		}
		if id != "" {
			return nil
		}
		id = ledger.NewID().String()
		r := &record{ID: id, State: exchange.ReviewOpen,
			Steps: []step{{Action: exchange.StepOpened, By: o.ID, At: c.member.Clock().UnixMilli()}}}
		switch err := fill(r); {
		case err != nil:
			return err
		case len(r.Entries) == 0:
			return ErrNoDetail
		case c.cfg.Staff.Is(o.ID, r.Involved...):
			return ErrOwnAct
		}
		return c.save(r)
	})
	if err != nil {
		return "", err
	}
	c.trySettle(ctx, c.updateFlags)
	return id, nil
}

// addFlag adds the flag's people and the rows that the case lacks.
func (c *Cases) addFlag(ctx context.Context, r *record) error {
	f, err := c.cfg.Flags.Flag(ctx, r.Flag)
	if err != nil {
		return err
	}
	r.Rule = f.Rule
	c.addOperator(r, f.Department, f.Operator)
	if f.Officer != "" && f.Department == c.member.Self {
		r.Viewers, r.Involved = include(r.Viewers, f.Officer), include(r.Involved, f.Officer)
	}
	return c.addRows(ctx, r, f.Entries)
}

func (c *Cases) addRows(ctx context.Context, r *record, indices []uint64) error {
	for _, index := range indices {
		if r.has(index) {
			continue
		}
		row, err := c.cfg.Row(index)
		if exchange.Is(err, exchange.NotFound) || err == nil && row.Erasure != nil {
			continue // archived or erased
		} else if err != nil {
			return err
		}
		if err := c.addRow(ctx, r, row); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cases) addRow(ctx context.Context, r *record, row exchange.LedgerRow) error {
	at, _ := slices.BinarySearch(r.Entries, row.Index)
	r.Entries = slices.Insert(r.Entries, at, row.Index)
	if v := row.Viewing; v != nil {
		r.Viewers = include(r.Viewers, v.By)
		r.involve(v.Names()...)
		return nil
	}
	c.addOperator(r, row.Requester, row.Operator)
	if row.Requester != c.member.Self {
		return nil // another department's IDs name other people
	}
	r.involve(row.Supervisor)
	id := row.Authority
	if row.Emergency != "" {
		id = row.Emergency
	}
	if id == "" {
		return nil
	}
	basis, _, err := c.cfg.Basis(ctx, id)
	r.involve(basis.Collection.Officer, basis.Collection.Second)
	if i := basis.Incident; i != nil {
		r.involve(i.Officer.Operator, i.Second.Operator)
	}
	return err
}

func (c *Cases) addOperator(r *record, dept exchange.Dept, operator exchange.Operator) {
	if operator == "" {
		return
	}
	r.Operators = include(r.Operators, exchange.ReviewedOperator{Department: dept, Operator: operator})
	if dept == c.member.Self {
		r.involve(operator)
	}
}

func (r *record) involve(people ...exchange.Operator) {
	for _, p := range people {
		r.Involved = include(r.Involved, string(p))
	}
}

// include appends v unless it is zero or in the list.
func include[T comparable](list []T, v T) []T {
	var zero T
	if v == zero || slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}
