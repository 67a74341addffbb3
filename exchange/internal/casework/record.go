package casework

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
)

// A record is a case as one department stores it. It refers to responses and holds none of their values.
// Times are Unix seconds.
type record struct {
	ID       ledger.ID         `cbor:"1,keyasint"`
	State    cases.State       `cbor:"2,keyasint"`
	System   string            `cbor:"3,keyasint,omitempty"` // empty in a referral that no system has accepted
	Unit     exchange.Unit     `cbor:"4,keyasint,omitempty"`
	Self     exchange.Dept     `cbor:"5,keyasint"`
	Matter   matter.Definition `cbor:"6,keyasint"`
	Number   exchange.Case     `cbor:"7,keyasint"`
	Lang     lang.Language     `cbor:"8,keyasint"`
	Created  int64             `cbor:"9,keyasint"`
	NotAfter int64             `cbor:"10,keyasint"` // of the legal bases
	Expires  int64             `cbor:"11,keyasint"` // of this record

	People []person    `cbor:"12,keyasint"`
	Needs  []need      `cbor:"13,keyasint"` // the lead also has those of the other departments
	Bases  []basis     `cbor:"14,keyasint"`
	Form   []formValue `cbor:"15,keyasint,omitempty"`
	Staff  staff       `cbor:"16,keyasint"`

	Submitted gm.Digest `cbor:"17,keyasint"` // keyed digest of the application
	Ready     bool      `cbor:"18,keyasint,omitempty"`
	Pause     int64     `cbor:"19,keyasint,omitempty"` // before the next attempt, in nanoseconds
	Keys      [][]byte  `cbor:"20,keyasint,omitempty"` // in the index
	NumberKey []byte    `cbor:"21,keyasint,omitempty"`

	Steps   []step    `cbor:"22,keyasint,omitempty"`
	Peers   []peer    `cbor:"23,keyasint,omitempty"`
	Outbox  []message `cbor:"24,keyasint,omitempty"`
	History [][]byte  `cbor:"25,keyasint,omitempty"` // signed links
	Anchor  *anchor   `cbor:"26,keyasint,omitempty"`

	Signed []signedAttempt `cbor:"40,keyasint,omitempty"`
	Names  []nameCheck     `cbor:"41,keyasint,omitempty"`

	Decision *decision `cbor:"42,keyasint,omitempty"`

	Posts []post `cbor:"43,keyasint,omitempty"` // earlier releases noted none

	Extends    *extended   `cbor:"44,keyasint,omitempty"` // in the draft of an extension
	Extensions []extension `cbor:"45,keyasint,omitempty"`
	Warned     int64       `cbor:"46,keyasint,omitempty"` // the end that the last warning was about

	Locked    bool      `cbor:"47,keyasint,omitempty"` // locked was not empty when the case was last advanced
	Delivered []message `cbor:"48,keyasint,omitempty"` // kept for a department that loses them in a restore
	Unmarked  []line    `cbor:"49,keyasint,omitempty"` // withdrawn, and not yet marked on the ledger

	pending pending `cbor:"-"`
	// locked lists the needs whose clerk is suspended, so that the calling system may not read them. See reread.
	locked []cases.Ref `cbor:"-"`
	// awaited has the needs that a restored node may not read until their holder responds, each with its error.
	awaited map[cases.Ref]error `cbor:"-"`
}

// pending is what the next commit writes beside the record.
type pending struct {
	events     []exchange.EventType
	recipients []exchange.Dept // of new messages
	linked     bool            // the history has grown
	closed     bool            // the closing has to be marked
}

type person struct {
	Party   string           `cbor:"1,keyasint"`
	Role    string           `cbor:"2,keyasint"`
	Name    string           `cbor:"3,keyasint"`
	Subject exchange.Subject `cbor:"4,keyasint"`
	Sheet   *sheet           `cbor:"5,keyasint,omitempty"`
	Earlier []sheet          `cbor:"6,keyasint,omitempty"` // that extensions have replaced, oldest first
}

