package decision

import (
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// OwnRequest returns what a person asks for, or nil if the request claims another legal basis. It verifies nothing.
func (q *Request) OwnRequest() *authority.OwnRequest {
	if q.Authority == nil {
		return nil
	}
	record, _ := authority.DecodeWithBasis(q.Authority.Record, exchange.BasisSubjectRequest)
	return record.Request
}

// readOwnRequest adds the facts of a person's own request. Whether its proof is valid is the holder's to add.
func (r *Reading) readOwnRequest(q Request) {
	o := r.Record.Request
	if o == nil {
		return
	}
	r.Facts.Own = policy.OwnRequest{Present: true, Login: o.Login, Relationship: o.AsksRelationship(),
		Represented: o.Relationship != nil}
	r.Facts.Own.Classify(r.Item, q.Views)
	if q.Deferral != nil { // the person's list is what restrains the requester
		r.Facts.Authority.SubjectMatches = false
	}
}
