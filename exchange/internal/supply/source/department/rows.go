package department

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/policy"
)

// FetchRows returns the subject's rows that the permit's parameters select, of an item that is a list or has
// parameters, and the time of the data as FetchDated does. A result without rows certifies that there are none.
// The caller orders the rows, and leaves out licences that are not valid.
func (d *Sources) FetchRows(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	subject exchange.Subject) (rows []material.Row, asOf time.Time, err error) {
	if !permit.Valid() || permit.Item() != item.Item || permit.Holder() != item.Holder {
		return nil, asOf, source.ErrPermit
	}
	if l := d.of(item.Item); l != nil {
		rows, asOf, err = l.fetchRows(ctx, permit, item, subject)
	} else {
		rows, err = d.Vault.FetchRows(ctx, permit, item, subject)
	}
	if err != nil {
		return nil, asOf, fmt.Errorf("fetch %s: %w", item.Item, source.Redact(err, subject.ID))
	}
	return rows, asOf, nil
}

func (l *live) fetchRows(ctx context.Context, permit policy.Permit, published exchange.CatalogueItem,
	subject exchange.Subject) (rows []material.Row, asOf time.Time, err error) {
	item := l.items[permit.Item()]
	if item.table != nil || item.IsMatch() || (item.Rows == nil) != (published.Rows == nil) ||
		!slices.EqualFunc(item.Params, published.Params, sameSelection) {
		return nil, asOf, source.ErrCircuitOpen // a new version of the catalogue is being published
	}
	if item.SubjectKind != subject.Kind || subject.ID == "" {
		return nil, asOf, item.CheckKind(subject.Kind)
	}
	if !item.Finds(subject) {
		return nil, asOf, source.ErrDocument
	}
	err = item.guard.pass(ctx, permit.Requester(), l.within, l.office.Clock, func(ctx context.Context) error {
		found, err := l.findAll(lookup.WithParams(ctx, permit.Params()), item, subject.Key())
		if asOf = found.AsOf; err != nil {
			return err
		}
		selected, err := item.SelectRecords(found, permit.Params())
		if err != nil {
			return err
		}
		for _, r := range selected {
			fields, err := l.fields(ctx, item, r, permit.Views())
			if err = cmp.Or(err, source.CheckTotals(r, fields, permit.Views())); err != nil {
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

// FindAll returns the subject's own records that are in force, whatever the system responds.
func (l *live) findAll(ctx context.Context, item *attached, id string) (source.RecordSet, error) {
	found, err := l.system.FindAll(ctx, item.CatalogueItem, id)
	if err != nil {
		return found, err
	}
	if len(found.Records) > source.MaxSubjectRows {
		return found, source.ErrTooManyRows
	}
	var foreign error
	for _, r := range found.Records {
		foreign = cmp.Or(foreign, item.CheckOwners(r, id))
	}
	found.Held = cmp.Or(item.CheckAge(found.AsOf, l.office.Clock()), found.Held)
	found.Records, err = item.RecordsInForce(found.Records)
	item.NoteBirthDates(ctx, found.Records)
	return found, cmp.Or(err, foreign)
}
