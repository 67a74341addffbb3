// Package matter describes a service matter (政务服务事项): who applies, which materials it needs and where they come
// from, its form, and the departments that decide it. It has no clock and does no I/O.
//
// The package is stable: the changelog announces every change that can break a caller.
package matter

import (
	"time"

	"xinqiao/exchange"
)

// A Definition is one version of a matter. It grants nothing: the holders' rules decide every request.
// Its Version is that of the signed bundle in which the lead publishes all its matters.
type Definition struct {
	Matter  exchange.Matter  `cbor:"1,keyasint" json:"matter"`
	Version uint32           `cbor:"2,keyasint" json:"version"`
	Lead    exchange.Dept    `cbor:"3,keyasint" json:"lead"` // takes the application
	Title   Text             `cbor:"4,keyasint" json:"title"`
	Purpose exchange.Purpose `cbor:"5,keyasint" json:"purpose"`
	Parties []Party          `cbor:"6,keyasint" json:"parties"`
	Needs   []Need           `cbor:"7,keyasint" json:"needs"`
	Form    []Field          `cbor:"8,keyasint,omitempty" json:"form,omitempty"`
	// Steps is in an order in which each step follows those that it waits for.
	Steps []Step `cbor:"9,keyasint,omitempty" json:"steps,omitempty"`
}

// Text is a title in both languages.
type Text struct {
	ZH string `cbor:"1,keyasint" json:"zh"`
	EN string `cbor:"2,keyasint" json:"en"`
}

// A Party is a role in an application, such as applicant, spouse or child.
type Party struct {
	Role  string `cbor:"1,keyasint" json:"role"`
	Title Text   `cbor:"2,keyasint" json:"title"`
	Min   int    `cbor:"3,keyasint" json:"min"` // how many people have the role: at least
	Max   int    `cbor:"4,keyasint" json:"max"` // and at most
}

// Origin says where a material comes from.
type Origin string

// The origins.
const (
	Exchange Origin = "exchange" // another department's record
	Own      Origin = "own"      // the department's own system supplies it
	Deposit  Origin = "deposit"  // handed in earlier at another department
	Declared Origin = "declared" // the person states it
	Upload   Origin = "upload"   // the person brings it
)

// A Need is one material, required once for each person who has one of its roles.
type Need struct {
	ID       string   `cbor:"1,keyasint" json:"id"`
	Title    Text     `cbor:"2,keyasint" json:"title"`
	Parties  []string `cbor:"3,keyasint" json:"parties"` // roles
	Type     string   `cbor:"4,keyasint" json:"type"`    // material type in the baseline
	Origin   Origin   `cbor:"5,keyasint" json:"origin"`
	Optional bool     `cbor:"6,keyasint,omitempty" json:"optional,omitempty"`
	// Step names the step whose department obtains the material. Empty means the lead, for the whole case.
	Step string `cbor:"7,keyasint,omitempty" json:"step,omitempty"`

	// The remaining fields apply to the origins Exchange and Deposit.

	// Holders has one department for Exchange. For Deposit, it lists those to choose from.
	Holders []exchange.Dept `cbor:"8,keyasint,omitempty" json:"holders,omitempty"`
	Item    exchange.Item   `cbor:"9,keyasint,omitempty" json:"item,omitempty"`
	Views   []exchange.View `cbor:"10,keyasint,omitempty" json:"views,omitempty"`
	// Params may be relative to the day: see ParamsAt.
	Params exchange.Params `cbor:"11,keyasint,omitempty" json:"params,omitempty"`
	// Basis is exchange.BasisConsent, exchange.BasisDeceased or exchange.BasisStatutoryDuty, which Statute cites.
	Basis   exchange.BasisKind `cbor:"12,keyasint,omitempty" json:"basis,omitempty"`
	Statute []exchange.Statute `cbor:"13,keyasint,omitempty" json:"statute,omitempty"`
	// MaxAgeDays bounds the age of the holder's data, or of the deposit. Zero accepts any.
	MaxAgeDays int `cbor:"14,keyasint,omitempty" json:"maxAgeDays,omitempty"`
	// Provenance lists what a deposit may be: exchange.Submitted, exchange.OriginalSeen or both.
	Provenance []exchange.Provenance `cbor:"15,keyasint,omitempty" json:"provenance,omitempty"`
	// MustExist makes "no record" leave the need unmet. It applies to the origin Exchange.
	MustExist bool `cbor:"17,keyasint,omitempty" json:"mustExist,omitempty"`

	// Exception applies to the origin Upload.
	Exception *Exception `cbor:"16,keyasint,omitempty" json:"exception,omitempty"`
}

// An Exception lets a matter ask people to bring a material that departments could share. It is public.
type Exception struct {
	Reason string `cbor:"1,keyasint" json:"reason"`
	Until  string `cbor:"2,keyasint" json:"until"` // the last day on which it applies, as in 2027-06-30
}

// A Field is one field of the application form.
type Field struct {
	ID    string `cbor:"1,keyasint" json:"id"`
	Title Text   `cbor:"2,keyasint" json:"title"`
	// Party is a role. The form has the field once for each person with it.
	Party    string `cbor:"3,keyasint" json:"party"`
	Required bool   `cbor:"4,keyasint,omitempty" json:"required,omitempty"`
	// Need and From name the released value that fills the field. Both are empty if the person fills it in.
	Need string         `cbor:"5,keyasint,omitempty" json:"need,omitempty"`
	From exchange.Field `cbor:"6,keyasint,omitempty" json:"from,omitempty"`
	// Steps lists the steps whose departments receive the field if the person declares its value.
	Steps []string `cbor:"7,keyasint,omitempty" json:"steps,omitempty"`
}

// A Step is one department's part in a joint case.
type Step struct {
	ID         string        `cbor:"1,keyasint" json:"id"`
	Title      Text          `cbor:"2,keyasint" json:"title"`
	Department exchange.Dept `cbor:"3,keyasint" json:"department"`
	// Purpose is that of the department's requests.
	Purpose exchange.Purpose `cbor:"4,keyasint" json:"purpose"`
	// After lists the steps that must be decided first.
	After       []string `cbor:"5,keyasint,omitempty" json:"after,omitempty"`
	WorkingDays int      `cbor:"6,keyasint" json:"workingDays"`
	// Optional lets the applicant leave the step out.
	Optional bool `cbor:"7,keyasint,omitempty" json:"optional,omitempty"`
}

// Obtainer returns the department that obtains a need's material, and the purpose of its request.
func (d Definition) Obtainer(n Need) (exchange.Dept, exchange.Purpose) {
	for _, s := range d.Steps {
		if s.ID == n.Step {
			return s.Department, s.Purpose
		}
	}
	return d.Lead, d.Purpose
}

// Ended reports whether the exception's last day has passed at t.
func (e Exception) Ended(t time.Time) bool {
	return t.In(exchange.Zone()).Format(time.DateOnly) > e.Until
}
