package casefile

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

// A Record is a case as one department stores it. It refers to responses and holds none of their values.
// Times are Unix seconds.
type Record struct {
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

	People []Person    `cbor:"12,keyasint"`
	Needs  []Need      `cbor:"13,keyasint"` // the lead also has those of the other departments
	Bases  []Basis     `cbor:"14,keyasint"`
	Form   []FormValue `cbor:"15,keyasint,omitempty"`
	Staff  Staff       `cbor:"16,keyasint"`

	Submitted gm.Digest `cbor:"17,keyasint"` // keyed digest of the application
	Ready     bool      `cbor:"18,keyasint,omitempty"`
	Pause     int64     `cbor:"19,keyasint,omitempty"` // before the next attempt, in nanoseconds
	Keys      [][]byte  `cbor:"20,keyasint,omitempty"` // in the index
	NumberKey []byte    `cbor:"21,keyasint,omitempty"`

	Steps   []Step    `cbor:"22,keyasint,omitempty"`
	Peers   []Peer    `cbor:"23,keyasint,omitempty"`
	Outbox  []Message `cbor:"24,keyasint,omitempty"`
	History [][]byte  `cbor:"25,keyasint,omitempty"` // signed links
	Anchor  *Anchor   `cbor:"26,keyasint,omitempty"`

	Signed []SignedAttempt `cbor:"40,keyasint,omitempty"`
	Names  []NameCheck     `cbor:"41,keyasint,omitempty"`

	Decision *Decision `cbor:"42,keyasint,omitempty"`

	Posts []Post `cbor:"43,keyasint,omitempty"` // earlier releases noted none

	Extends    *Extended   `cbor:"44,keyasint,omitempty"` // in the draft of an extension
	Extensions []Extension `cbor:"45,keyasint,omitempty"`
	Warned     int64       `cbor:"46,keyasint,omitempty"` // the end that the last warning was about

	Locked    bool      `cbor:"47,keyasint,omitempty"` // LockedNeeds was not empty when the case was last advanced
	Delivered []Message `cbor:"48,keyasint,omitempty"` // kept for a department that loses them in a restore
	Unmarked  []Line    `cbor:"49,keyasint,omitempty"` // withdrawn, and not yet marked on the ledger

	Pending Pending `cbor:"-"`
	// LockedNeeds lists the needs whose clerk is suspended, so that the calling system may not read them.
	LockedNeeds []cases.Ref `cbor:"-"`
	// Awaited has the needs that a restored node may not read until their holder responds, each with its error.
	Awaited map[cases.Ref]error `cbor:"-"`
}

// Pending is what the next commit writes beside the record.
type Pending struct {
	Events     []exchange.EventType
	Recipients []exchange.Dept // of new messages
	Linked     bool            // the history has grown
	Closed     bool            // the closing has to be marked
}

// A Person is a party to a case.
type Person struct {
	Party   string           `cbor:"1,keyasint"`
	Role    string           `cbor:"2,keyasint"`
	Name    string           `cbor:"3,keyasint"`
	Subject exchange.Subject `cbor:"4,keyasint"`
	Sheet   *Sheet           `cbor:"5,keyasint,omitempty"`
	Earlier []Sheet          `cbor:"6,keyasint,omitempty"` // that extensions have replaced, oldest first
}

// A Sheet is a party's consent sheet, with the choices and the evidence of its signing.
type Sheet struct {
	Blocks     []authority.Block  `cbor:"1,keyasint"` // block n is line n
	Lines      []Line             `cbor:"2,keyasint"`
	Root       string             `cbor:"3,keyasint"`
	Version    uint32             `cbor:"4,keyasint"` // of the template
	Withdrawal string             `cbor:"5,keyasint"` // how the person was told to withdraw
	Signature  string             `cbor:"6,keyasint"` // the text below the blocks
	Evidence   []string           `cbor:"7,keyasint,omitempty"`
	Witnesses  []authority.Ticket `cbor:"8,keyasint,omitempty"`
	Reused     bool               `cbor:"9,keyasint,omitempty"` // an earlier case has one of its scans
	Signer     *ConfirmedSigner   `cbor:"10,keyasint,omitempty"`
}

