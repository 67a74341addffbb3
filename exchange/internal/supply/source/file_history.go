package source

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/internal/roworder"
)

// maxReplaced bounds the replaced exports that a reference has. The ledger has all.
const maxReplaced = 2048

// A FileLoad is what the comparison with an item's earlier exports needs of one. It is immutable, and stored as JSON
// under these field names.
type FileLoad struct {
	Hash     gm.Digest
	Content  uint64 // see profile.Profile
	Day      string // of the data
	Dated    bool   // the file states that day
	Modified time.Time
	Order    string           // names the record of its rows; empty if there is none
	Missing  roworder.Missing `json:",omitempty"` // the rows that have disappeared in runs, by now

	superseded *exchange.Message // why it would bring back older data
	uncompared bool              // the record of the export in force could not be read
}

// exportHistory is the part of a reference that is about the files themselves.
type exportHistory struct {
	InForce  FileLoad
	Whole    FileLoad // the last export in force that lacked no run. Delivering it again is a repair.
	Replaced []uint64 `json:",omitempty"` // the shortHash and the Content of each
}

func shortHash(hash gm.Digest) uint64 { return binary.BigEndian.Uint64(hash[:]) }

// superseded returns why a load would bring back older data, or nil.
func (h exportHistory) superseded(f *FileLoad) *exchange.Message {
	switch last := h.InForce; {
	case f.Hash == last.Hash || f.Hash == h.Whole.Hash:
	case slices.Contains(h.Replaced, shortHash(f.Hash)), h.returnsTo(f):
		return exchange.Messagef("a later export has already replaced this one")
	case f.Day < last.Day:
		return exchange.Messagef("this export is of %s, and the one in force of %s", f.Day, last.Day)
	case f.Day == last.Day && f.Modified.Before(last.Modified) && !f.Modified.Equal(last.Modified.Truncate(time.Minute)):
		// The time of an upload has only minutes.
		return exchange.Messagef("this export was written before the one in force")
	}
	return nil
}

// returnsTo reports whether f has the rows of a replaced export in another file, as after saving that one again. A file
// that states a later day shows that the register has really changed back.
func (h exportHistory) returnsTo(f *FileLoad) bool {
	isCurrent := f.Content == h.InForce.Content || f.Content == h.Whole.Content || f.Dated && f.Day > h.InForce.Day
	return !isCurrent && slices.Contains(h.Replaced, f.Content)
}

// with returns the history after a load that has passed or was accepted. f may be nil.
func (h exportHistory) with(f *FileLoad) exportHistory {
	if f == nil {
		return h
	}
	if last := h.InForce.Hash; last != f.Hash && last != (gm.Digest{}) {
		kept := h.Replaced[max(len(h.Replaced)+2-2*maxReplaced, 0):]
		h.Replaced = append(slices.Clone(kept), shortHash(last), h.InForce.Content)
	}
	next := *f
	next.Modified = f.Modified.UTC() // as JSON will give it back
	h.InForce = next
	if len(f.Missing) == 0 {
		h.Whole = next
	}
	return h
}

// File returns nil unless the load is an export.
func (s LoadSize) File() *FileLoad {
	if s.load == nil {
		return nil
	}
	return s.load.file.Load()
}

// placeFile compares an export's age with that of the earlier ones, once: a reader of this load may outlast the next.
func (s LoadSize) placeFile(h exportHistory) {
	if f := s.File(); f != nil {
		placed := *f
		placed.superseded = h.superseded(f)
		s.load.file.Store(&placed)
	}
}

// acceptFile takes the export for the current one, and its missing rows for departures.
func (s LoadSize) acceptFile() {
	if f := s.File(); f != nil {
		accepted := *f
		accepted.Missing = nil
		accepted.superseded = nil
		accepted.uncompared = false
		s.load.file.Store(&accepted)
	}
}

// lostRun returns ErrHeld if consecutive rows have disappeared. It concerns only their subjects.
func (m *Mapping) lostRun(size LoadSize) error {
	f := size.File()
	if f == nil || len(f.Missing) == 0 {
		return nil
	}
	return Heldf("%d consecutive rows have disappeared, as from an interrupted export: "+
		"export all rows, or if their subjects have really left, run xinqiao source accept %s --rows %d",
		len(f.Missing), m.Item, size.Rows)
}

// errLostRow is the doubt about a subject of lostRun.
var errLostRow = fmt.Errorf("%w: a row of the subject has disappeared together with its neighbours", ErrHeld)

// lostRow returns errLostRow if the subject with these keys had a row in a lost run.
func (s LoadSize) lostRow(keys []string) error {
	if f := s.File(); f != nil && f.Missing.Has(keys[len(keys)-1]) {
		return errLostRow
	}
	return nil
}

// GoBack lets the loaded export replace a later one, if it has this hash. It reports whether it had been superseded.
func (m *Mapping) GoBack(hash gm.Digest) bool {
	size := cmp.Or(m.latest.Load(), &LoadSize{})
	f := size.File()
	if f == nil || f.Hash != hash || f.superseded == nil {
		return false
	}
	wanted := *f
	wanted.superseded = nil
	size.load.file.Store(&wanted)
	last, _ := m.counts.get(m.Item)
	_ = m.admitPlaced(*size, last) // the item's report names a hold that remains
	return true
}