type sheet struct {
	Blocks     []authority.Block  `cbor:"1,keyasint"` // block n is line n
	Lines      []line             `cbor:"2,keyasint"`
	Root       string             `cbor:"3,keyasint"`
	Version    uint32             `cbor:"4,keyasint"` // of the template
	Withdrawal string             `cbor:"5,keyasint"` // how the person was told to withdraw
	Signature  string             `cbor:"6,keyasint"` // the text below the blocks
	Evidence   []string           `cbor:"7,keyasint,omitempty"`
	Witnesses  []authority.Ticket `cbor:"8,keyasint,omitempty"`
	Reused     bool               `cbor:"9,keyasint,omitempty"` // an earlier case has one of its scans
	Signer     *confirmedSigner   `cbor:"10,keyasint,omitempty"`
}

// The states of a line.
const (
	unticked  = "unticked"
	agreed    = "agreed"
	declined  = "declined"
	withdrawn = "withdrawn"
)

type line struct {
	Kind      cases.LineKind `cbor:"1,keyasint"`
	Provider  exchange.Dept  `cbor:"2,keyasint"`
	Recipient exchange.Dept  `cbor:"3,keyasint"`
	Basis     string         `cbor:"4,keyasint,omitempty"`
	State     string         `cbor:"5,keyasint"`
	// Carried is the text of a line that is still in force from an earlier sheet. Such lines follow the sheet's own.
	Carried string `cbor:"6,keyasint,omitempty"`
	// Number is set after an extension; see numbering. Otherwise a line's position is its number.
	Number int `cbor:"7,keyasint,omitempty"`
}

// A basis is one consent, statutory duty or near relative's application: one person, provider and grantee.
type basis struct {
	ID       string             `cbor:"1,keyasint"`
	Kind     exchange.BasisKind `cbor:"2,keyasint"`
	Party    string             `cbor:"3,keyasint"`
	Provider exchange.Dept      `cbor:"4,keyasint"`
	Grantee  exchange.Dept      `cbor:"5,keyasint"`
	MaxReads uint32             `cbor:"6,keyasint"`
	// Consent is the record to register. It is nil for a duty, and unless the line was ticked or a relative applied.
	Consent    *authority.Record `cbor:"7,keyasint,omitempty"`
	Authority  string            `cbor:"8,keyasint,omitempty"` // its id on the ledger
	Registered bool              `cbor:"9,keyasint,omitempty"`
	// Ended is set if it was refused, or closed with the case. For another department's basis, Ended and Narrowed say
	// that the lead has seen a withdrawal take effect.
	Ended    bool `cbor:"10,keyasint,omitempty"`
	Narrowed bool `cbor:"12,keyasint,omitempty"`
	Repeated bool `cbor:"13,keyasint,omitempty"` // unused; stored cases may have it
	// NotAfter is the end of a basis that an extension has not replaced. Otherwise the case's NotAfter applies.
	NotAfter int64 `cbor:"11,keyasint,omitempty"`
}

type need struct {
	Party  string        `cbor:"1,keyasint"`
	ID     string        `cbor:"2,keyasint"`
	Holder exchange.Dept `cbor:"3,keyasint,omitempty"`
	Basis  string        `cbor:"4,keyasint,omitempty"`
	Status cases.Status  `cbor:"5,keyasint"`
	Cause  cause         `cbor:"6,keyasint,omitempty"`

	Reason string                    `cbor:"7,keyasint,omitempty"` // for taking paper
	Values map[exchange.Field]string `cbor:"8,keyasint,omitempty"` // supplied with it

	Attempt  uint32 `cbor:"9,keyasint,omitempty"`  // part of the idempotency key
	Task     string `cbor:"10,keyasint,omitempty"` // the broker's, while it retries
	Exchange string `cbor:"11,keyasint,omitempty"`
	Retained int64  `cbor:"12,keyasint,omitempty"` // until when that response may be kept
	Renewed  int64  `cbor:"13,keyasint,omitempty"` // when its last extension was planned

	verdict cases.NameState `cbor:"-"` // of a response that has just arrived, until noteName applies it
}

type formValue struct {
	Party string `cbor:"1,keyasint"`
	Field string `cbor:"2,keyasint"`
	Value string `cbor:"3,keyasint"`
}

type staff struct {
	Operator   exchange.Operator `cbor:"1,keyasint,omitempty"`
	Supervisor exchange.Operator `cbor:"2,keyasint,omitempty"`
}

func (r *record) expiry() time.Time { return time.Unix(r.Expires, 0) }

