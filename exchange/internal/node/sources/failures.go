package sources

import (
	"errors"
	"maps"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
	"xinqiao/exchange/internal/supply/source/bulk"
)

// Failures counts, for each item, the requests that met an outage of its source. The counts are public, so they
// leave out every error that can depend on whether the subject has a record.
type Failures struct {
	mu     sync.Mutex
	byItem map[exchange.Item]uint64 // only permitted requests reach a source, so the catalogue has each key
}

// Counts returns the failures since the node's start.
func (f *Failures) Counts() map[exchange.Item]uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.byItem)
}

// note returns the result of a lookup. If that is an outage, note counts it and marks it as one.
func (f *Failures) note(item exchange.Item, from sourceKind, err error) error {
	if !isOutage(from, err) {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byItem == nil {
		f.byItem = map[exchange.Item]uint64{}
	}
	f.byItem[item]++
	return lookup.Outage{Err: err}
}

// sourceKind is where an item's records are.
type sourceKind int

const (
	inVault sourceKind = iota
	inExport
	inSystem // a database or a service
)

func (a *asked) kindOf(item exchange.Item) sourceKind {
	switch m, configured := a.mappings[item]; {
	case !configured:
		return inVault
	case m.path != "":
		return inExport
	}
	return inSystem
}

func isOutage(from sourceKind, err error) bool {
	if err == nil || err == errOvertaken {
		return false
	}
	if from == inVault { // only the subjects with a record have a file that can fail
		return errors.Is(err, source.ErrUnattached)
	}
	// An export is held or unreadable as a whole. A system may still serve its rows while it is held, and the node may
	// recognise its records but not its "no record", or the reverse.
	if from == inSystem && (errors.Is(err, lookup.ErrHeld) || errors.Is(err, lookup.ErrUnrecognised)) {
		return false
	}
	for _, noOutage := range []error{
		lookup.ErrFoundRecord, lookup.ErrDamaged, lookup.ErrName,
		source.ErrMismatch, attachment.ErrInvalid, bulk.ErrPreparing,
	} {
		if errors.Is(err, noOutage) {
			return false
		}
	}
	e := exchange.AsError(err)
	return e.Kind == exchange.Internal || e.Kind == exchange.Unavailable && e.Code == exchange.CodeSource
}
