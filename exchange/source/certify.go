package source

import (
	"cmp"
	"errors"
)

// errMeaning marks a hold for a changed meaning, such as another unit.
var errMeaning = errors.New("the meaning of the data has changed")

// A claim is what a signed answer says about a source.
type claim int

const (
	allRows claim = iota // there are no other rows: an absence, a list, a total or a table
	oneRow               // the subject has this row
)

// evidence is what a source has found out about the data behind one answer. The zero value certifies nothing.
type evidence struct {
	read   bool  // the export, the scan or the service's pages were read to the end
	held   error // why the load may be partial, or differs from the accepted one
	doubt  error // why a row that is not attributed to the subject could be theirs
	intact bool  // the rows found are right even if the load is partial
	total  bool  // the source has computed the row from other rows
}

// certify returns nil if the claim may be signed, and otherwise the reason. It decides for every kind of source.
func (e evidence) certify(c claim) error {
	switch {
	case !e.read:
		// What was not read can contradict any answer.
		return cmp.Or(e.held, heldf("the source has not been read to its end"))
	case errors.Is(e.held, errMeaning):
		// In another unit, even the rows that are present are wrong.
		return e.held
	case e.held != nil && c == allRows:
		// The missing rows may be the subject's.
		return e.held
	case e.held != nil && !e.intact:
		// The row may be cut short, or be a total over the rows that are left.
		return e.held
	case e.doubt != nil && (c == allRows || e.total):
		// One more row would change an absence or a total, but not a stored row.
		return e.doubt
	}
	return nil
}

// indexEvidence returns the evidence of an export or a scan, given the doubt that index.lookup has returned.
func indexEvidence(doubt error) evidence {
	if errors.Is(doubt, ErrHeld) || errors.Is(doubt, errMeaning) {
		return evidence{read: true, held: doubt}
	}
	return evidence{read: true, doubt: doubt}
}

// claimOf returns what an answer with these records says.
func (m *mapping) claimOf(records []record) claim {
	if m.Rows != nil || len(records) == 0 {
		return allRows
	}
	return oneRow
}
