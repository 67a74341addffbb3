package decision

import (
	"errors"
	"math"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// ErrBasis reports facts that are not those on which an access says that it rests.
var ErrBasis = errors.New("the decision inputs do not match those that the access references")

// Past reads the facts of an access that was decided, from a view that has them as they
// stood, and the detail, which has the request.
//
// What limits had counted, and whether a signature had been used before, stands on no
// ledger. The recorded reasons are complete, so they tell: on that one believes the holder.
func (rd *Reader) Past(v *ledger.View, a *ledger.Access, body ledger.Body) (policy.Facts, error) {
	var q Request
	if _, err := ReadSigned(body.Request, &q); err != nil {
		return policy.Facts{}, err
	}
	r, err := rd.Read(v, q)
	if err != nil {
		return r.Facts, err
	}
	if r.Basis != a.Basis || !slices.Equal(r.Beside, body.Beside) || r.Emergencies != body.Emergencies {
		return r.Facts, ErrBasis
	}
	denied := func(code exchange.Code, detail string) bool {
		return slices.ContainsFunc(body.Reasons, func(r exchange.Reason) bool { return r.Code == code && r.Detail == detail })
	}
	f := &r.Facts
	f.Authority.ReadsLeft = 1
	f.OfficerReads, f.CaseReads, f.UnitReads, f.Probes = policy.Count{Known: true}, policy.Count{Known: true}, policy.Count{Known: true}, policy.Count{Known: true}
	if denied(exchange.DenyExhausted, "") {
		f.Authority.ReadsLeft = 0
	}
	if f.Signing = q.Signing(rd.engine); denied(exchange.DenyUnsigned, "signature") {
		f.Signing = policy.Misigned
	}
	if denied(exchange.DenySubjectKey, "") {
		f.Authority.OwnKey = false // the certificate may have been revoked
	}
	if denied(exchange.DenyAuthExpired, "incident") {
		f.Authority.NotAfter = time.Time{} // the holder knows it from before, under another tag
	}
	if denied(exchange.DenyExhausted, "per_officer_day") {
		f.OfficerReads.N = math.MaxUint32
	}
	if denied(exchange.DenyExhausted, "per_case") {
		f.CaseReads.N = math.MaxUint32
	}
	if denied(exchange.DenyExhausted, "per_day") {
		f.UnitReads.N = math.MaxUint32
	}
	f.Own.Proven = f.Own.Present && !denied(exchange.DenyProof, "")
	f.Authority.Barred = denied(exchange.DenyRelationship, "")
	f.Matches = policy.Count{Known: true}
	if denied(exchange.DenyMatches, "") {
		f.Matches.N = math.MaxUint32
	}
	if denied(exchange.DenyProbes, "") {
		f.Probes.N = math.MaxUint32
	}
	return r.Facts, nil
}
