package exchange

import "time"

// A Withheld is a reason why a holder gives no response about a subject until its data changes or its owner decides.
type Withheld struct {
	ID    string       `json:"id"` // of a corrected field, the ID of its correction
	Kind  WithheldKind `json:"kind"`
	Item  Item         `json:"item,omitempty"` // empty if a restore has lost it
	Since time.Time    `json:"since"`
	// Subject is nil if a row has no usable number, or a correction was erased or lost.
	Subject *Subject `json:"subject,omitempty"`

	Field    Field  `json:"field,omitempty"`    // empty if a record or row was missing
	Proposed string `json:"proposed,omitempty"` // the value that the correction asked for

	Table  string `json:"table,omitempty"` // the name of the imported file
	Line   int    `json:"line,omitempty"`
	Serial string `json:"serial,omitempty"`
	Cause  string `json:"cause,omitempty"` // of the row's refusal
}

// WithheldKind says what withholds the responses.
type WithheldKind string

// The kinds.
const (
	WithheldCorrection   WithheldKind = "correction"   // a field that was reported as corrected, and has not changed
	WithheldRow          WithheldKind = "row"          // a row that a licence import refused
	WithheldUnidentified WithheldKind = "unidentified" // such a row that could be anybody's
	WithheldImport       WithheldKind = "import"       // a licence import that has not finished
)

// Bare returns w without what tells whom it is about, or a value.
func (w Withheld) Bare() Withheld {
	return Withheld{ID: w.ID, Kind: w.Kind, Item: w.Item, Since: w.Since, Field: w.Field, Table: w.Table, Line: w.Line}
}
