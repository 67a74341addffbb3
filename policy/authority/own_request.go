package authority

import (
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// OwnRequest is what a person asks for on the basis subject_request (PIPL Art. 45): a record, or whether they may act
// for the subject.
type OwnRequest struct {
	Login policy.Login `cbor:"1,keyasint,omitempty"`
	Proof []byte       `cbor:"2,keyasint,omitempty"` // which the holder verifies; a clerk has none
	// Actor is who asks, if that is not the subject.
	Actor exchange.Subject `cbor:"3,keyasint,omitzero"`
	// Relationship lets the actor fetch the record.
	Relationship *exchange.RelationshipRef `cbor:"4,keyasint,omitempty"`
	// Secret is set if the request asks only about the relationship. It becomes that of its RelationshipRef.
	Secret      [32]byte                   `cbor:"5,keyasint,omitzero"`
	Certificate *exchange.CertificateTerms `cbor:"6,keyasint,omitempty"`
}

// AsksRelationship reports whether the request asks only if its actor may act for the subject. o may be nil.
func (o *OwnRequest) AsksRelationship() bool { return o != nil && o.Secret != [32]byte{} }

// FromOwnRequest makes the record of a person's own request, valid from a time on.
func FromOwnRequest(id ID, grantee exchange.Dept, c exchange.Covered, o OwnRequest, law profile.Profile,
	from time.Time) (Record, error) {
	r := covering(id, grantee, exchange.BasisSubjectRequest, c, from)
	r.Collection = Collection{Channel: "none", Assurance: policy.Requested}
	r.Request = &o
	return r, r.Check(law, from)
}

func (r *Record) checkOwnRequest() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	o := r.Request
	represented := o.Actor != exchange.Subject{}
	switch {
	case r.Collection.Assurance != policy.Requested || r.Collection.Channel != "none" || len(r.Statute) > 0:
		return bad("a person's own request has assurance R, no channel and no statute")
	case r.Use.MaxReads != 1 || r.Use.Periodic():
		return bad("a person's own request permits one read")
	case represented && !named(o.Actor):
		return bad("the representative's identifier is malformed")
	case o.AsksRelationship() && (!represented || o.Relationship != nil || o.Certificate != nil):
		return bad("a request about a relationship names the representative, and asks for nothing else")
	case !o.AsksRelationship() && represented != (o.Relationship != nil):
		return bad("a representative needs a register's confirmation to fetch a record")
	}
	return nil
}

// Actor returns the representative, or whoever asks whether they may be one.
func (r Record) Actor() exchange.Subject {
	if r.Request != nil {
		return r.Request.Actor
	}
	actor, _ := r.Representative()
	return actor
}

// Representative returns who has consented or asks in the subject's place, or the zero subject. ref is nil if their
// evidence is paper.
func (r Record) Representative() (actor exchange.Subject, ref *exchange.RelationshipRef) {
	switch {
	case r.Request != nil && !r.Request.AsksRelationship():
		return r.Request.Actor, r.Request.Relationship
	case r.Collection.Deputy != nil:
		return r.Collection.Deputy.Subject, r.Collection.Deputy.Relationship
	}
	return exchange.Subject{}, nil
}
