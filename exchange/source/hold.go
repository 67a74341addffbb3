package source

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger/durable"
)

// ErrHeld reports data that is empty, has shrunk sharply or is being reloaded. Its exchange.Kind is Unavailable.
var ErrHeld error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg: "absences and totals are withheld", Hint: "retry later with the same idempotency key", Err: lookup.ErrHeld}

const (
	rowCountsFile        = vaultdir.RowCountsFile
	defaultShrinkPercent = 10
	fewRows              = 3 // a small source may lose so many, whatever their share
)

// heldError is ErrHeld with its cause.
type heldError struct{ *exchange.Message }

func (heldError) Unwrap() error { return ErrHeld }

func heldf(format string, args ...any) error { return heldError{exchange.Messagef(format, args...)} }

// loadSize is the size of an export or a scan.
type loadSize struct {
	rows   int
	stated int // by the source itself; equal to rows if it agrees or states nothing

	values map[exchange.Field]valueCounts // of a database scan whose rows may be totals
}

// measure compares a load's rows with the counts that it states, for all of it or for each page. A stated count
// may leave out the rows that are no records.
func measure(rows, nonRecords int, stated []int) loadSize {
	sum, most := 0, 0
	for _, n := range stated {
		sum, most = sum+n, max(most, n)
	}
	matches := func(n int) bool { return rows-nonRecords <= n && n <= rows }
	if len(stated) == 0 || matches(most) || matches(sum) {
		return loadSize{rows: rows, stated: rows}
	}
	return loadSize{rows: rows, stated: most}
}

// RowCounts holds the number of rows in each item's last accepted load. It is safe for concurrent use. The zero value
// keeps the counts in memory.
type RowCounts struct {
	path string // empty if changes are not stored
	log  *slog.Logger
	err  error // why the stored counts are unknown

	mu       sync.Mutex
	accepted map[exchange.Item]acceptedRows
}

type acceptedRows struct {
	Rows    int  `json:"rows"`
	ByOwner bool `json:"byOwner,omitempty"`

	Values map[exchange.Field]valueCounts `json:"values,omitempty"`
}

// OpenRowCounts reads the counts that are stored in dir, and stores their changes. If they are damaged, every item is
// held until its owner accepts it.
func OpenRowCounts(dir string, log *slog.Logger) *RowCounts {
	c := &RowCounts{path: filepath.Join(dir, rowCountsFile), log: log}
	raw, err := os.ReadFile(c.path)
	if err == nil {
		err = json.Unmarshal(raw, &c.accepted)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.accepted, c.err = nil, err
	}
	return c
}

// ReadRowCounts is OpenRowCounts for a check, which stores nothing.
func ReadRowCounts(dir string) *RowCounts {
	c := OpenRowCounts(dir, nil)
	if c.path = ""; errors.Is(c.err, fs.ErrPermission) { // the data's owner need not have the node's account
		c.err = nil
	}
	return c
}

func (c *RowCounts) get(item exchange.Item) (last acceptedRows, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last, known = c.accepted[item]
	return last, known
}

func (c *RowCounts) set(item exchange.Item, next acceptedRows) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.accepted == nil {
		c.accepted = map[exchange.Item]acceptedRows{}
	}
	if c.accepted[item] = next; c.path == "" {
		return nil
	}
	raw, _ := json.Marshal(c.accepted) // it has only numbers and booleans
	return durable.Replace(c.path, 0o600, durable.Bytes(raw), nil)
}

// hold returns ErrHeld unless a load of this size may certify absences and totals.
func (m *mapping) hold(size loadSize) error {
	last, known := m.counts.get(m.Item)
	const remedy = ": load all rows, or run xinqiao source accept %s --rows %d"
	emptied := m.emptiedField(last.Values, size.values)
	switch lost := last.Rows - size.rows; {
	case last.ByOwner && lost == 0 && emptied == "":
		return nil
	case !known && m.counts.err != nil:
		return heldf("cannot read %s: %v"+remedy, rowCountsFile, m.counts.err.Error(), m.Item, size.rows)
	case size.stated != size.rows:
		return heldf("the source states %d rows and has %d"+remedy, size.stated, size.rows, m.Item, size.rows)
	case (lost > fewRows || m.maxShrink == 0) && float64(lost)*100 > m.maxShrink*float64(last.Rows):
		return heldf("the source has shrunk from %d rows to %d"+remedy, last.Rows, size.rows, m.Item, size.rows)
	case size.rows == 0 && !m.allowEmpty:
		return heldf("there are no rows"+remedy, m.Item, size.rows)
	case emptied != "":
		return heldf("field %s has lost its values, as a total over missing rows would"+remedy,
			emptied, m.Item, size.rows)
	}
	return nil
}

// admit is hold for a new load. One that passes is what the next is compared with.
func (m *mapping) admit(size loadSize) error {
	c, held := m.counts, m.hold(size)
	var err error
	if last, _ := c.get(m.Item); held == nil && (last.Rows != size.rows || !maps.Equal(last.Values, size.values)) {
		err = c.set(m.Item, acceptedRows{Rows: size.rows, Values: size.values,
			ByOwner: last.ByOwner && last.Rows == size.rows})
	}
	if c.log != nil && err != nil {
		c.log.Error("failed to store a source's row count", "item", m.Item, "err", err)
	}
	if was := m.held.Swap(held != nil); c.log != nil && held != nil && !was {
		c.log.Warn("a source is held: absences and totals are withheld", "item", m.Item, "cause", held.Error())
	}
	return held
}

// Accept ends the hold on an item whose data has really shrunk. rows must be the number that it has now, so that the
// owner accepts only the load that they have examined.
func (d *Department) Accept(ctx context.Context, item exchange.Item, rows int) error {
	l := d.of(item)
	if l == nil {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem,
			Msg: "no configured source has this item", Hint: "run xinqiao source check to list the items"}
	}
	if err := l.probe(ctx, item, true); err != nil {
		return err
	}
	if r := l.report(item); r.Rows != rows || !r.Held && !r.Scanned {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeSource,
			Msg:  fmt.Sprintf("the node has counted %d rows, not %d", r.Rows, rows),
			Hint: "run xinqiao source check, and make sure that the load has finished"}
	}
	if err := l.items[item].counts.set(item, acceptedRows{Rows: rows, ByOwner: true}); err != nil {
		return fmt.Errorf("store the row count: %w", err)
	}
	l.items[item].held.Store(false)
	return l.probe(ctx, item, true)
}