// The states of a line.
const (
	LineUnticked  = "unticked"
	LineAgreed    = "agreed"
	LineDeclined  = "declined"
	LineWithdrawn = "withdrawn"
)

// A Line is one box on a sheet.
type Line struct {
	Kind      cases.LineKind `cbor:"1,keyasint"`
	Provider  exchange.Dept  `cbor:"2,keyasint"`
	Recipient exchange.Dept  `cbor:"3,keyasint"`
	Basis     string         `cbor:"4,keyasint,omitempty"`
	State     string         `cbor:"5,keyasint"`
	// Carried is the text of a line that is still in force from an earlier sheet. Such lines follow the sheet's own.
	Carried string `cbor:"6,keyasint,omitempty"`
	// Number is set after an extension. Otherwise a line's position is its number.
	Number int `cbor:"7,keyasint,omitempty"`
}

// A Basis is one consent, statutory duty or near relative's application: one person, provider and grantee.
type Basis struct {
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

// A Need is one material about one party, and the state of its request.
type Need struct {
	Party  string        `cbor:"1,keyasint"`
	ID     string        `cbor:"2,keyasint"`
	Holder exchange.Dept `cbor:"3,keyasint,omitempty"`
	Basis  string        `cbor:"4,keyasint,omitempty"`
	Status cases.Status  `cbor:"5,keyasint"`
	Cause  Cause         `cbor:"6,keyasint,omitempty"`

	Reason string                    `cbor:"7,keyasint,omitempty"` // for taking paper
	Values map[exchange.Field]string `cbor:"8,keyasint,omitempty"` // supplied with it

	Attempt  uint32 `cbor:"9,keyasint,omitempty"`  // part of the idempotency key
	Task     string `cbor:"10,keyasint,omitempty"` // the broker's, while it retries
	Exchange string `cbor:"11,keyasint,omitempty"`
	Retained int64  `cbor:"12,keyasint,omitempty"` // until when that response may be kept
	Renewed  int64  `cbor:"13,keyasint,omitempty"` // when its last extension was planned

	Verdict cases.NameState `cbor:"-"` // of a response that has just arrived, until the name check applies it
}

// A FormValue is a value that somebody has entered in the form.
type FormValue struct {
	Party string `cbor:"1,keyasint"`
	Field string `cbor:"2,keyasint"`
	Value string `cbor:"3,keyasint"`
}

// Staff names the officers who handle a case, a step or a request.
type Staff struct {
	Operator   exchange.Operator `cbor:"1,keyasint,omitempty"`
	Supervisor exchange.Operator `cbor:"2,keyasint,omitempty"`
}

// Expiry returns when the record is deleted.
func (r *Record) Expiry() time.Time { return time.Unix(r.Expires, 0) }

// Leads reports whether this department is the lead of the case.
func (r *Record) Leads() bool { return r.Matter.Lead == r.Self }

// VisibleTo reports whether a system may handle the case. A referral is open to the department's own systems until one
// of them accepts it.
func (r *Record) VisibleTo(by cases.Caller) bool {
	if r.System == "" {
		return by.Unit == ""
	}
	return r.System == by.System && r.Unit == by.Unit
}

// Emit adds an event to the next commit, once.
func (r *Record) Emit(t exchange.EventType) {
	if !slices.Contains(r.Pending.Events, t) {
		r.Pending.Events = append(r.Pending.Events, t)
	}
}

// Person returns the person with a party's label, or nil.
func (r *Record) Person(party string) *Person {
	return Find(r.People, func(p *Person) bool { return p.Party == party })
}

// Need returns a need, or nil.
func (r *Record) Need(ref cases.Ref) *Need {
	return Find(r.Needs, func(n *Need) bool { return n.Ref() == ref })
}

// Basis returns a legal basis, or nil.
func (r *Record) Basis(id string) *Basis {
	return Find(r.Bases, func(b *Basis) bool { return b.ID == id })
}

// Ref returns the name of a need in the API.
func (n *Need) Ref() cases.Ref { return cases.Ref{Party: n.Party, Need: n.ID} }

// Set changes the status of a need, and says why.
func (n *Need) Set(status cases.Status, why Cause) { n.Status, n.Cause = status, why }

// Spec returns the definition of a need, or nil if the matter has none with the id.
func (r *Record) Spec(id string) *matter.Need {
	return Find(r.Matter.Needs, func(n *matter.Need) bool { return n.ID == id })
}

// Obtainer returns the department that obtains a need.
func (r *Record) Obtainer(id string) exchange.Dept {
	dept, _ := r.Matter.Obtainer(*r.Spec(id))
	return dept
}

// NeedsOn returns the needs that rest on a basis.
func (r *Record) NeedsOn(b *Basis) (list []*Need) {
	for i := range r.Needs {
		if r.Needs[i].Basis == b.ID {
			list = append(list, &r.Needs[i])
		}
	}
	return list
}

// Optional reports whether only optional needs rest on a basis.
func (r *Record) Optional(b *Basis) bool {
	return !slices.ContainsFunc(r.NeedsOn(b), func(n *Need) bool { return !r.Spec(n.ID).Optional })
}

// StaffFor returns who handles a need. The operator is empty until its step has been accepted, unless the need
// has to check a name before that.
func (r *Record) StaffFor(n *Need) Staff {
	st := r.Step(r.Spec(n.ID).Step)
	if st == nil || r.NameCheck(n.Party).Early == n.ID {
		return r.Staff
	}
	return st.Staff
}

// Scope returns the record that covers every need on a basis, without its id and evidence.
func (r *Record) Scope(b *Basis) authority.Record {
	rec := authority.Record{Basis: b.Kind, Subject: r.Person(b.Party).Subject, Provider: b.Provider, Grantee: b.Grantee,
		Matter: r.Matter.Matter, Case: r.Number, NotBefore: r.Created, NotAfter: r.NotAfter,
		Use: authority.Use{MaxReads: b.MaxReads}}
	for _, n := range r.NeedsOn(b) {
		spec := r.Spec(n.ID)
		_, purpose := r.Matter.Obtainer(*spec)
		rec.Purposes, rec.Statute = Union(rec.Purposes, purpose), Union(rec.Statute, spec.Statute...)
		for _, v := range spec.Views {
			rec.Views = Union(rec.Views, exchange.ItemView{Item: spec.Item, View: v})
		}
		if params := r.Params(n); len(params) > 0 {
			if rec.Params == nil {
				rec.Params = map[exchange.Item]exchange.Params{}
			}
			rec.Params[spec.Item] = params
		}
	}
	return rec
}

// Covered returns the scope of a basis as a form states it.
func (r *Record) Covered(b *Basis) exchange.Covered {
	scope := r.Scope(b)
	return exchange.Covered{Provider: b.Provider, Subject: scope.Subject, Matter: scope.Matter, Case: scope.Case,
		Purposes: scope.Purposes, Views: scope.Views, Params: scope.Params, NotAfter: r.BasisExpiry(b),
		MaxReads: b.MaxReads, Unit: r.Unit}
}

// RequestedOn returns the day to which a need's periods are relative. Holders' rules permit only recent periods, so an
// extension moves it.
func (r *Record) RequestedOn(n *Need) time.Time { return time.Unix(cmp.Or(n.Renewed, r.Created), 0) }

// Params returns the parameters of a need's request.
func (r *Record) Params(n *Need) exchange.Params { return r.Spec(n.ID).ParamsAt(r.RequestedOn(n)) }

// Close marks the case as closed, and deletes the values that were entered.
func (r *Record) Close() {
	r.State, r.Form = cases.Closed, nil
	for i := range r.Needs {
		r.Needs[i].Values = nil
	}
	r.keepDoubts()
	r.Pending.Closed = true
	r.Emit(exchange.EventCaseClosed)
}

// A Post is the place on the roster in which an officer took on their part of a case.
type Post struct {
	Officer     exchange.Operator `cbor:"1,keyasint"`
	Supervising bool              `cbor:"2,keyasint,omitempty"`
	Role        exchange.Role     `cbor:"3,keyasint"`
	Unit        exchange.Unit     `cbor:"4,keyasint,omitempty"`
	Ticket      gm.Digest         `cbor:"5,keyasint"` // which a suspension strikes
}

// Post returns the post in which an officer took on their part of the case, or nil.
func (r *Record) Post(officer exchange.Operator, supervising bool) *Post {
	return Find(r.Posts, func(p *Post) bool { return p.Officer == officer && p.Supervising == supervising })
}

// A Decision is how a case ended. Only the lead's record has it: no message or history link does, and only
// the lead can read its mark on the ledger.
type Decision struct {
	Result   string            `cbor:"1,keyasint"`
	Reason   string            `cbor:"2,keyasint,omitempty"`
	At       int64             `cbor:"3,keyasint"`
	Operator exchange.Operator `cbor:"4,keyasint"`
}

// Report returns a decision for the API, or nil if there is none.
func (d *Decision) Report() *cases.Decision {
	if d == nil {
		return nil
	}
	return &cases.Decision{Result: d.Result, Reason: d.Reason, At: time.Unix(d.At, 0).UTC()}
}

// PersonOf returns the party who is a subject, or nil.
func (r *Record) PersonOf(who exchange.Subject) *Person {
	return Find(r.People, func(p *Person) bool { return p.Subject.Key() == who.Key() })
}

// Summary returns the case as a list shows it.
func (r *Record) Summary(now time.Time, l lang.Language) cases.Summary {
	return cases.Summary{ID: r.ID.String(), State: r.State, Matter: r.Matter.Matter, Version: r.Matter.Version,
		Title: Title(r.Matter.Title, l), Case: r.Number, Lead: r.Matter.Lead, Created: time.Unix(r.Created, 0).UTC(),
		Ready: r.Ready, Ends: r.FirstExpiry(), Ending: r.ExpiresSoon(now)}
}

// ToBring lists what people have to hand in. For another department's needs, it is what was known at the application.
func (r *Record) ToBring(l lang.Language) []cases.Bring {
	list := []cases.Bring{}
	for i := range r.Needs {
		n := &r.Needs[i]
		spec := r.Spec(n.ID)
		// A corrected value is requested again; nobody has to bring it.
		if r.State != cases.Closed && !n.Status.Satisfied() && n.Status != cases.Waiting && n.Cause != Corrected &&
			n.Cause != NameConfirmed && !r.HeldBack(n) && (!r.StepEnded(n) || r.Lacks(n)) {
			list = append(list, cases.Bring{Ref: n.Ref(), Title: Title(spec.Title, l), Required: !spec.Optional,
				Department: r.Obtainer(n.ID)})
		}
	}
	return list
}

// isCurrent reports whether this department works on a need now: not before its step can start, and not after it ended.
func (r *Record) isCurrent(id string) bool {
	st := r.Step(r.Spec(id).Step)
	return r.Obtainer(id) == r.Self && (st == nil || st.State != cases.Pending && !st.State.Ended())
}

// Lacks reports whether this department requires a material now, and does not have it.
func (r *Record) Lacks(n *Need) bool {
	wanted := r.isCurrent(n.ID) || r.Obtainer(n.ID) == r.Self && r.ApprovedOn(n)
	return wanted && !r.Spec(n.ID).Optional && !n.Status.Satisfied()
}

// IsReady reports whether this department can decide.
func (r *Record) IsReady(got *Responses) bool {
	if r.DoubtedParty() != nil || len(r.LockedNeeds) > 0 || len(r.Awaited) > 0 {
		return false
	}
	if !r.Leads() && Find(r.Steps, func(st *Step) bool { return st.Staff.Operator != "" }) == nil {
		return false
	}
	for _, n := range r.Needs {
		if n.Status == cases.Invalid || r.Lacks(&n) {
			return false
		}
	}
	return !slices.ContainsFunc(r.PrefilledForm(got, r.Lang), func(f cases.FormField) bool {
		from := r.Field(f.Party, f.Field).Need
		return f.Required && f.Value == "" && (from == "" || r.isCurrent(from))
	})
}
