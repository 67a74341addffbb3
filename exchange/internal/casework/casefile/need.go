package casefile

import (
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy/matter"
)

// Responses holds the valid responses of a case for the length of one call.
type Responses struct {
	mu     sync.Mutex
	ByNeed map[cases.Ref]*exchange.Answer
}

// Put keeps the response of a need.
func (a *Responses) Put(n *Need, response exchange.Answer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ByNeed == nil {
		a.ByNeed = map[cases.Ref]*exchange.Answer{}
	}
	a.ByNeed[n.Ref()] = &response
}

// Of returns the response of a need, or nil. A nil Responses has none.
func (a *Responses) Of(n *Need) *exchange.Answer {
	if a == nil {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.ByNeed[n.Ref()]
}

// AwaitsStep reports whether a need is still to be requested, and its step has not ended.
func (r *Record) AwaitsStep(n *Need) bool { return n.Requested() && !r.StepEnded(n) }

// ApprovedOn reports whether the step of a need was approved. Its materials then count until the case is decided.
func (r *Record) ApprovedOn(n *Need) bool {
	st := r.Step(r.Spec(n.ID).Step)
	return st != nil && st.Result == cases.Approved
}

// Resumable reports whether an update that names an operator can send a request for a need.
func (r *Record) Resumable(n *Need) bool {
	return r.Retriable(n) || n.Cause == NoClerk && !r.StepEnded(n)
}

// ForHeir reports whether a need is still to be requested on a near relative's application.
func (r *Record) ForHeir(n *Need) bool {
	return n.Requested() && r.Spec(n.ID).Basis == exchange.BasisDeceased
}

// InUse reports whether a need is met by a response.
func (n *Need) InUse() bool { return n.Status.Satisfied() && n.Status != cases.Supplied }

// Readable reports whether a need's response is read again. A suspended licence is, since it can be reinstated.
func (n *Need) Readable() bool { return n.InUse() || n.Cause == Revoked }

// HasResponse reports whether a need's status tells something about the holder's record.
func (n *Need) HasResponse() bool {
	return n.InUse() || slices.Contains([]Cause{RecordMissing, UnsuitableDeposit, Revoked}, n.Cause)
}

// IsTooOld measures from the day of the application, so that a material does not age while the case is handled.
func (r *Record) IsTooOld(spec *matter.Need, at time.Time) bool {
	return spec.MaxAgeDays > 0 && at.Before(Midnight(time.Unix(r.Created, 0)).AddDate(0, 0, -spec.MaxAgeDays))
}

// NewestDeposit returns the fields of the newest deposit that a need accepts, or nil.
func (r *Record) NewestDeposit(spec *matter.Need, a *exchange.Answer) (newest []exchange.Disclosed) {
	var latest time.Time
	for _, row := range append(slices.Clone(a.Rows), exchange.Row{Fields: a.Fields}) {
		provenance, _ := valueOf(row.Fields, exchange.DepositProvenance)
		day, _ := valueOf(row.Fields, exchange.DepositedOn)
		at, err := time.ParseInLocation(time.DateOnly, day, exchange.Zone())
		if err == nil && slices.Contains(spec.Provenance, exchange.Provenance(provenance)) && !r.IsTooOld(spec, at) &&
			!at.Before(latest) {
			newest, latest = row.Fields, at
		}
	}
	return newest
}

// valueOf returns a field that was released in full. A mask or a predicate is no value.
func valueOf(fields []exchange.Disclosed, field exchange.Field) (string, bool) {
	d := Find(fields,
		func(d *exchange.Disclosed) bool { return d.View.Field == field && d.View.Mode == exchange.Value })
	if d == nil {
		return "", false
	}
	return d.Value, true
}

// WithdrawnAfterApproval reports whether somebody has ended access to a material on which a step was approved. That its
// consent expires, or its response is disposed of, changes nothing about the approval.
func (r *Record) WithdrawnAfterApproval(n *Need, refusal error, now time.Time) bool {
	return r.ApprovedOn(n) && exchange.Is(refusal, exchange.Denied) && now.Before(r.BasisExpiry(r.Basis(n.Basis)))
}

// Requested reports whether a need is still to be requested from its holder.
func (n *Need) Requested() bool { return n.Status == cases.Waiting && n.Holder != "" }

// OnDuty reports whether this department is still to request a need on a statutory duty.
func (r *Record) OnDuty(n *Need) bool {
	return n.Requested() && r.Spec(n.ID).Basis == exchange.BasisStatutoryDuty && r.Obtainer(n.ID) == r.Self
}

// A SignedAttempt holds the officers of one attempt at a need, and any signatures. It is not part of the need, since
// needs also arrive in referrals.
type SignedAttempt struct {
	Need       cases.Ref            `cbor:"1,keyasint"`
	Attempt    uint32               `cbor:"2,keyasint"`
	Staff      Staff                `cbor:"3,keyasint"`
	Proof      exchange.BatchProof  `cbor:"4,keyasint"`
	Signatures []exchange.Signature `cbor:"5,keyasint"`
}

// Content returns a need's request without its officers and legal basis.
func (r *Record) Content(n *Need) exchange.Question {
	spec := r.Spec(n.ID)
	_, purpose := r.Matter.Obtainer(*spec)
	q := exchange.Question{Holder: n.Holder, Item: spec.Item, Subject: r.Person(n.Party).Subject, Views: spec.Views,
		Params: r.Params(n), Purpose: purpose, Matter: r.Matter.Matter, Case: r.Number, Unit: r.Unit}
	if r.CarriesName(n) {
		q.SubjectName = r.Person(n.Party).Name
	}
	return q
}

// SignedAttempt returns the officers of the current attempt at a need, or nil if they are those of the case.
func (r *Record) SignedAttempt(n *Need) *SignedAttempt {
	return Find(r.Signed, func(a *SignedAttempt) bool { return a.Need == n.Ref() && a.Attempt == n.Attempt })
}

// Retriable reports whether the last attempt at a need has failed, and another is permitted.
func (r *Record) Retriable(n *Need) bool {
	b := r.Basis(n.Basis)
	return b != nil && b.Registered && !n.Requested() && !n.Status.Satisfied() && n.Status != cases.Declined &&
		!r.StepEnded(n)
}
