package source

import (
	"cmp"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/vaultdir"
)

// ErrHeld reports data that is partial, has changed its meaning or is being reloaded. Its exchange.Kind is Unavailable.
var ErrHeld error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg: "absences and totals are withheld", Hint: "retry later with the same idempotency key", Err: lookup.ErrHeld}

const defaultShrinkPercent = 10

// heldError is ErrHeld with its cause.
type heldError struct{ *exchange.Message }

func (heldError) Unwrap() error { return ErrHeld }

// Heldf returns ErrHeld with a translatable cause.
func Heldf(format string, args ...any) error { return heldError{exchange.Messagef(format, args...)} }

// HeldBecause returns ErrHeld with a cause.
func HeldBecause(cause *exchange.Message) error { return heldError{cause} }

// meaningHold is a hold under which no row is served either.
func meaningHold(cause *exchange.Message) error { return meaningError{heldError{cause}} }

type meaningError struct{ heldError }

func (e meaningError) Unwrap() []error { return []error{e.heldError, ErrMeaning} }

// measuredLoad is a load's profile with the result of its last comparison, which every lookup needs.
type measuredLoad struct {
	*profile.Profile
	stated   time.Time // see LoadState
	compared atomic.Pointer[differences]
	file     atomic.Pointer[FileLoad] // nil unless it is an export
}

// differences are the holds that a load's profile gives, each nil if there is none.
type differences struct {
	reference              *profile.Profile
	breach                 error // of the contract
	meaning, partial, loss *exchange.Message
}

// LoadSize is the size of an export or a scan.
type LoadSize struct {
	Rows    int
	Stated  int           // by the source itself; equal to rows if it agrees or states nothing
	counted bool          // the source states a count, and it is right
	load    *measuredLoad // nil if the rows were not read

	Values map[exchange.Field]ValueCounts // of a database scan whose rows may be totals
}

// measure compares a load's rows with the counts that it states, for all of it or for each page. A stated count
// may leave out the rows that are no records.
func measure(rows, nonRecords int, state LoadState) LoadSize {
	stated := state.Rows
	sum, most := 0, 0
	for _, n := range stated {
		sum, most = sum+n, max(most, n)
	}
	matches := func(n int) bool { return rows-nonRecords <= n && n <= rows }
	if len(stated) == 0 || matches(most) || matches(sum) {
		// The counts of single pages still add up if the last pages are lost.
		counted := len(stated) > 0 && matches(most) || state.Layout.Completeness.Counted
		return LoadSize{Rows: rows, Stated: rows, counted: counted}
	}
	return LoadSize{Rows: rows, Stated: most}
}

// Hold returns ErrHeld unless a load may certify absences and totals.
func (m *Mapping) Hold(size LoadSize) error {
	last, known := m.counts.get(m.Item)
	if !known {
		last.err = m.counts.err
	}
	const remedy = ": load all rows, or run xinqiao source accept %s --rows %d"
	found := m.compare(size, last.profile)
	peak := max(last.Peak, last.Rows)
	accepted := last.ByOwner && last.Rows == size.Rows
	emptied := m.emptiedField(last.values, size.Values)
	partial := m.partialExport(size, last)
	file := size.File()
	switch {
	case errors.Is(found.breach, ErrMeaning):
		return found.breach
	case file != nil && file.superseded != nil:
		return meaningHold(exchange.Messagef("%v, so nothing is answered from it: deliver the current export, "+
			"or to go back to this one, run xinqiao source accept %s --rows %d", file.superseded, m.Item, size.Rows))
	case found.meaning != nil:
		return meaningHold(found.meaning)
	case found.breach != nil:
		return found.breach
	case last.err != nil:
		return Heldf("cannot read %s: %v"+remedy, vaultdir.RowCountsFile, last.err.Error(), m.Item, size.Rows)
	case found.partial != nil && !(accepted && last.profile == nil): // without keys, only the count is known
		return heldError{found.partial}
	case size.Stated != size.Rows && !accepted:
		return Heldf("the source states %d rows and has %d"+remedy, size.Stated, size.Rows, m.Item, size.Rows)
	case profile.Shrunk(peak, size.Rows, m.MaxShrink/100):
		return Heldf("the source has shrunk from %d rows to %d"+remedy, peak, size.Rows, m.Item, size.Rows)
	case partial != nil:
		return heldError{partial}
	case size.Rows == 0 && !m.AllowEmpty && !accepted:
		return Heldf("there are no rows"+remedy, m.Item, size.Rows)
	case found.loss != nil:
		return heldError{found.loss}
	case emptied != "":
		return Heldf("field %s has fallen or lost its values, as a total over missing rows would"+remedy,
			emptied, m.Item, size.Rows)
	case file != nil && file.uncompared:
		return Heldf("the rows of the previous export are no longer known, so a loss would not be noticed"+remedy,
			m.Item, size.Rows)
	}
	return nil
}

