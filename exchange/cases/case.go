package cases

import (
	"time"

	"xinqiao/exchange"
)

// State says where a case stands.
type State string

// The states of a case.
const (
	Draft  State = "draft"
	Open   State = "open"
	Closed State = "closed"
)

// A Summary identifies a case in a list.
type Summary struct {
	ID      string          `json:"id"`
	State   State           `json:"state"`
	Matter  exchange.Matter `json:"matter"`
	Version uint32          `json:"version"` // of the matter's definition
	Title   string          `json:"title"`
	Case    exchange.Case   `json:"case"`
	Lead    exchange.Dept   `json:"lead"`
	Created time.Time       `json:"created"`
	// Ready is true when this department has every required material and form value, and none has become invalid.
	Ready bool `json:"ready"`
	// Ends is the earliest end of an open case's legal bases and materials. Ending is true from seven days before it,
	// until the case is extended or needs nothing that ends.
	Ends   time.Time `json:"ends,omitzero"`
	Ending bool      `json:"ending,omitempty"`
}

// A Case is an application as one department sees it.
type Case struct {
	Summary
	// Expires is when a draft can no longer be submitted, or when the consents of an open case expire.
	Expires time.Time `json:"expires"`
	// Extends is the id of the case that a draft extends.
	Extends string `json:"extends,omitempty"`
	// Spared counts the materials that nobody had to bring, including the department's own records.
	Spared  int         `json:"spared"`
	Parties []Party     `json:"parties"`
	Needs   []Need      `json:"needs"`
	Bring   []Bring     `json:"bring"`
	Form    []FormField `json:"form"`
	Steps   []Step      `json:"steps,omitempty"`
	// ToSign has a batch for each call that can send requests now. Officers sign it if a rule demands signatures.
	ToSign []Batch `json:"toSign,omitempty"`
	// History is the signed chain of a joint case's progress. Only the lead has it.
	History []Link  `json:"history,omitempty"`
	Anchor  *Anchor `json:"anchor,omitempty"`
	// Decision is nil unless this department has closed the case with one.
	Decision *Decision `json:"decision,omitempty"`
}

// A Decision is how a case ended.
type Decision struct {
	Result string    `json:"result"` // Approved, Rejected or Withdrawn
	Reason string    `json:"reason,omitempty"`
	At     time.Time `json:"at"`
}

// Batch returns the batch of a call, if the call would send requests. step is empty except for an acceptance.
func (c Case) Batch(call Call, step string) (Batch, bool) {
	for _, b := range c.ToSign {
		if b.For == call && b.Step == step {
			return b, true
		}
	}
	return Batch{}, false
}

// A Party is one person in a case.
type Party struct {
	Party string `json:"party"`
	Person
	// NameCheck is set in every response of a node.
	NameCheck *NameCheck `json:"nameCheck,omitempty"`
	// Sheet is nil if nothing about the person needs consent, and at the other departments of a joint case.
	Sheet *Sheet `json:"sheet,omitempty"`
	// Deceased is true if the person has died. Requests about them need an Heir.
	Deceased bool `json:"deceased,omitempty"`
	// Receipt is the text that the person takes home after signing.
	Receipt string `json:"receipt,omitempty"`
}

// A Sheet is one person's consent sheet (同意书).
type Sheet struct {
	Root string `json:"root"` // SM3 Merkle root over every paragraph of the text
	// Text and Blocks are present in a draft.
	Text   string  `json:"text,omitempty"`
	Blocks []Block `json:"blocks,omitempty"`
	Lines  []Line  `json:"lines"`
	Ledger string  `json:"ledger"` // the origin that a digital signature covers
	// EvidenceReused is true if an earlier case of the department has one of the same scans.
	EvidenceReused bool `json:"evidenceReused,omitempty"`
}

// A Block is one paragraph of a sheet, with what it takes to recompute the root. Hashes are hexadecimal.
type Block struct {
	Text  string `json:"text"`
	Salt  string `json:"salt"`
	Terms string `json:"terms"`
}

// LineKind says what a line of a sheet permits.
type LineKind string

