package decision

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// Domains of what a requester signs and commits to.
const (
	DomainRequest = "xinqiao/ask/v1"
	domainCase    = "xinqiao/case/v1"
)

// ClockSkew is how far two departments' clocks may be apart.
const ClockSkew = 30 * time.Second

// Request is what a requester signs. Its digest, hidden by the nonce, stands in
// the holder's ledger entry.
type Request struct {
	Suite         string           `cbor:"1,keyasint"`
	Origin        string           `cbor:"2,keyasint"` // of the ledger
	ID            ledger.ID        `cbor:"3,keyasint"`
	Nonce         gm.Digest        `cbor:"4,keyasint"`
	Requester     exchange.Dept    `cbor:"5,keyasint"`
	Holder        exchange.Dept    `cbor:"6,keyasint"` // the audience
	RequesterCert gm.Digest        `cbor:"7,keyasint"`
	HolderCert    gm.Digest        `cbor:"8,keyasint"`
	Item          exchange.Item    `cbor:"9,keyasint"`
	Subject       exchange.Subject `cbor:"10,keyasint"`
	Views         []exchange.View  `cbor:"11,keyasint"`
	Purpose       exchange.Purpose `cbor:"12,keyasint"`
	Matter        exchange.Matter  `cbor:"13,keyasint"`
	Case          CaseProof        `cbor:"14,keyasint"`
	Operator      OperatorProof    `cbor:"15,keyasint"`
	Authority     *AuthorityProof  `cbor:"16,keyasint,omitempty"`
	Tag           ledger.Tag       `cbor:"17,keyasint"` // the requester's own tag of the subject
	Epoch         string           `cbor:"18,keyasint"`
	Issued        int64            `cbor:"19,keyasint"` // Unix ms
	Expires       int64            `cbor:"20,keyasint"`
	Seen          uint64           `cbor:"21,keyasint,omitempty"` // leaves that the requester has applied: the holder catches up before it decides

	// Watch makes this a standing request: it asks for no value, only to be told when one of Views changes.
	Watch bool `cbor:"30,keyasint,omitempty"`

	Expect map[exchange.Field]string `cbor:"22,keyasint,omitempty"` // what fields in mode compare are compared with

	Supervisor *OperatorProof `cbor:"23,keyasint,omitempty"` // who approved the access

	SubjectName string `cbor:"24,keyasint,omitempty"` // what the name in the holder's record is compared with

	Params exchange.Params `cbor:"25,keyasint,omitempty"` // sent only for an item that declares them

	// Batch is set if the people have signed the root of a batch. Only cases send it.
	Batch *exchange.BatchProof `cbor:"26,keyasint,omitempty"`

	Deferral *Deferral `cbor:"27,keyasint,omitempty"`

	Admission *Admission `cbor:"31,keyasint,omitempty"`
}

// A Deferral keeps an access from its subject until a time. The request's supervisor has approved it.
type Deferral struct {
	Reason exchange.Withholding `cbor:"1,keyasint"`
	Until  int64                `cbor:"2,keyasint"` // Unix ms
}

// CaseProof opens the commitment of a case fact to the holder.
type CaseProof struct {
	Case exchange.Case `cbor:"1,keyasint"`
	Key  string        `cbor:"2,keyasint,omitempty"` // of the case fact; empty when none was opened
	Salt gm.Digest     `cbor:"3,keyasint"`
}

// OperatorProof shows that somebody is on the requester's roster. Without a salt it
// asserts only the name.
type OperatorProof struct {
	Operator exchange.Operator `cbor:"1,keyasint"`
	Role     exchange.Role     `cbor:"2,keyasint,omitempty"`
	Salt     gm.Digest         `cbor:"3,keyasint"`
	Key      authority.Key     `cbor:"4,keyasint,omitzero"` // as the roster has it
	// SignedAt (Unix seconds) and Signature are there when the person has signed the question.
	SignedAt  int64        `cbor:"5,keyasint,omitempty"`
	Signature gm.Signature `cbor:"6,keyasint,omitzero"`
	// Unit is the person's by the roster. Without a salt it is that of the system that asks.
	Unit exchange.Unit `cbor:"7,keyasint,omitempty"`
}

// Ticket is the person's place on the roster.
func (p *OperatorProof) Ticket() authority.Ticket {
	return authority.Ticket{Operator: p.Operator, Role: p.Role, Salt: p.Salt, Key: p.Key, Unit: p.Unit}
}

// Signs reports whether a signature of the person's is there, be it good or not.
func (p *OperatorProof) Signs() bool { return p.SignedAt != 0 || p.Signature != gm.Signature{} }

// AuthorityProof opens the commitment of an authority fact to the holder.
type AuthorityProof struct {
	Key    string    `cbor:"1,keyasint"`
	Record []byte    `cbor:"2,keyasint"`
	Salt   gm.Digest `cbor:"3,keyasint"`
	// Wider opens what the record has superseded, newest first.
	Wider []authority.Opening `cbor:"4,keyasint,omitempty"`
}

// Signed is a canonical body with its author's signature.
type Signed struct {
	Body []byte       `cbor:"1,keyasint"`
	Sig  gm.Signature `cbor:"2,keyasint"`
}

