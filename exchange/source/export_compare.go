package source

import (
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/source/internal/roworder"
)

// A fileComparison compares an export that has been read with the one in force.
type fileComparison struct {
	item     *mapping
	file     string // its name
	subject  string // the column of the subjects
	hash     gm.Digest
	modified time.Time
	order    *rowOrder // nil if the item keeps no records of rows
}

// hasRecord reports whether the comparison can do without reading the rows.
func (c fileComparison) hasRecord() bool {
	if c.order == nil {
		return true
	}
	store := c.item.counts.orders
	name, err := store.name(c.item, c.subject, c.hash)
	return err == nil && store.has(name)
}

// run stores the record of the export's rows, and finds those that are missing.
func (c fileComparison) run(size loadSize) (*fileLoad, error) {
	m := c.item
	f := &fileLoad{Hash: c.hash, Content: size.load.Content, Modified: c.modified,
		Day: m.dayOf(earlierTime(c.modified, size.load.stated)), Dated: !size.load.stated.IsZero()}
	if c.order == nil {
		return f, nil
	}
	now, err := c.storeRecord(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %w", c.file, ErrIndexFile, err)
	}
	reference, _ := m.counts.get(m.Item)
	switch last := reference.files.InForce; {
	case last.Hash == f.Hash:
		f.Missing = last.Missing
	case last.Order != "" && !size.counted:
		f.Missing, err = c.findMissing(last, f.Order, now, size.rows)
		f.uncompared = err != nil
	}
	return f, nil
}

// storeRecord sets f.Order. The record is nil if the rows were not read again.
func (c fileComparison) storeRecord(f *fileLoad) (record roworder.Record, err error) {
	store := c.item.counts.orders
	if f.Order, err = store.name(c.item, c.subject, c.hash); err != nil {
		return nil, err
	}
	if record, err = c.order.finish(); err != nil || record == nil {
		return nil, err
	}
	return record, store.put(f.Order, record)
}

func (c fileComparison) findMissing(last fileLoad, name string, now roworder.Record, rows int) (
	roworder.Missing, error) {
	store := c.item.counts.orders
	before, beforeFile := store.open(last.Order)
	defer beforeFile.Close()
	stored, storedFile := store.open(name)
	defer storedFile.Close()
	if now == nil {
		now = stored
	}
	return roworder.Comparison{Before: before, Now: now, Rows: rows, IsList: c.item.NeedsLists(),
		Missing: last.Missing}.Run()
}

// ErrIndexFile reports an export that is not loaded because its index cannot be written, as on a full disk.
var ErrIndexFile = errors.New("the index cannot be stored; check the free space in the data directory")