func (r *record) leads() bool { return r.Matter.Lead == r.Self }

// visibleTo reports whether a system may handle the case. A referral is open to the department's own systems until one
// of them accepts it.
func (r *record) visibleTo(by cases.Caller) bool {
	if r.System == "" {
		return by.Unit == ""
	}
	return r.System == by.System && r.Unit == by.Unit
}

func (r *record) emit(t exchange.EventType) {
	if !slices.Contains(r.pending.events, t) {
		r.pending.events = append(r.pending.events, t)
	}
}

func (r *record) person(party string) *person {
	return find(r.People, func(p *person) bool { return p.Party == party })
}

func (r *record) need(ref cases.Ref) *need {
	return find(r.Needs, func(n *need) bool { return n.ref() == ref })
}

func (r *record) basis(id string) *basis {
	return find(r.Bases, func(b *basis) bool { return b.ID == id })
}

func (n *need) ref() cases.Ref { return cases.Ref{Party: n.Party, Need: n.ID} }

func (n *need) set(status cases.Status, why cause) { n.Status, n.Cause = status, why }

// spec returns the definition of a need, or nil if the matter has none with the id.
func (r *record) spec(id string) *matter.Need {
	return find(r.Matter.Needs, func(n *matter.Need) bool { return n.ID == id })
}

// obtainer returns the department that obtains a need.
func (r *record) obtainer(id string) exchange.Dept {
	dept, _ := r.Matter.Obtainer(*r.spec(id))
	return dept
}

// needsOn returns the needs that rest on a basis.
func (r *record) needsOn(b *basis) (list []*need) {
	for i := range r.Needs {
		if r.Needs[i].Basis == b.ID {
			list = append(list, &r.Needs[i])
		}
	}
	return list
}

// optional reports whether only optional needs rest on a basis.
func (r *record) optional(b *basis) bool {
	return !slices.ContainsFunc(r.needsOn(b), func(n *need) bool { return !r.spec(n.ID).Optional })
}

// staffFor returns who handles a need. The operator is empty until its step has been accepted, unless the need
// has to check a name before that.
func (r *record) staffFor(n *need) staff {
	st := r.step(r.spec(n.ID).Step)
	if st == nil || r.nameCheck(n.Party).Early == n.ID {
		return r.Staff
	}
	return st.Staff
}

// scope returns the record that covers every need on a basis, without its id and evidence.
func (r *record) scope(b *basis) authority.Record {
	rec := authority.Record{Basis: b.Kind, Subject: r.person(b.Party).Subject, Provider: b.Provider, Grantee: b.Grantee,
		Matter: r.Matter.Matter, Case: r.Number, NotBefore: r.Created, NotAfter: r.NotAfter,
		Use: authority.Use{MaxReads: b.MaxReads}}
	for _, n := range r.needsOn(b) {
		spec := r.spec(n.ID)
		_, purpose := r.Matter.Obtainer(*spec)
		rec.Purposes, rec.Statute = union(rec.Purposes, purpose), union(rec.Statute, spec.Statute...)
		for _, v := range spec.Views {
			rec.Views = union(rec.Views, exchange.ItemView{Item: spec.Item, View: v})
		}
		if params := r.params(n); len(params) > 0 {
			if rec.Params == nil {
				rec.Params = map[exchange.Item]exchange.Params{}
			}
			rec.Params[spec.Item] = params
		}
	}
	return rec
}

// covered returns the scope of a basis as a form states it.
func (r *record) covered(b *basis) exchange.Covered {
	scope := r.scope(b)
	return exchange.Covered{Provider: b.Provider, Subject: scope.Subject, Matter: scope.Matter, Case: scope.Case,
		Purposes: scope.Purposes, Views: scope.Views, Params: scope.Params, NotAfter: r.basisExpiry(b),
		MaxReads: b.MaxReads, Unit: r.Unit}
}

// requestedOn returns the day to which a need's periods are relative. Holders' rules permit only recent periods, so an
// extension moves it.
func (r *record) requestedOn(n *need) time.Time { return time.Unix(cmp.Or(n.Renewed, r.Created), 0) }

func (r *record) params(n *need) exchange.Params { return r.spec(n.ID).ParamsAt(r.requestedOn(n)) }
