// Package cases declares the requests and reports of once-only cases (办件), as the API and the Go library use them.
//
// The package is stable: the changelog announces every change that can break a caller.
package cases

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// A Caller is the system that makes a request.
type Caller struct {
	System   string
	Unit     exchange.Unit
	Duties   bool // it may register statutory duties
	Portal   bool // people log in to it themselves
	Language lang.Language
}

// A Plan asks for the consent sheets of an application, or of an extension.
type Plan struct {
	Matter  exchange.Matter `json:"matter"`
	Case    exchange.Case   `json:"case"`
	Parties []Person        `json:"parties"` // the applicant first
	// Lang is the language of the sheets: "zh-CN", the default, or "en".
	Lang string `json:"lang,omitempty"`
	// NotAfter ends the consents earlier than the law requires, for example with an agent's mandate.
	NotAfter time.Time `json:"notAfter,omitzero"`
	// Deposits names the departments at which people have handed in materials before.
	Deposits []Deposited `json:"deposits,omitempty"`
	// Materials lists what is already at hand, and is therefore left off the sheets.
	Materials []Material `json:"materials,omitempty"`
	// Without lists the optional steps that the applicant does not want.
	Without []string `json:"without,omitempty"`
	// Extends is the id of an open case to extend. Only Lang, NotAfter and Deposits go with it.
	Extends string `json:"extends,omitempty"`
}

// A Person is one party to an application.
type Person struct {
	Role    string           `json:"role"`
	Name    string           `json:"name"`
	Subject exchange.Subject `json:"subject"`
}

// A Ref names one person's need. A party's name is their role, or "child-1", "child-2" where the role can have several.
type Ref struct {
	Party string `json:"party"`
	Need  string `json:"need"`
}

// Deposited says where a person has handed in a material.
type Deposited struct {
	Ref
	Holder exchange.Dept `json:"holder"`
}

// A Material is a need that was met without an exchange: by the department's own system, a statement or paper.
type Material struct {
	Ref
	// Reason is a code that says why paper was taken for a material that can be shared.
	Reason string       `json:"reason,omitempty"`
	Fields []FieldValue `json:"fields,omitempty"` // values that prefill the form
}

// A FieldValue is one value of a Material.
type FieldValue struct {
	Field exchange.Field `json:"field"`
	Value string         `json:"value"`
}

// A FormValue is what a person enters in the form. An empty value removes the entry.
type FormValue struct {
	Party string `json:"party"`
	Field string `json:"field"`
	Value string `json:"value"`
}

// Staff names who handles a case. Information about a minor needs a supervisor.
type Staff struct {
	Operator   exchange.Operator `json:"operator"`
	Supervisor exchange.Operator `json:"supervisor,omitempty"`
}

// An Application submits a plan with its signed sheets.
type Application struct {
	Plan string
	Staff
	Sheets    []SignedSheet
	Materials []Material
	Form      []FormValue
	// Signatures are the staff's, of the draft's batch.
	Signatures []Signature `cbor:",omitempty"`
	Heirs      []Heir      `cbor:",omitempty"`
	// Names confirms names in advance, with the reason NotCompared. A holder that can compare a name still does.
	Names []NameConfirmation `cbor:",omitempty"`
}

// An Heir is a near relative's application for the records of a party who has died. It takes the place of a sheet.
type Heir struct {
	Deceased string           `json:"deceased"` // a party
	Relative string           `json:"relative"` // another party
	Kinship  exchange.Kinship `json:"kinship"`  // what the relative is to the deceased
	Interest exchange.Purpose `json:"interest"` // a code of the department's own list
	// Evidence has the SM3 hashes, hexadecimal, of the proof of death and the signed application.
	Evidence        []string            `json:"evidence"`
	KinshipEvidence []string            `json:"kinshipEvidence"`
	Officers        []exchange.Operator `json:"officers"` // the two who have seen the proofs
}

// A SignedSheet is one person's answer to their sheet. The fields from Channel on are those of a single consent.
type SignedSheet struct {
	Party  string
	Root   string // as printed on the sheet that was signed
	Agreed []int  // the numbers of the ticked lines

	Channel                         string
	Evidence                        []string
	Officers                        []exchange.Operator
	Guardian, Agent, Representative *exchange.Deputy
	Certificate, Signature          []byte // of the channel "subject_key"
}

// An Update adds to an open case.
type Update struct {
	Materials []Material  `json:"materials,omitempty"`
	Form      []FormValue `json:"form,omitempty"`
	// Names confirms names that no holder has matched.
	Names []NameConfirmation `json:"names,omitempty"`
	// Retry lists needs to request again after a denial, a correction or a revocation.
	Retry []Ref `json:"retry,omitempty"`
	// Signatures cover the batch for a retry. Operator and Supervisor, if given, replace the case's in it. With
	// or without a retry, they take over from officers who have left their posts.
	Signatures []Signature       `json:"signatures,omitempty"`
	Operator   exchange.Operator `json:"operator,omitempty"`
	Supervisor exchange.Operator `json:"supervisor,omitempty"`
}

// A Withdrawal takes back one line of a sheet.
type Withdrawal struct {
	Party   string            `json:"party"`
	Line    int               `json:"line"`
	Officer exchange.Operator `json:"officer,omitempty"` // who served the person, unless they have logged in
}

// A Report is a department's news about its step in a joint case.
type Report struct {
	Step string `json:"step"`
	// State is Accepted, SupplementNeeded, Decided or Overdue.
	State  StepState `json:"state"`
	Result string    `json:"result,omitempty"` // of a decision: Approved or Rejected
	// Reason is shown to the applicant. SupplementNeeded, Overdue and Rejected need one.
	Reason string `json:"reason,omitempty"`
	Staff
	// Signatures are the staff's, of the batch for accepting the step.
	Signatures []Signature `json:"signatures,omitempty"`
}

// A Closing ends a case.
type Closing struct {
	Operator exchange.Operator `json:"operator"`
	// Result is Approved, Rejected or Withdrawn. It is empty for a case that ends without a decision.
	Result string `json:"result,omitempty"`
	// Reason is shown to every party. Rejected needs one.
	Reason string `json:"reason,omitempty"`
}

// A Lookup finds a case for one of its parties.
type Lookup struct {
	Case    exchange.Case    `json:"case"`
	Subject exchange.Subject `json:"subject"`
}
