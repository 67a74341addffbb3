package broker

import (
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
)

// attachSignatures puts people's signatures beside their names. One that the holder would
// not take is refused here. Who is not on the roster goes without: the holder denies, and
// that is recorded.
//
// A case has checked the signatures of a batch when it took them. One that has since expired is left out, so that a
// delayed request still succeeds unless a rule demands signatures.
func (b *Broker) attachSignatures(r *decision.Request, list []exchange.Signature, batch *exchange.BatchProof) error {
	r.Batch = batch
	for i, s := range list {
		for _, p := range r.People() {
			if p.Operator != s.By || p.Role == "" {
				continue
			}
			sig, err := gm.ParseSignature(s.Value)
			p.SignedAt, p.Signature = s.At.Unix(), sig
			if why := r.Misigned(b.member.Engine, p); why != "" && batch != nil {
				p.SignedAt, p.Signature = 0, gm.Signature{}
			} else if why != "" || err != nil {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Ask", Pointer: fmt.Sprintf("/signatures/%d", i), Err: err,
					Msg: "the signature is invalid: " + why,
					Hint: "sign this exact request with the key listed under operators in the node's " +
						"configuration; see xinqiao manual examples/README"}
			}
		}
	}
	if !slices.ContainsFunc(r.People(), (*decision.OperatorProof).Signs) {
		r.Batch = nil
	}
	return nil
}
