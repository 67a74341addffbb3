package exchange

import (
	"fmt"
	"time"
)

// CorrectionForm asks a holder to correct a value that it has given (校核纠错, State
// Council Decree 809 Art. 26).
type CorrectionForm struct {
	Exchange string   `json:"exchange"`        // id of the exchange whose answer rests on the value
	Field    Field    `json:"field"`           // of that answer
	Value    string   `json:"value,omitempty"` // what it should be; empty: there should be none
	Evidence []string `json:"evidence"`        // SM3 hashes, hexadecimal, of the documents that show it
	Wish     string   `json:"wish"`            // what the person wants, in their own words
}

// Limits of a correction, in bytes and in documents.
const (
	MaxCorrected = 1024
	MaxWish      = 1000
	MaxEvidence  = 16
)

// Check reports the first thing wrong with the form, or nil.
func (f CorrectionForm) Check() *Error {
	bad := func(pointer, what string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Msg: what, Pointer: pointer,
			Hint: "see the API description for the fields of a correction"}
	}
	switch {
	case !ValidID(f.Exchange):
		return bad("/exchange", "exchange is not the id of an exchange")
	case !f.Field.Valid():
		return bad("/field", "field is not the name of a field")
	case len(f.Value) > MaxCorrected:
		return bad("/value", "the value is too long")
	case len(f.Evidence) == 0 || len(f.Evidence) > MaxEvidence:
		return bad("/evidence", "a correction needs 1 to 16 evidence documents")
	case f.Wish == "" || len(f.Wish) > MaxWish:
		return bad("/wish", "the wish is missing or too long")
	}
	for i, hash := range f.Evidence {
		if !ValidHash(hash) {
			return bad(fmt.Sprintf("/evidence/%d", i), "this is not an SM3 hash of 64 hexadecimal digits in lower case")
		}
	}
	return nil
}

// CorrectionState says where a correction stands. The zero CorrectionState is none.
type CorrectionState string

// The states. The last three are answers of the holder.
const (
	CorrectionAsked CorrectionState = "asked"     // the holder has ten working days
	CorrectionDone  CorrectionState = "corrected" // its record says otherwise now
	CorrectionKept  CorrectionState = "kept"      // it was right, for a reason that only the two know
	CorrectionVoid  CorrectionState = "void"      // the holder has nothing that says what is wrong
)

// CorrectionRuling is the holder's answer to a correction.
type CorrectionRuling struct {
	State  CorrectionState `json:"state"`            // any but CorrectionAsked
	Reason string          `json:"reason,omitempty"` // exactly of CorrectionKept, at most MaxWish bytes
}

// Check reports the first thing wrong with the answer's form, or nil.
func (r CorrectionRuling) Check() *Error {
	bad := func(pointer, what, hint string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Msg: what, Pointer: pointer, Hint: hint}
	}
	switch {
	case !r.State.Rules():
		return bad("/state", "unknown ruling", "use corrected, kept or void")
	case (r.State == CorrectionKept) != (r.Reason != ""):
		return bad("/reason", "the ruling kept needs a reason, and the others take none",
			"explain why the value is correct")
	case len(r.Reason) > MaxWish:
		return bad("/reason", "the reason is too long", "use at most 1000 bytes")
	}
	return nil
}

// Rules reports whether s is an answer of the holder.
func (s CorrectionState) Rules() bool {
	return s == CorrectionDone || s == CorrectionKept || s == CorrectionVoid
}

// Correction is a value of an answer that its requester has found wrong, or that the
// holder has corrected since. Who has got it asks the holder again: no correction carries
// a value from the holder.
type Correction struct {
	ID        string          `json:"id"`
	State     CorrectionState `json:"state"`
	Holder    Dept            `json:"holder"`
	Requester Dept            `json:"requester"`
	Filed     time.Time       `json:"filed,omitzero"`    // zero when the requester was told and did not ask
	Due       time.Time       `json:"due,omitzero"`      // when the time for the holder's answer ends
	Late      int             `json:"late,omitempty"`    // working days that the answer is late, or was
	Answered  time.Time       `json:"answered,omitzero"` //

	// Only the two know what follows. It is missing when the detail was erased, or has not
	// arrived.
	Access   uint64   `json:"access,omitempty"`   // index of the access on the ledger
	Exchange string   `json:"exchange,omitempty"` // its id at the requester
	Item     Item     `json:"item,omitempty"`
	Field    Field    `json:"field,omitempty"`
	Case     Case     `json:"case,omitempty"` // of the requester, which rests on the value
	Subject  *Subject `json:"subject,omitempty"`
	Value    string   `json:"value,omitempty"` // what it should be, as it was filed
	Evidence []string `json:"evidence,omitempty"`
	Wish     string   `json:"wish,omitempty"`
	Reason   string   `json:"reason,omitempty"` // why the value was kept
	// FiledBy is set at the holder if a person asked in the portal. Such a request has no evidence, and may propose no
	// value. It has no Field if a record or row is missing, nor have the notifications that follow from it.
	FiledBy string `json:"filedBy,omitempty"`

	// At the holder: how many other answers have rested on the value, and to how many of
	// them its node has not been able to say so yet.
	Others int `json:"others,omitempty"`
	Untold int `json:"untold,omitempty"`
	// Missing is set at a restored holder. Others and Untold may lack these members' answers.
	Missing Missing `json:"missing,omitzero"`
}

// The values of Correction.FiledBy.
const (
	FiledBySubject        = "subject"
	FiledByRepresentative = "representative"
)

// Bare returns the correction without what tells whom it is about, or a value.
func (c Correction) Bare() Correction {
	c.Subject, c.Value, c.Evidence, c.Wish, c.Reason = nil, "", nil, "", ""
	return c
}
