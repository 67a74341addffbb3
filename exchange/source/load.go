package source

import (
	"cmp"
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

func unknownItem() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem,
		Msg: "no configured source has this item", Hint: "run xinqiao source check to list the items"}
}

// A Load is the data from which an item is answered. A database or service has only the Report.
type Load struct {
	Report  Report
	Version string // changes whenever the export's hash file is written
	Hash    gm.Digest
	Hashed  time.Time // when that was
	// Modified is the time of the file. That of the data, in the Report, may be earlier.
	Modified time.Time
}

func (v version) describe(r Report, modified time.Time) Load {
	return Load{Report: r, Version: v.String(), Hash: v.hash, Hashed: v.hashed, Modified: modified}
}

// Load describes an item's data, after reading a new export as a request would.
func (d *Department) Load(ctx context.Context, item exchange.Item) (load Load, err error) {
	l := d.of(item)
	if l == nil {
		return load, unknownItem()
	}
	dir, isExport := l.system.(directory)
	if !isExport {
		return Load{Report: l.report(item)}, nil
	}
	if t := l.items[item].table; t != nil {
		return t.load(ctx)
	}
	x := dir.exports[item]
	err = x.read(func(s *snapshot) error {
		load = s.version.describe(x.reportOf(s), s.modified)
		return nil
	})
	return load, err
}

// CheckAge returns ErrHeld if data of that time is too old for the item.
func (d *Department) CheckAge(item exchange.Item, asOf time.Time) error {
	l := d.of(item)
	if l == nil {
		return unknownItem()
	}
	return l.items[item].checkAge(asOf, l.office.Clock())
}

func (t *tableItem) load(ctx context.Context) (Load, error) {
	version, err := t.rows.version()
	if err != nil {
		return Load{}, err
	}
	if last := t.loaded.Load(); last != nil && last.Version == version {
		return *last, nil
	}
	if err := t.probe(ctx, true); err != nil {
		return Load{}, err
	}
	return *t.loaded.Load(), nil
}

// noteLoad keeps the report of a scan that began at a version. It fails if the export has been replaced since, because
// the scan may then have read either.
func (t *tableItem) noteLoad(began string, r Report) error {
	s, isExport := t.rows.(exportScanner)
	if !isExport {
		return nil
	}
	v, _, err := s.export.readHash()
	if err != nil || v.String() != began {
		return cmp.Or(err, ErrPreparing)
	}
	t.loaded.Store(new(v.describe(r, t.item.latest.Load().file().Modified)))
	return nil
}

// Irregular returns the number of findings of all kinds.
func (r Report) Irregular() int {
	return r.Repaired + r.Quarantined + r.Unidentified + r.Duplicates + r.BadCells + r.TooManyRows + r.Doubtful
}
