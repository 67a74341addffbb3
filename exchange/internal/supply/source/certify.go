package source

import (
	"cmp"
	"errors"
)

// ErrMeaning marks a hold for a changed meaning, such as another unit.
var ErrMeaning = errors.New("the meaning of the data has changed")

// A claim is what a signed answer says about a source.
type claim int

const (
	AllRows claim = iota // there are no other rows: an absence, a list, a total or a table
	oneRow               // the subject has this row
)

// Evidence is what a source has found out about the data behind one answer. The zero value certifies nothing.
type Evidence struct {
	Read   bool  // the export, the scan or the service's pages were read to the end
	Held   error // why the load may be partial, or differs from the accepted one
	Doubt  error // why a row that is not attributed to the subject could be theirs
	Intact bool  // the rows found are right even if the load is partial
	Total  bool  // the source has computed the row from other rows
}

// Certify returns nil if the claim may be signed, and otherwise the reason. It decides for every kind of source.
func (e Evidence) Certify(c claim) error {
	switch {
	case !e.Read:
		// What was not read can contradict any answer.
		return cmp.Or(e.Held, Heldf("the source has not been read to its end"))
	case errors.Is(e.Held, ErrMeaning):
		// In another unit, even the rows that are present are wrong.
		return e.Held
	case e.Held != nil && c == AllRows:
		// The missing rows may be the subject's.
		return e.Held
	case e.Held != nil && !e.Intact:
		// The row may be cut short, or be a total over the rows that are left.
		return e.Held
	case e.Doubt != nil && (c == AllRows || e.Total):
		// One more row would change an absence or a total, but not a stored row.
		return e.Doubt
	}
	return nil
}

// IndexEvidence returns the evidence of an export or a scan, given the doubt that Index.Lookup has returned.
func IndexEvidence(doubt error) Evidence {
	if errors.Is(doubt, ErrHeld) || errors.Is(doubt, ErrMeaning) {
		return Evidence{Read: true, Held: doubt}
	}
	return Evidence{Read: true, Doubt: doubt}
}

// ClaimOf returns what an answer with these records says.
func (m *Mapping) ClaimOf(records []Record) claim {
	if m.Rows != nil || len(records) == 0 {
		return AllRows
	}
	return oneRow
}
