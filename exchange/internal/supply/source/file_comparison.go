package source

import (
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/supply/source/internal/roworder"
)

// A FileComparison compares an export that has been read with the one in force.
type FileComparison struct {
	Mapping  *Mapping
	File     string // its name
	Subject  string // the column of the subjects
	Hash     gm.Digest
	Modified time.Time
	Order    *RowOrder // nil if the item keeps no records of rows
}

// HasRecord reports whether the comparison can do without reading the rows.
func (c FileComparison) HasRecord() bool {
	if c.Order == nil {
		return true
	}
	store := c.Mapping.counts.orders
	name, err := store.name(c.Mapping, c.Subject, c.Hash)
	return err == nil && store.has(name)
}

// Run stores the record of the export's rows, and finds those that are missing.
func (c FileComparison) Run(size LoadSize) (*FileLoad, error) {
	m := c.Mapping
	f := &FileLoad{Hash: c.Hash, Content: size.load.Content, Modified: c.Modified,
		Day: m.DayOf(EarlierTime(c.Modified, size.load.stated)), Dated: !size.load.stated.IsZero()}
	if c.Order == nil {
		return f, nil
	}
	now, err := c.storeRecord(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %w", c.File, ErrIndexFile, err)
	}
	reference, _ := m.counts.get(m.Item)
	switch last := reference.files.InForce; {
	case last.Hash == f.Hash:
		f.Missing = last.Missing
	case last.Order != "" && !size.counted:
		f.Missing, err = c.findMissing(last, f.Order, now, size.Rows)
		f.uncompared = err != nil
	}
	return f, nil
}

// storeRecord sets f.Order. The record is nil if the rows were not read again.
func (c FileComparison) storeRecord(f *FileLoad) (record roworder.Record, err error) {
	store := c.Mapping.counts.orders
	if f.Order, err = store.name(c.Mapping, c.Subject, c.Hash); err != nil {
		return nil, err
	}
	if record, err = c.Order.finish(); err != nil || record == nil {
		return nil, err
	}
	return record, store.put(f.Order, record)
}

func (c FileComparison) findMissing(last FileLoad, name string, now roworder.Record, rows int) (
	roworder.Missing, error) {
	store := c.Mapping.counts.orders
	before, beforeFile := store.open(last.Order)
	defer beforeFile.Close()
	stored, storedFile := store.open(name)
	defer storedFile.Close()
	if now == nil {
		now = stored
	}
	return roworder.Comparison{Before: before, Now: now, Rows: rows, IsList: c.Mapping.NeedsLists(),
		Missing: last.Missing}.Run()
}

// ErrIndexFile reports an export that is not loaded because its index cannot be written, as on a full disk.
var ErrIndexFile = errors.New("the index cannot be stored; check the free space in the data directory")
