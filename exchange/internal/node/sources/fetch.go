package sources

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/loads"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/policy"
)

// Fetch implements broker.Source.
func (s *Set) Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error) {
	m, _, err := s.FetchDated(ctx, permit, subject)
	return m, err
}

// FetchDated is Fetch with the time of the data.
func (s *Set) FetchDated(ctx context.Context, permit policy.Permit, subject exchange.Subject) (
	m material.Material, asOf time.Time, err error) {
	err = s.read(ctx, permit.Item(), &asOf, func(ctx context.Context, d *asked) (err error) {
		m, asOf, err = d.FetchDated(ctx, permit, subject)
		return err
	})
	return m, asOf, err
}

// FetchRows is FetchDated for an item with several rows per subject.
func (s *Set) FetchRows(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	subject exchange.Subject) (rows []material.Row, asOf time.Time, err error) {
	err = s.read(ctx, item.Item, &asOf, func(ctx context.Context, d *asked) (err error) {
		rows, asOf, err = d.FetchRows(ctx, permit, item, subject)
		return err
	})
	return rows, asOf, err
}

// FetchTable returns the file and the manifest of an item that is a table.
func (s *Set) FetchTable(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	area string) (file exchange.Part, m exchange.Manifest, err error) {
	err = s.read(ctx, item.Item, &m.AsOf, func(ctx context.Context, d *asked) (err error) {
		file, m, err = d.FetchTable(ctx, permit, item, area)
		return err
	})
	return file, m, err
}

// Match returns what the source of an item about rolls says about each person, and the time of the data. If the sources
// or the export are replaced meanwhile, it starts again, and so iterates people again.
func (s *Set) Match(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	people iter.Seq2[string, string]) (found []exchange.Presence, asOf time.Time, err error) {
	err = s.read(ctx, item.Item, &asOf, func(ctx context.Context, d *asked) (err error) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stop := context.AfterFunc(d.inUse, cancel) // neither a reload nor a shutdown waits for a match
		defer stop()
		found, asOf, err = d.Match(ctx, permit, item, people)
		if d.inUse.Err() != nil {
			return errOvertaken
		}
		return err
	})
	if err != nil {
		return nil, asOf, err
	}
	return found, asOf, nil
}

type fetcher func(context.Context, *asked) error

var errOvertaken = errors.New("the data was replaced while it was read")

// read returns the result of fetch once the data that it has read is in force on the ledger. It sets asOf to an
// export's recorded time, because a copy on another host has a time of its own.
func (s *Set) read(ctx context.Context, item exchange.Item, asOf *time.Time, fetch fetcher) error {
	for range 3 {
		if err := s.readOnce(ctx, item, asOf, fetch); err != errOvertaken {
			return err
		}
	}
	return source.ErrCircuitOpen
}

func (s *Set) readOnce(ctx context.Context, item exchange.Item, asOf *time.Time, fetch fetcher) (err error) {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	defer func() { err = s.Failures.note(item, now.kindOf(item), err) }()
	mapping, configured := now.mappings[item]
	if !configured {
		return fetch(ctx, now)
	}
	if err := s.Servers.check(item, mapping); err != nil {
		return unrecorded(err)
	}
	if err := s.Loads.Reinstate(ctx, item); err != nil {
		return unrecorded(err)
	}
	var origin lookup.Origin
	result := fetch(lookup.WithOrigin(ctx, &origin), now)
	if result == errOvertaken || mapping.path != "" && origin.Version == "" { // the data was not read
		return result
	}
	data := loads.Data{Version: origin.Version, Contract: mapping.contract}
	load, dataTime, ok := s.Loads.InForce(ctx, item, data)
	if !ok {
		if err := s.Loads.Record(ctx, item); err != nil {
			return unrecorded(err)
		}
		if load, dataTime, ok = s.Loads.InForce(ctx, item, data); !ok {
			return errOvertaken
		}
	}
	lookup.OriginOf(ctx).Load = load
	lookup.OriginOf(ctx).BirthDates = origin.BirthDates
	if dataTime.IsZero() {
		return result
	}
	if !origin.Stated.IsZero() && origin.Stated.Before(dataTime) { // the entry may have only the file's time
		dataTime = origin.Stated
	}
	*asOf = dataTime
	return cmp.Or(now.CheckAge(item, dataTime), result)
}

// unrecorded hides the kind of an error, which the broker could take for "no record" or a denial.
func unrecorded(err error) error {
	if exchange.Is(err, exchange.Unavailable) {
		return err
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Msg: err.Error()}
}
