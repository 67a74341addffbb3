package department

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
	"xinqiao/exchange/internal/supply/source/bulk"
	"xinqiao/policy"
)

// live gives materials from one of the department's own systems. A material is issued,
// that is signed, each time it is asked for. A live is safe
// for concurrent use.
type live struct {
	name   string
	office source.Office
	within time.Duration
	system source.Finder
	files  *attachment.Cache // nil: its records have none
	items  map[exchange.Item]*attached
}

// attached is an item that a system has.
type attached struct {
	*source.Mapping
	table   *bulk.Table           // set if the item is a table; the finder then does not have it
	probed  atomic.Pointer[error] // result of the last probe
	retired atomic.Bool           // see Sources.Retire
	guard   guard
	probes  guard // shares the places, but a failed probe opens only this circuit breaker
}

func (d *Sources) openLive(name string, c Config, o source.Office) (*live, error) {
	k, err := c.kind()
	if err != nil {
		return nil, err
	}
	l := &live{name: name, office: o, within: c.Within, items: map[exchange.Item]*attached{}}
	if l.within == 0 {
		l.within = source.DefaultWithin
	}
	var items []*source.Mapping
	for item, spec := range k.Specs() {
		m, err := source.Bind(item, spec, o, l.within)
		if err != nil {
			return nil, err
		}
		if m.Table == nil {
			items = append(items, m)
		}
		places := newPlaces(m.Limits)
		l.items[item] = &attached{Mapping: m, guard: newGuard(places, m.Limits), probes: newGuard(places, m.Limits)}
	}
	if l.system, err = d.open(c, o, items); err != nil {
		return nil, err
	}
	if from, has := l.system.(attachment.Store); has {
		l.files = attachment.NewCache(from, o.Engine, o.Clock)
	}
	for _, item := range items {
		if l.files == nil && slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Type == exchange.PartType }) {
			return nil, errors.Join(fmt.Errorf("%w: %s has a field of type file: only tables and services have files",
				source.ErrMapping, item.Item), l.system.Close())
		}
	}
	for _, a := range l.items {
		if a.Table == nil {
			continue
		}
		if a.table, err = openTable(l.system, a.Mapping, o); err != nil {
			return nil, errors.Join(err, l.close())
		}
	}
	return l, nil
}

func (l *live) close() error {
	for _, a := range l.items {
		if a.table != nil {
			a.table.Close()
		}
	}
	return l.system.Close()
}

// fetch issues the subject's record of the permit's item, and returns the time of the data. ErrNoRecord says that
// there is none.
func (l *live) fetch(
	ctx context.Context, permit policy.Permit, subject exchange.Subject,
) (m material.Material, asOf time.Time, err error) {
	item, has := l.items[permit.Item()]
	switch {
	case !permit.Valid():
		return m, asOf, source.ErrPermit
	case !has:
		return m, asOf, source.ErrNoRecord
	case item.Holder != permit.Holder():
		return m, asOf, source.ErrPermit
	case item.NeedsLists() || item.IsMatch() || item.table != nil:
		return m, asOf, source.ErrCircuitOpen // a new version of the catalogue is being published
	case item.SubjectKind != subject.Kind || subject.ID == "":
		return m, asOf, cmp.Or(item.CheckKind(subject.Kind), source.ErrNoRecord)
	case !item.Finds(subject):
		return m, asOf, source.ErrDocument
	}
	draft := material.Draft{Item: item.Item, Schema: item.Version, Subject: subject, Issuer: item.Holder}
	var key material.Signer
	if draft.Cert, key, err = l.office.Signer(); err != nil {
		return m, asOf, fmt.Errorf("fetch %s: %w", item.Item, err)
	}
	err = item.guard.pass(ctx, permit.Requester(), l.within, l.office.Clock, func(ctx context.Context) error {
		found, err := l.findAll(ctx, item, subject.Key())
		if err != nil {
			return err
		}
		asOf = found.AsOf
		if err := found.Certify(item.ClaimOf(found.Records)); err != nil {
			return err
		}
		if len(found.Records) == 0 {
			return source.ErrNoRecord
		}
		draft.Fields, err = l.fields(ctx, item, found.Records[0], permit.Views())
		return err
	})
	if err == nil {
		draft.IssuedAt = l.office.Clock()
		if m, err = material.Issue(l.office.Engine, key, rand.Reader, draft); err != nil {
			err = fmt.Errorf("%w: %w", lookup.ErrFoundRecord, err)
		}
	}
	if err != nil {
		err = fmt.Errorf("fetch %s: %w", item.Item, source.Redact(err, subject.ID))
	}
	return m, asOf, err
}

// fields converts a record's values, in the catalogue's order. A bad cell is an error if a view asks for it.
// Otherwise its field is left out: an empty value would certify that there is none.
func (l *live) fields(
	ctx context.Context, item *attached, r source.Record, views []exchange.View,
) ([]material.FieldValue, error) {
	var fields []material.FieldValue
	for _, f := range item.Fields {
		var cause error
		asked := slices.ContainsFunc(views, func(v exchange.View) bool { return v.Field == f.Name })
		value, bad := item.Convert(f, r.Values[f.Name])
		if bad != nil {
			cause = fmt.Errorf("%w: %w", source.ErrMapping, bad)
		} else if f.Type == exchange.PartType && value != "" {
			var err error
			if value, err = l.files.Describe(ctx, value); errors.Is(err, source.ErrNoRecord) ||
				errors.Is(err, attachment.ErrInvalid) {
				// not %w: the subject does have a record
				cause = fmt.Errorf("%w: the file: %v", source.ErrResponse, err)
			} else if errors.Is(err, source.ErrHeld) && !asked {
				continue
			} else if err != nil {
				return nil, fmt.Errorf("%w: %w", lookup.ErrFoundRecord, err)
			}
		}
		if cause == nil {
			fields = append(fields, material.FieldValue{Field: f.Name, Value: value})
		} else if asked {
			return nil, r.BadValue(f.Name, cause)
		}
	}
	return fields, nil
}

// piece returns a piece of a file that a record of the item names.
func (l *live) piece(p exchange.Part, n int) ([]byte, error) {
	if l.files == nil {
		return nil, source.ErrNoRecord
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.within)
	defer cancel()
	return l.files.Piece(ctx, p, n)
}

func (l *live) probe(ctx context.Context, item exchange.Item, wait bool) error {
	a := l.items[item]
	if a.table != nil {
		err := a.table.Probe(ctx, wait)
		a.probed.Store(&err)
		return err
	}
	if system, ok := l.system.(source.Loader); ok && wait {
		system.Await(ctx, item)
	}
	err := a.probes.pass(ctx, a.Holder, l.within, l.office.Clock, func(ctx context.Context) error {
		_, err := l.findAll(ctx, a, source.Nobody(a.SubjectKind))
		return err
	})
	if errors.Is(err, source.ErrIncomplete) || errors.Is(err, source.ErrQuarantined) || errors.Is(err, source.ErrHeld) {
		err = nil // the source responds; its Report covers the data
	}
	if system, ok := l.system.(source.Refresher); ok && err == nil {
		err = system.Refresh(ctx, item, wait)
	}
	if last := a.probed.Load(); last == nil || !errors.Is(err, source.ErrCircuitOpen) { // which would hide the cause
		a.probed.Store(&err)
	}
	return err
}
