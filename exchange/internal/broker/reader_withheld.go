package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/privacy/correction/disputed"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/licence/refused"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/policy"
)

// withholdingReader releases nothing that the holder has reason to doubt: a field that it has reported as corrected,
// or the licences of a subject for whom one is still to be issued or changed. The requester gets the error of any held
// source, so it learns of neither.
type withholdingReader struct {
	*sourceQuery
	next reader
}

func (r withholdingReader) read(ctx context.Context) (result, error) {
	if withheld, err := r.corrections.Withholds(ctx, r.item, &r.req); err != nil {
		return result{}, sourceError(err)
	} else if withheld {
		return result{}, sourceError(fmt.Errorf("%w: a corrected field has not changed", lookup.ErrHeld))
	}
	var doubt refused.Doubt
	if licence.IsItem(r.item) {
		var err error
		if doubt, err = licence.DoubtAbout(r.licences, r.item.Item, r.req.Subject); err != nil {
			return result{}, sourceError(err)
		}
	}
	if !doubt.Replaced && (!doubt.Missing || r.item.Rows == nil) {
		out, err := r.next.read(ctx)
		if err != nil || !doubt.Missing || !out.deniesLicence() {
			return out, err
		}
	}
	return result{}, sourceError(fmt.Errorf("%w: a licence is still to be issued or changed", lookup.ErrHeld))
}

// deniesLicence reports whether the result says that the subject has no valid licence.
func (r result) deniesLicence() bool {
	return r.outcome == exchange.NoRecord ||
		slices.ContainsFunc(r.reasons, func(why exchange.Reason) bool { return why.Code == exchange.DenyMaterial })
}

// An inspector reads the holder's source for the holder itself, to see whether a disputed value has changed.
type inspector struct{ *Broker }

// rows is a disputed.Source.
func (i inspector) rows(ctx context.Context, item exchange.CatalogueItem, q disputed.Query) ([]material.Row, error) {
	rows, err := i.fetch(lookup.WithOrigin(lookup.WithName(ctx, q.Name), &lookup.Origin{}), item, q)
	if exchange.Is(err, exchange.NotFound) {
		return nil, nil
	} else if err != nil || !licence.IsItem(item) {
		return rows, err
	}
	var current []material.Row
	for _, row := range rows {
		ended, err := i.hasEnded(ctx, row.Licence, q.Field)
		if err != nil {
			return nil, err
		}
		if !ended {
			current = append(current, row)
		}
	}
	return current, nil
}

func (i inspector) fetch(ctx context.Context, item exchange.CatalogueItem, q disputed.Query) ([]material.Row, error) {
	if bad := item.CheckParams(q.Params); bad != nil { // a restore has lost them, or the catalogue has changed
		return nil, errors.New("the disputed period is unknown")
	}
	permit := policy.Inspection(i.member.Self, item.Item, q.Params)
	if source, ok := i.cfg.Source.(rowSource); ok && item.NeedsLists() {
		rows, _, err := source.FetchRows(ctx, permit, item, q.Subject)
		return rows, err
	}
	m, err := i.cfg.Source.Fetch(ctx, permit, q.Subject)
	return []material.Row{{Licence: &m}}, err
}

// hasEnded reports whether a licence no longer counts. The wrong value in a suspended one can be served again.
func (i inspector) hasEnded(ctx context.Context, m *material.Material, field exchange.Field) (bool, error) {
	if m == nil {
		return false, nil
	}
	head, err := m.Head()
	if err != nil {
		return false, err
	}
	state, _, err := i.licences.Status(ctx, i.member.Self, &licence.Ref{Material: head.ID})
	ended := state == exchange.LicenceRevoked || state == exchange.LicenceReplaced ||
		state == exchange.LicenceSuspended && field == ""
	return ended || !head.InForce(i.member.Clock()), err
}