func (m *Mapping) compare(size LoadSize, reference *profile.Profile) *differences {
	if size.load == nil {
		return &differences{}
	}
	if found := size.load.compared.Load(); found != nil && found.reference == reference {
		return found
	}
	c := profile.Comparison{Load: size.load.Profile, Reference: cmp.Or(reference, &profile.Profile{}),
		Tolerance: m.MaxShrink / 100, Item: m.Item, Rows: size.Rows}
	found := &differences{reference, m.breach(c.Load), c.Meaning(), c.Partial(), c.Loss()}
	size.load.compared.Store(found)
	return found
}

// Admit is hold or lostRun for a new load. One that passes hold raises the reference.
func (m *Mapping) Admit(size LoadSize) error {
	m.latest.Store(&size)
	last, _ := m.counts.get(m.Item)
	size.placeFile(last.files)
	return m.admitPlaced(size, last)
}

// admitPlaced is admit for a load whose age has been compared with the reference.
func (m *Mapping) admitPlaced(size LoadSize, last acceptedRows) error {
	c := m.counts
	held := m.Hold(size)
	var err error
	if held == nil {
		err = c.raise(m.Item, last, size)
		held = m.lostRun(size)
	}
	if f := size.File(); f != nil && f.Order != "" && err == nil {
		// The earlier record stays for a backup or a standby that has the reference before this load.
		err = c.orders.keepOnly(m.Item, f.Order, last.files.InForce.Order)
	}
	if err != nil && c.log != nil {
		c.log.Error("failed to store a source's reference", "item", m.Item, "err", err)
	}
	if was := m.held.Swap(held != nil); c.log != nil && held != nil && !was {
		c.log.Warn("a source is held: absences and totals are withheld", "item", m.Item, "cause", held.Error())
	}
	return held
}

// Accept makes the latest load the reference, if it has that many rows and keeps the contract.
func (m *Mapping) Accept(rows int, tooOld error, record func() error) error {
	size := m.latest.Load()
	if size == nil || size.Rows != rows {
		size = &LoadSize{Rows: rows, Stated: rows}
	}
	if breach := cmp.Or(m.compare(*size, nil).breach, tooOld); breach != nil {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeSource, Msg: breach.Error(),
			Hint: "a load that breaks the contract cannot be accepted"}
	}
	if err := record(); err != nil {
		return err
	}
	last, _ := m.counts.get(m.Item)
	accepted := acceptedRows{Rows: rows, ByOwner: true, SerialGaps: last.SerialGaps || size.hasSerialGaps()}
	accepted.files = last.files
	size.acceptFile()
	if err := m.counts.raise(m.Item, accepted, *size); err != nil {
		return fmt.Errorf("store the reference: %w", err)
	}
	m.held.Store(false)
	return nil
}

// LatestStated returns the time that the last load states for its data. loaded is false if no rows have been read.
func (m *Mapping) LatestStated() (stated time.Time, loaded bool) {
	last := m.latest.Load()
	if last == nil || last.load == nil {
		return time.Time{}, false
	}
	return last.load.stated, true
}

// LatestModified returns the modification time of the last load, which must be an export.
func (m *Mapping) LatestModified() time.Time { return m.latest.Load().File().Modified }

// AcceptedRowCount returns the number of rows in the last load that has passed or was accepted.
func (m *Mapping) AcceptedRowCount() int {
	last, _ := m.counts.get(m.Item)
	return last.Rows
}

// WithHold returns a report with the cause of a hold, if there is one.
func WithHold(r quality.Report, held error) quality.Report {
	if held != nil {
		cause, _ := errors.AsType[heldError](held)
		r.Held = true
		r.Incomplete = held.Error()
		r.IncompleteKey = cause.Message
	}
	return r
}
