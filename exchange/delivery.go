package exchange

import (
	"slices"
	"strings"
	"time"
)

// Area is the subject of a request for a table: the requester's administrative division, by its six-digit code.
const Area SubjectKind = "area"

// TableField names the attachment of a response that delivers a table.
const TableField Field = "table"

// TableType is the media type of a delivered table.
const TableType = "text/csv"

// TableSpec declares a catalogue item to be a table that is delivered as one file.
type TableSpec struct {
	// Area is the field with each row's division code. A requester receives the rows of its own area (flow-back, 回流).
	// Without it the item is reference data, and every requester receives all rows.
	Area Field `json:"area,omitempty" cbor:"1,keyasint,omitempty"`
	// Person is the field that identifies whom a row is about, if the rows are personal information.
	Person Field `json:"person,omitempty" cbor:"2,keyasint,omitempty"`
}

// Missing returns a field that every request must include and views lacks, or "". The recipient's node needs these
// fields to check and index the rows.
func (t TableSpec) Missing(views []View) Field {
	for _, f := range []Field{t.Area, t.Person} {
		if f != "" && !slices.Contains(views, View{Field: f, Mode: Value}) {
			return f
		}
	}
	return ""
}

// A Manifest describes a delivered table. The holder signs it together with the file's hash, in an Annotation.
type Manifest struct {
	Area    string    `json:"area,omitempty"` // empty for reference data
	Schema  uint32    `json:"schema"`         // version of the catalogue item
	Columns []Field   `json:"columns"`
	AsOf    time.Time `json:"asOf"` // time of the data
	// Rows counts the source's rows of the area, which are exactly the rows in the file.
	Rows int `json:"rows"`
	// InvalidRows counts those of them in which a value is left out because it could not be read.
	InvalidRows int `json:"invalidRows"`
	// UnassignedRows counts the source's rows that are delivered to nobody because their area could not be read.
	UnassignedRows int `json:"unassignedRows"`
	// Previous is the ledger entry of the item's last delivery to the same recipient.
	Previous string `json:"previous,omitempty"`
	// Absent counts the people on a match's roll who are not in the file. The holder certifies that it has no record
	// of them.
	Absent int `json:"absent,omitempty"`
}

// ValidDivision reports whether code is a division code of a county or above (GB/T 2260), a township or a village.
func ValidDivision(code string) bool {
	return (len(code) == 6 || len(code) == 9 || len(code) == 12) && strings.Trim(code, "0123456789") == ""
}

// InArea reports whether a division lies in an area, which may be a county, a prefecture, a province or 000000.
func InArea(division, area string) bool {
	prefix := area
	for strings.HasSuffix(prefix, "00") {
		prefix = prefix[:len(prefix)-2]
	}
	return validArea(area) && ValidDivision(division) && strings.HasPrefix(division, prefix)
}

func validArea(code string) bool { return len(code) == 6 && ValidDivision(code) }

// CheckAskable is Check for the subject of a request, which may also be an area or a roll.
func (s Subject) CheckAskable(p Population) *Error {
	switch {
	case s.Kind == Roll && s.RollSize() == 0:
		return badSubject("a roll is identified by its size and its hash", "see xinqiao manual integrate/matches")
	case s.Kind == Roll:
	case s.Kind != Area:
		return s.Check(p)
	case s != (Subject{Kind: Area, ID: s.ID}) || !validArea(s.ID):
		return badSubject("an area is identified by a six-digit division code alone",
			"use characters 3 to 8 of your department's unified social credit code")
	}
	return nil
}