// The kinds of line.
const (
	MainLine      LineKind = "main"      // one department obtains materials from another
	SensitiveLine LineKind = "sensitive" // the sensitive fields of the line before it
	ReferralLine  LineKind = "referral"  // the lead passes the application to another department
)

// A Line is one box on a sheet.
type Line struct {
	Number    int           `json:"number"`
	Kind      LineKind      `json:"kind"`
	Provider  exchange.Dept `json:"provider"`
	Recipient exchange.Dept `json:"recipient"`
	// Optional is true if the line covers no required need.
	Optional bool `json:"optional,omitempty"`
	// State is unticked in a draft, then agreed, declined or withdrawn.
	State string `json:"state"`
	// WithdrawalPending is true if the line was withdrawn, and the ledger does not show that yet. State is then agreed.
	WithdrawalPending bool `json:"withdrawalPending,omitempty"`
	// Authority is the id of the consent that the line is part of.
	Authority string `json:"authority,omitempty"`
	// Agree and Decline stand for the two answers in a digital signature, and Nonce names the consent in a signed
	// withdrawal. They are present in a draft.
	Agree   string `json:"agree,omitempty"`
	Decline string `json:"decline,omitempty"`
	Nonce   string `json:"nonce,omitempty"`
}

// Status says what has become of a need.
type Status string

// The statuses of a need. The first four satisfy it.
const (
	Fetched   Status = "fetched"
	Reused    Status = "reused"    // from a deposit
	NoRecord  Status = "no_record" // the holder has certified that there is none
	Supplied  Status = "supplied"  // by the department's own system, or handed in
	Waiting   Status = "waiting"
	Declined  Status = "declined"
	Denied    Status = "denied"
	Invalid   Status = "invalid" // it was fetched, and has since been revoked, corrected or erased, or has expired
	MustBring Status = "bring"
)

// Satisfied reports whether a need with this status is met.
func (s Status) Satisfied() bool {
	return s == Fetched || s == Reused || s == NoRecord || s == Supplied
}

// A Need is one material about one person.
type Need struct {
	Ref
	Title    string        `json:"title"`
	Origin   string        `json:"origin"`
	Required bool          `json:"required"`
	Step     string        `json:"step,omitempty"`
	Holder   exchange.Dept `json:"holder,omitempty"`
	Item     exchange.Item `json:"item,omitempty"`
	// Holders lists the departments that may have a deposit, while none is chosen.
	Holders []exchange.Dept `json:"holders,omitempty"`

	Status Status `json:"status"`
	// Cause is a stable code for the status, and Remedy says what to do about it.
	Cause  string `json:"cause,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// Reason is why paper was taken instead of a material that can be shared.
	Reason string `json:"reason,omitempty"`
	// Ends is the end of its legal basis, or of its response's retention period if that is earlier.
	Ends time.Time `json:"ends,omitzero"`
	// Exchange is the id of the response, also of one that is no longer valid.
	Exchange string           `json:"exchange,omitempty"`
	Answer   *exchange.Answer `json:"-"` // nil unless it is valid, or a denial
}

// Bring is one material that a person still has to hand in.
type Bring struct {
	Ref
	Title      string        `json:"title"`
	Required   bool          `json:"required"`
	Department exchange.Dept `json:"department"` // that needs it
}

// A FormField is one field of the application form, for one person.
type FormField struct {
	FormValue
	Title    string `json:"title"`
	Required bool   `json:"required"`
	// Origin is exchange, deposit, own, upload or declared. It is empty if the field has no value.
	Origin string `json:"origin,omitempty"`
	// Source is the released value, also if the person has entered another.
	Source *Source `json:"source,omitempty"`
	// Correctable is true if the person has changed a released value. Source then names what to file a correction of.
	Correctable bool `json:"correctable,omitempty"`
}

// A Source says where a prefilled value comes from.
type Source struct {
	Holder   exchange.Dept  `json:"holder"`
	Item     exchange.Item  `json:"item"`
	Field    exchange.Field `json:"field"`
	Value    string         `json:"value"`
	AsOf     time.Time      `json:"asOf"`
	Exchange string         `json:"exchange"`
	Index    uint64         `json:"index"` // of the access in the ledger
	Entry    string         `json:"entry"`
}
