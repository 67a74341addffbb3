package exchange

import (
	"fmt"
	"slices"
	"time"
)

// Provenance says how a department came by a deposited material. It never means that the department issued it.
type Provenance string

// The provenances.
const (
	Submitted    Provenance = "submitted"     // the person handed in a copy
	OriginalSeen Provenance = "original_seen" // an officer compared the copy with the original
)

// Every deposit has these fields, beside those that its catalogue item declares.
const (
	DepositProvenance Field = "provenance"
	DepositedOn       Field = "deposited_on" // a date, as in 2026-03-01
)

// DepositClass is the class of the catalogue items under which deposits are kept, as in deposit/lease.
const DepositClass = "deposit"

// MaxDepositYears bounds how long a deposit is kept.
const MaxDepositYears = 5

// DepositForm is a material that a person has handed in, and has agreed to have kept for reuse (留存材料).
type DepositForm struct {
	Item       Item           `json:"item"`
	Subject    Subject        `json:"subject"`
	Provenance Provenance     `json:"provenance"`
	Fields     []LicenceField `json:"fields"` // the item's, except ECertField, DepositProvenance and DepositedOn
	KeepUntil  time.Time      `json:"keepUntil"`
	Consent    KeepConsent    `json:"consent"`
}

// KeepConsent records that a person has agreed to the keeping. It permits no disclosure: each reuse needs its own
// legal basis.
type KeepConsent struct {
	Channel  string     `json:"channel"`            // window or authenticated
	Evidence []string   `json:"evidence"`           // SM3 hashes of the signed form or the login's assertion
	Officers []Operator `json:"officers,omitempty"` // the two witnesses at a window
	Guardian *Subject   `json:"guardian,omitempty"` // who has agreed for a child
}

// maxKeepEvidence bounds KeepConsent.Evidence.
const maxKeepEvidence = 8

// Check reports the first thing wrong with the form, or nil.
func (f DepositForm) Check(p Population) *Error {
	bad := func(pointer, msg, hint string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Pointer: pointer, Msg: msg, Hint: hint}
	}
	if err := f.Subject.Check(p); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	c := f.Consent
	if c.Guardian != nil {
		if err := c.Guardian.Check(p); err != nil {
			err.Pointer = "/consent/guardian/id"
			return err
		}
	}
	window := c.Channel == "window"
	switch {
	case !f.Item.Valid() || f.Item.Class() != DepositClass:
		return bad("/item", "item does not have the form deposit/NAME", "see xinqiao manual integrate/deposits")
	case f.Provenance != Submitted && f.Provenance != OriginalSeen:
		return bad("/provenance", "provenance is neither submitted nor original_seen",
			"a deposit is never issued; issue this department's own documents as licences")
	case len(f.Fields) == 0:
		return bad("/fields", "the deposit has no fields", "xinqiao catalogue schema shows the item's fields")
	case f.KeepUntil.IsZero():
		return bad("/keepUntil", "keepUntil is missing", "state until when the person has agreed to the keeping")
	case !window && c.Channel != "authenticated":
		return bad("/consent/channel", "the consent's channel is neither window nor authenticated",
			"keeping a material for reuse takes its own consent")
	case len(c.Evidence) == 0 || len(c.Evidence) > maxKeepEvidence || slices.ContainsFunc(c.Evidence,
		func(hash string) bool { return !ValidHash(hash) }):
		return bad("/consent/evidence", fmt.Sprintf("the consent needs 1 to %d SM3 hashes as evidence",
			maxKeepEvidence),
			"send the hash of the signed form or the login's assertion, and keep the original")
	case window && (len(c.Officers) != 2 || c.Officers[0] == c.Officers[1]), !window && len(c.Officers) > 0:
		return bad("/consent/officers", "two different officers witness a consent at a window, and none any other",
			"name both by their roster IDs, or omit them for a person who has logged in")
	case f.Provenance == OriginalSeen && !window:
		return bad("/provenance", "only an officer at a window can have seen the original", "use submitted")
	}
	for i, field := range f.Fields {
		if field.Field == ECertField || field.Field == DepositProvenance || field.Field == DepositedOn {
			return bad(fmt.Sprintf("/fields/%d", i), "the node fills in "+string(field.Field), "remove the field")
		}
	}
	return nil
}

// A Deposit is a material that this department keeps, or has kept, for reuse.
type Deposit struct {
	ID   string `json:"id"`
	Item Item   `json:"item"`
	// State is LicenceValid while the deposit can be reused, and LicenceRevoked once it is withdrawn.
	State       LicenceState `json:"state"`
	Provenance  Provenance   `json:"provenance"`
	DepositedAt time.Time    `json:"depositedAt"`
	KeepUntil   time.Time    `json:"keepUntil"`
	EndedAt     time.Time    `json:"endedAt,omitzero"` // when it was withdrawn or expired
	// Consent and Fields are only in the list for a person, which is audited. Fields are deleted when the deposit ends.
	Consent *KeepConsent   `json:"consent,omitempty"`
	Fields  []LicenceField `json:"fields,omitempty"`
	// Seals is only in the response to depositing an OFD file.
	Seals *SealReport `json:"seals,omitempty"`
}
