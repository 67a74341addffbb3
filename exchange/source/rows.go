package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/material"
	"xinqiao/policy"
)

// maxSubjectRows bounds the rows of one subject that are read before the parameters select among them.
const maxSubjectRows = 10_000

// ErrTooManyRows reports a subject with more rows than a response may have. None of them is released.
var ErrTooManyRows error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyRows,
	Msg: "the subject has more rows than the item allows", Hint: "raise rows.max in the catalogue",
	Reasons: []exchange.Reason{{Code: exchange.DenyRows, Detail: "max"}}}

// recordSet is all that a system has about one subject.
type recordSet struct {
	records []record
	asOf    time.Time // zero for current data
	gaps    []gap     // of the export or the scan
	evidence
}

// FetchRows returns the subject's rows that the permit's parameters select, of an item that is a list or has
// parameters, and the time of the data as FetchDated does. A result without rows certifies that there are none.
// The caller orders the rows, and leaves out licences that are not valid.
func (d *Department) FetchRows(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	subject exchange.Subject) (rows []material.Row, asOf time.Time, err error) {
	if !permit.Valid() || permit.Item() != item.Item || permit.Holder() != item.Holder {
		return nil, asOf, ErrPermit
	}
	if l := d.of(item.Item); l != nil {
		rows, asOf, err = l.fetchRows(ctx, permit, item, subject)
	} else {
		rows, err = d.Vault.fetchRows(ctx, permit, item, subject)
	}
	if err != nil {
		return nil, asOf, fmt.Errorf("fetch %s: %w", item.Item, withhold(err, subject.ID))
	}
	return rows, asOf, nil
}

func (l *live) fetchRows(ctx context.Context, permit policy.Permit, published exchange.CatalogueItem,
	subject exchange.Subject) (rows []material.Row, asOf time.Time, err error) {
	item := l.items[permit.Item()]
	if item.table != nil || item.IsMatch() || (item.Rows == nil) != (published.Rows == nil) ||
		!slices.EqualFunc(item.Params, published.Params, sameSelection) {
		return nil, asOf, ErrResting // a new version of the catalogue is being published
	}
	if item.about != subject.Kind || subject.ID == "" {
		return nil, asOf, item.checkKind(subject.Kind)
	}
	if !item.documents.holds(subject) {
		return nil, asOf, ErrDocument
	}
	err = item.guard.pass(ctx, permit.Requester(), l.within, l.office.Clock, func(ctx context.Context) error {
		found, err := l.findAll(lookup.WithParams(ctx, permit.Params()), item, subject.Key())
		if asOf = found.asOf; err != nil {
			return err
		}
		selected, err := item.selectRecords(found, permit.Params())
		if err != nil {
			return err
		}
		for _, r := range selected {
			fields, err := l.fields(ctx, item, r, permit.Views())
			if err = cmp.Or(err, checkTotals(r, fields, permit.Views())); err != nil {
				return err
			}
			rows = append(rows, material.Row{Fields: fields})
		}
		return nil
	})
	return rows, asOf, err
}

func sameSelection(a, b exchange.Param) bool {
	return a.Name == b.Name && a.Type == b.Type && a.Field == b.Field
}

// findAll returns the subject's own records that are in force, whatever the system responds.
func (l *live) findAll(ctx context.Context, item *attached, id string) (recordSet, error) {
	found, err := l.system.findAll(ctx, item.CatalogueItem, id)
	if err != nil {
		return found, err
	}
	if len(found.records) > maxSubjectRows {
		return found, ErrTooManyRows
	}
	var foreign error
	for _, r := range found.records {
		foreign = cmp.Or(foreign, item.checkOwners(r, id))
	}
	found.held = cmp.Or(item.checkAge(found.asOf, l.office.Clock()), found.held)
	found.records, err = item.recordsInForce(found.records)
	item.noteBirthDates(ctx, found.records)
	return found, cmp.Or(err, foreign)
}

// selectRecords returns the records in the requested periods. A list also says that there are no others, so it needs
// the certainty of a "no record", however many rows it has.
func (m *mapping) selectRecords(found recordSet, params exchange.Params) (selected []record, err error) {
	if err := found.certify(m.claimOf(found.records)); err != nil {
		return nil, err
	}
	if found.records, err = m.withoutFiller(found.records); err != nil {
		return nil, err
	}
	for _, r := range found.records {
		in, err := material.Selected(m.Params, params, func(name exchange.Field) (string, bool) {
			f, _ := m.Field(name)
			value, bad := m.convert(f, r.values[name])
			return value, bad == nil
		})
		if cell, ok := errors.AsType[material.CellError](err); ok {
			return nil, r.badValue(cell.Field, fmt.Errorf("%w: %w", ErrMapping, err))
		} else if err != nil {
			return nil, err
		} else if in {
			selected = append(selected, r)
		}
	}
	switch {
	case m.Rows != nil && len(selected) > m.Rows.Max:
		return nil, ErrTooManyRows
	case m.claimOf(selected) == allRows:
		return selected, cmp.Or(found.certify(allRows), checkGaps(found.gaps, params, m.clock()))
	}
	return selected, nil
}
