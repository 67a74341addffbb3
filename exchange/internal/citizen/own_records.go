package citizen

import (
	"context"
	"time"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// MaxProven is the most records that one proof names.
const MaxProven = 16

// OwnRecords fetches people's own records from their holders, at the service centre. It stores no value.
type OwnRecords interface {
	// Offers lists what the holders' rules let the person fetch. It does not depend on whether they have a record.
	Offers(ctx context.Context, who Login) ([]Offer, error)
	// Offer returns one of them. Otherwise it is NotFound, and says what the set-up lacks.
	Offer(ctx context.Context, who Login, holder exchange.Dept, item exchange.Item) (Offer, error)
	// Challenge begins a proof that permits each of the requests once. Logins.ToSign takes its token.
	Challenge(ctx context.Context, who Login, requests ...RecordRequest) (Challenge, error)
	// Fetch makes one exchange. A demo login needs no credentials. An item without an offer is NotFound. A refused
	// proof is Denied, like a holder's denial, which has Reasons; the session stays valid.
	Fetch(ctx context.Context, who Login, r RecordRequest, proof Credentials) (OwnRecord, error)
}

// An Offer is an item that a person may fetch.
type Offer struct {
	Holder    exchange.Dept    `json:"holder"`
	Item      exchange.Item    `json:"item"`
	ItemTitle lang.Text        `json:"-"`
	Fields    []Field          `json:"fields"`
	Params    []exchange.Param `json:"params,omitempty"`
	Methods   []Method         `json:"methods"` // that count as its proof
}

// A RecordRequest asks for one record. Its proof covers all of it.
type RecordRequest struct {
	Holder      exchange.Dept
	Item        exchange.Item
	Params      exchange.Params
	Fields      []exchange.Field           // none means all of the offer
	Certificate *exchange.CertificateTerms // asks for OwnRecord.Certificate too
}

// An OwnRecord is a holder's answer to a person.
type OwnRecord struct {
	Access    string           `json:"access"` // the Access.ID of this exchange
	Holder    exchange.Dept    `json:"holder"`
	Item      exchange.Item    `json:"item"`
	ItemTitle lang.Text        `json:"-"`
	Params    exchange.Params  `json:"params,omitempty"`
	Found     bool             `json:"found"`
	AsOf      time.Time        `json:"asOf"`             // the time of the data
	Fields    []Value          `json:"fields,omitempty"` // of an item with one record
	Rows      [][]Value        `json:"rows,omitempty"`   // of a list
	RowKey    []exchange.Field `json:"rowKey,omitempty"` // the fields whose values name a row in a CorrectionForm

	Certificate []byte `json:"-"` // signed by the holder
}

// A Value is one field of a record.
type Value struct {
	Field
	Value string `json:"value"`
}

// Limits of a person's corrections.
const (
	MaxCorrected        = exchange.MaxCorrected / utf8.UTFMax // characters in a proposed value
	MaxOpenCorrections  = 5                                   // at one holder
	MaxDailyCorrections = 10                                  // at one holder, in 24 hours
)

// Corrections lets people have their own records corrected, at the service centre.
type Corrections interface {
	// File is idempotent. Another person's access is NotFound. While a request about the field and row is open, a
	// different one is a Conflict.
	File(ctx context.Context, who Login, f CorrectionForm) (Correction, error)
	// List returns the person's corrections, newest first.
	List(ctx context.Context, who Login) (CorrectionList, error)
}

// A CorrectionList is what the holders have of a person's corrections.
type CorrectionList struct {
	Corrections []Correction    `json:"corrections"`
	Silent      []exchange.Dept `json:"silent"` // members that did not respond
}

// A CorrectionForm says what is wrong with a record that the person has fetched.
type CorrectionForm struct {
	Access string                    // of the OwnRecord
	Field  exchange.Field            // empty for a missing record or row
	Row    map[exchange.Field]string // in a list, the row's values in the fields of OwnRecord.RowKey
	Value  string                    // what it should be; may be empty
	Text   string                    // what is wrong
}

// A Correction is a person's request to a holder, with its answer. It lacks the proposed value.
type Correction struct {
	ID         string                   `json:"id"`
	Holder     exchange.Dept            `json:"holder"`
	Item       exchange.Item            `json:"item"`
	ItemTitle  lang.Text                `json:"-"`
	Field      exchange.Field           `json:"field,omitempty"`
	FieldTitle lang.Text                `json:"-"`
	Row        []Value                  `json:"row,omitempty"` // the key of the row that it names
	State      exchange.CorrectionState `json:"state"`
	Filed      time.Time                `json:"filed"`
	Due        time.Time                `json:"due"` // the first instant that is too late
	Overdue    bool                     `json:"overdue"`
	Answered   time.Time                `json:"answered,omitzero"`
	Reason     string                   `json:"reason,omitempty"` // why the holder has kept the value
}

// Representation lets a person act for another, at the service centre.
type Representation interface {
	// ActFor asks the registers, and returns a login whose Subject is subject and whose Actor is who. Whatever the
	// reason, "not confirmed" is Denied with the code exchange.DenyRelationship. So is any later use of the login once
	// the relationship has ended. The login opens accesses, consents, own records and corrections, and nothing else.
	ActFor(ctx context.Context, who Login, subject exchange.Subject) (Login, error)
}

// Withheld stands for a text that a representative may not see.
const Withheld = "***"

// A RepresentedAct is one occasion on which somebody acted for another. Both of them find it on their lists.
type RepresentedAct struct {
	Time       time.Time     `json:"time"`
	Department exchange.Dept `json:"department"` // at which it happened
	Kind       string        `json:"kind"`       // portal, consent or deceased
	// Exactly one of these is set, to the other one's masked identifier.
	By  string `json:"by,omitempty"`
	For string `json:"for,omitempty"`
}
