package exchange

import "time"

// DutyForm is what a department system registers to read on a statutory duty (法定职责,
// PIPL Arts. 13(1)(3) and 34): what the law gives the department to do in this case. The
// person is not asked.
type DutyForm struct {
	Covered            // for at most a year from now
	Statutes []Statute // at least one; the holder's rule has to name one of them
	// Lasts, if set, replaces NotAfter and counts from the registration. A retry then has the same form at any time.
	Lasts time.Duration `cbor:",omitempty"`
}

// Statute cites the duty that an access serves.
type Statute struct {
	Act     string `json:"act" cbor:"1,keyasint"`
	Article string `json:"article" cbor:"2,keyasint"`
	Duty    string `json:"duty" cbor:"3,keyasint"` // what it gives the department to do
}

// Citation is the act and the article as a rule cites them.
func (s Statute) Citation() string { return s.Act + " " + s.Article }
