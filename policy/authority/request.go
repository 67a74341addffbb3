package authority

import (
	"errors"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/policy"
)

// StepKind is what a step of a share request does.
type StepKind string

// The steps, with who takes them and the article of State Council Decree 809 that
// they come from.
const (
	StepRequest  StepKind = "request"   // requester, Art. 20: what it wants, and on what basis
	StepMissing  StepKind = "missing"   // provider, Art. 21: everything that is missing, told once
	StepComplete StepKind = "complete"  // requester: the request again, with what was missing
	StepAskDelay StepKind = "ask-delay" // provider, Art. 21: why it needs longer to answer
	StepDelay    StepKind = "delay"     // authority: so many working days more
	StepAgree    StepKind = "agree"     // provider, Art. 20
	StepRefuse   StepKind = "refuse"    // provider, Art. 21: with reason and article
	StepProvide  StepKind = "provide"   // provider, Art. 22: the grant is in force
	StepSuspend  StepKind = "suspend"   // provider or authority, Art. 27: the grant is withdrawn until it is resumed
	StepResume   StepKind = "resume"    // who suspended: to be provided again
	StepEnd      StepKind = "end"       // either party or the authority, Art. 27: for good
	StepDispute  StepKind = "dispute"   // either party, Art. 28: they could not agree
	StepSettle   StepKind = "settle"    // authority, Art. 28: what it decided
)

// ErrStep reports a step that cannot be taken, or is malformed.
var ErrStep = errors.New("invalid step of a share request")

// Step is one act of a share request (共享申请) between two departments. It stands
// on the ledger as its author signed it, names no person, and is never changed.
type Step struct {
	Suite   string   `cbor:"1,keyasint"`
	Request [16]byte `cbor:"2,keyasint"` // the id of the grant that was asked for first
	Kind    StepKind `cbor:"3,keyasint"`
	// Wanted is the grant as it is asked for: basis, scenario, scope and time limit (Art.
	// 20). Only request and complete have it.
	Wanted *Grant `cbor:"4,keyasint,omitempty"`
	// Of is the hash of what is agreed to: Wanted.Hash. Only agree has it.
	Of gm.Digest `cbor:"5,keyasint"`
	// Text says why, or what is missing; required but for agree, provide and resume.
	Text    string `cbor:"6,keyasint,omitempty"`
	Article string `cbor:"7,keyasint,omitempty"` // of a refusal, a suspension and a decision
	// Document is the number of the paper by which the head of the sharing office
	// agreed, or of the filing with the authority.
	Document string `cbor:"8,keyasint,omitempty"`
	Days     uint8  `cbor:"9,keyasint,omitempty"`  // of delay: so many more, in the unit of the time to answer
	Grant    ID     `cbor:"10,keyasint"`           // of provide: the grant on the ledger
	Reopens  bool   `cbor:"11,keyasint,omitempty"` // of settle: the provider has to answer again
}

// ID identifies a grant, a record or a request; it is an entry id of the ledger.
type ID = [16]byte

const maxText = 2000 // bytes

// Encode returns the canonical bytes, which stand on the ledger.
func (s Step) Encode() ([]byte, error) {
	if err := s.form(); err != nil {
		return nil, err
	}
	return encode(s, ErrStep)
}

// DecodeStep reads what Encode wrote and refuses everything else.
func DecodeStep(b []byte) (Step, error) {
	var s Step
	if err := decode(b, &s, ErrStep); err != nil {
		return Step{}, err
	}
	if err := s.form(); err != nil {
		return Step{}, err
	}
	return s, nil
}

// Hash is what an agreement binds to: every byte of the grant that is asked for.
func (g Grant) Hash(e gm.Engine) (gm.Digest, error) {
	b, err := g.Encode()
	return e.Sum(b), err
}

// stepForm says which parts a kind of step has.
type stepForm struct{ wanted, of, text, article, document, days, grant, reopens bool }

func stepForms() map[StepKind]stepForm {
	return map[StepKind]stepForm{
		StepRequest:  {wanted: true, document: true},
		StepMissing:  {text: true},
		StepComplete: {wanted: true, document: true},
		StepAskDelay: {text: true},
		StepDelay:    {days: true, text: true},
		StepAgree:    {of: true, document: true},
		StepRefuse:   {text: true, article: true},
		StepProvide:  {grant: true},
		StepSuspend:  {text: true, article: true},
		StepResume:   {text: true},
		StepEnd:      {text: true, document: true},
		StepDispute:  {text: true},
		StepSettle:   {text: true, article: true, reopens: true},
	}
}

func (s *Step) form() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s: %s", ErrStep, s.Kind, what) }
	f, known := stepForms()[s.Kind]
	switch {
	case s.Suite != gm.Suite:
		return bad("unknown suite")
	case !known:
		return bad("there is no such step")
	case s.Request == ID{}:
		return bad("it names no request")
	case (s.Wanted != nil) != f.wanted:
		return bad("the requested items are required in a request, and not allowed otherwise")
	case (s.Of != gm.Digest{}) != f.of:
		return bad("the agreed content is required in an agreement, and not allowed otherwise")
	case (s.Grant != ID{}) != f.grant:
		return bad("the grant is required in a provision, and not allowed otherwise")
	case (s.Text != "") != f.text:
		return bad(want(f.text, "reason"))
	case (s.Article != "") != f.article:
		return bad(want(f.article, "article of the law"))
	case (s.Document != "") != f.document:
		return bad(want(f.document, "document that shows the agreement or the filing"))
	case (s.Days > 0) != f.days:
		return bad("the number of days is required in a delay, and not allowed otherwise")
	case s.Reopens && !f.reopens:
		return bad("only a decision of the authority opens a request again")
	case len(s.Text)+len(s.Article)+len(s.Document) > maxText:
		return bad("the texts are too long")
	case !policy.Printable(s.Text + s.Article + s.Document):
		return bad("a text is one line")
	}
	if s.Wanted == nil {
		return nil
	}
	if s.Wanted.ID != s.Request || s.Wanted.Request != (ID{}) {
		return bad("the grant that is asked for has the request's id, and is not yet provided")
	}
	return s.Wanted.form()
}

func want(has bool, what string) string {
	if has {
		return "want the " + what
	}
	return "it has no " + what
}

// provides reports whether g is exactly what was agreed, under an id of its own.
func (g Grant) provides(agreed Grant) bool {
	if g.Request != agreed.ID || g.ID == agreed.ID {
		return false
	}
	g.ID, g.Request = agreed.ID, ID{}
	a, errA := g.Encode()
	b, errB := agreed.Encode()
	return errA == nil && errB == nil && string(a) == string(b)
}

// Provided returns the grant to be put in force for what was agreed.
func (g Grant) Provided(id ID) Grant {
	g.Request, g.ID = g.ID, id
	return g
}
