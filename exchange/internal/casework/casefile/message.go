package casefile

import (
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// A Peer is another department of a joint case: each of the others at the lead, and the lead at the others.
type Peer struct {
	Dept exchange.Dept `cbor:"1,keyasint"`
	// Referral is the id of the lead's statement, and of the case at the other department.
	Referral  ledger.ID `cbor:"2,keyasint"`
	Statement []byte    `cbor:"3,keyasint,omitempty"`
	Sent      uint32    `cbor:"4,keyasint,omitempty"` // number of the last message
	Received  uint32    `cbor:"5,keyasint,omitempty"` // unused; stored cases may have it

	Seen         []uint64 `cbor:"6,keyasint,omitempty"` // the fingerprints of the messages that were applied
	Finished     bool     `cbor:"7,keyasint,omitempty"` // the lead needs no more messages
	PendingSince int64    `cbor:"8,keyasint,omitempty"` // when the oldest pending withdrawal was made
	NotFound     uint32   `cbor:"9,keyasint,omitempty"` // the last message for which the case was sent again
}

// A Message is signed and sealed. Messages between two departments about one case are numbered, and delivered in order.
type Message struct {
	Suite    string        `cbor:"1,keyasint"`
	To       exchange.Dept `cbor:"2,keyasint"`
	Referral ledger.ID     `cbor:"3,keyasint"`
	Number   uint32        `cbor:"4,keyasint"`

	News *StepReport `cbor:"5,keyasint,omitempty"` // to the lead, like Mismatches and Matches; the others are from it

	Refer    *Referral   `cbor:"6,keyasint,omitempty"`
	Steps    []Step      `cbor:"7,keyasint,omitempty"`
	Form     []FormValue `cbor:"8,keyasint,omitempty"`
	Withdraw *LineRef    `cbor:"9,keyasint,omitempty"`
	Close    bool        `cbor:"10,keyasint,omitempty"`

	Names map[string]NameResult `cbor:"11,keyasint,omitempty"` // by party
	// Mismatches tells the lead which holder has another name for a party.
	Mismatches map[string]exchange.Dept `cbor:"12,keyasint,omitempty"`
	// Extend has the needs and legal bases that an extension replaces.
	Extend *Referral `cbor:"13,keyasint,omitempty"`
	// Matches tells the lead which holder has the name of a party. It needs the feature 0.6.
	Matches map[string]exchange.Dept `cbor:"14,keyasint,omitempty"`
}

// ForLead reports whether a message travels to the lead, and not from it.
func (m Message) ForLead() bool { return m.News != nil || len(m.Mismatches)+len(m.Matches) > 0 }

// A LineRef names a line of a sheet by its legal basis.
type LineRef struct {
	Basis string         `cbor:"1,keyasint"`
	Kind  cases.LineKind `cbor:"2,keyasint"`
}

// Peer returns the peer that is a department, or nil.
func (r *Record) Peer(dept exchange.Dept) *Peer {
	return Find(r.Peers, func(p *Peer) bool { return p.Dept == dept })
}

// Send queues a message. It is stored with the case, and leaves only after that. A closing replaces the messages that
// have not arrived, so that nobody's data is sent after the case has ended.
func (r *Record) Send(to exchange.Dept, m Message) {
	if m.Close {
		r.ForgetMessages(to)
	}
	m.Suite = gm.Suite
	m.To = to
	m.Referral = r.Peer(to).Referral
	r.Outbox = append(r.Outbox, m)
	r.Pending.Recipients = Union(r.Pending.Recipients, to)
}

// ForgetMessages drops the queued and the delivered messages to a department.
func (r *Record) ForgetMessages(to exchange.Dept) {
	r.Outbox = slices.DeleteFunc(r.Outbox, func(m Message) bool { return m.To == to })
	r.Delivered = slices.DeleteFunc(r.Delivered, func(m Message) bool { return m.To == to })
}

// An Anchor proves that a statement commits to the first links of a history.
type Anchor struct {
	Links    int         `cbor:"1,keyasint"`
	Index    uint64      `cbor:"2,keyasint"`
	Position uint64      `cbor:"3,keyasint"`
	Size     uint64      `cbor:"4,keyasint"`
	Path     []gm.Digest `cbor:"5,keyasint,omitempty"`
}

// AwaitsLead reports whether the lead may still rely on this department's part, even if that is closed.
func (r *Record) AwaitsLead() bool { return !r.Leads() && len(r.Peers) > 0 && !r.Peers[0].Finished }

// A Referral is one department's part of a joint case. It has no material: the department requests those itself.
type Referral struct {
	Salt     gm.Digest       `cbor:"1,keyasint"`
	Matter   exchange.Matter `cbor:"2,keyasint"`
	Version  uint32          `cbor:"3,keyasint"`
	Number   exchange.Case   `cbor:"4,keyasint"`
	Lang     lang.Language   `cbor:"5,keyasint"`
	Created  int64           `cbor:"6,keyasint"`
	NotAfter int64           `cbor:"7,keyasint"`

	People    []Person           `cbor:"8,keyasint"` // without their sheets
	Needs     []Need             `cbor:"9,keyasint,omitempty"`
	Bases     []Basis            `cbor:"10,keyasint,omitempty"`
	Form      []FormValue        `cbor:"11,keyasint,omitempty"`
	Steps     []Step             `cbor:"12,keyasint"`
	Witnesses []authority.Ticket `cbor:"13,keyasint,omitempty"` // on the lead's roster
}

// Applicant returns the first person with the earliest role in the definition, in whatever order they were listed.
func (r *Record) Applicant() *Person {
	for _, role := range r.Matter.Parties {
		if p := Find(r.People, func(p *Person) bool { return p.Role == role.Role }); p != nil {
			return p
		}
	}
	return &r.People[0]
}

// Involves reports whether another department learns of a person: the applicant, and whoever its steps are about.
func (r *Record) Involves(dept exchange.Dept, p *Person) bool {
	needed := Find(r.Needs, func(n *Need) bool { return n.Party == p.Party && r.Obtainer(n.ID) == dept })
	_, fields := r.ReferralTitles(dept, p)
	return p.Party == r.Applicant().Party || needed != nil || len(fields) > 0
}

// ReferralTitles names a department's steps, and the fields of a person's form that it receives.
func (r *Record) ReferralTitles(dept exchange.Dept, p *Person) (steps, fields []string) {
	for _, st := range r.StepsOf(dept) {
		steps = append(steps, Title(r.StepSpec(st.ID).Title, r.Lang))
	}
	for _, f := range r.Matter.Form {
		if f.Party == p.Role && r.Receives(dept, &f) {
			fields = append(fields, Title(f.Title, r.Lang))
		}
	}
	return steps, fields
}