// ReadSigned decodes what somebody has signed into v, and believes nothing of it.
func ReadSigned(msg []byte, v any) (s Signed, err error) {
	if err := canon.Unmarshal(msg, &s); err != nil {
		return s, err
	}
	return s, canon.Unmarshal(s.Body, v)
}

// Digest is what the ledger entry keeps of a signed request.
func Digest(e gm.Engine, signedRequest []byte) gm.Digest {
	return gm.Commit(e, ledger.DomainRequest, nil, signedRequest)
}

// CaseCommitment is what a case fact commits to.
func CaseCommitment(e gm.Engine, salt gm.Digest, c exchange.Case, holder exchange.Dept) gm.Digest {
	return gm.Commit(e, domainCase, salt[:], []byte(string(c)+"\x00"+string(holder)))
}

// Detail is what the body of the request's entry says it was about.
func (q *Request) Detail() ledger.Body {
	d := ledger.Body{Item: q.Item, Subject: q.Subject, Views: q.Views, Purpose: q.Purpose, Matter: q.Matter,
		Case: q.Case.Case, Operator: q.Operator.Operator, Unit: q.Operator.Unit}
	d.Watch = q.Watch
	if q.Deferral != nil {
		d.Deferred = q.Deferral.Until
	}
	if q.Authority != nil {
		d.Authority = q.Authority.Key
	}
	if q.Supervisor != nil {
		d.Supervisor = q.Supervisor.Operator
	}
	for _, p := range q.Signers().People() {
		if p.Signs() {
			d.Signed = append(d.Signed, p.Operator)
		}
	}
	return d
}

// People are those whom the request names.
func (q *Request) People() []*OperatorProof {
	list := []*OperatorProof{&q.Operator}
	if q.Supervisor != nil {
		list = append(list, q.Supervisor)
	}
	return list
}

// Question is what the requester's system has asked.
func (q *Request) Question() exchange.Question {
	out := exchange.Question{Holder: q.Holder, Item: q.Item, Subject: q.Subject, SubjectName: q.SubjectName, Views: q.Views, Expect: q.Expect,
		Purpose: q.Purpose, Matter: q.Matter, Case: q.Case.Case, Operator: q.Operator.Operator, Unit: q.Operator.Unit,
		Params: q.Params}
	if q.Supervisor != nil {
		out.Supervisor = q.Supervisor.Operator
	}
	if q.Authority != nil {
		out.Authority = q.Authority.Key
	}
	if q.Admission != nil {
		out.Admission = q.Admission.Entry.String()
	}
	if d := q.Deferral; d != nil {
		out.Deferral = &exchange.RequestDeferral{Reason: d.Reason, Until: millis(d.Until)}
	}
	return out
}

// Unread is the class of an entry about a message that could not be read.
const Unread = "unknown"

// RefusedUnread reports whether the holder refused a message it could not read,
// so that its entry can name neither class nor subject.
func RefusedUnread(a *ledger.Access) bool {
	return a.Outcome == exchange.Refused && a.Class == Unread && a.RequesterTag == ledger.Tag{}
}

// NamedIn reports whether the access is of the subject, class and epoch of the request.
func (q *Request) NamedIn(a *ledger.Access) bool {
	return RefusedUnread(a) || a.Class == q.Item.Class() && a.RequesterTag == q.Tag && a.Epoch == q.Epoch
}

// Body is the only detail of an access on the request msg that is true, but for what its
// holder adds, which is d's.
func (q *Request) Body(a *ledger.Access, d ledger.Body, msg []byte) []byte {
	var want ledger.Body
	if !RefusedUnread(a) {
		want = q.Detail()
	}
	want.Salt, want.Rule, want.Reasons, want.Request, want.Beside = d.Salt, d.Rule, d.Reasons, msg, d.Beside
	want.Emergencies = d.Emergencies
	want.Load = d.Load
	return canon.MustMarshal(want)
}

// Asked holds an access of the ledger with this origin, and its detail, against the request in
// it: whoever is said there to have asked has signed for that. signed checks a signature of the
// requester's, by its certificate with the fingerprint; its errors are returned as they are.
func Asked(e gm.Engine, origin string, a *ledger.Access, d ledger.Body, signed func(cert gm.Digest, domain string, body []byte, sig gm.Signature) error) error {
	var q Request
	if !RefusedUnread(a) {
		s, err := ReadSigned(d.Request, &q)
		if err != nil {
			return err
		}
		if err := signed(q.RequesterCert, DomainRequest, s.Body, s.Sig); err != nil {
			return err
		}
		if q.Origin != origin || q.Requester != a.Requester || q.Holder != a.Holder {
			return fmt.Errorf("the request (%s to %s) is for different parties or a different ledger", q.Requester, q.Holder)
		}
	}
	if Digest(e, d.Request) != a.Request || !q.NamedIn(a) || !bytes.Equal(q.Body(a, d, d.Request), canon.MustMarshal(d)) {
		return errors.New("the access entry does not match the request in its detail")
	}
	return nil
}

func millis(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
