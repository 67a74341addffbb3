package broker

import (
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// attachSignatures puts people's signatures beside their names. One that the holder would
// not take is refused here. Who is not on the roster goes without: the holder denies, and
// that is recorded.
func (b *Broker) attachSignatures(r *request, list []exchange.Signature) error {
	for i, s := range list {
		for _, p := range r.People() {
			if p.Operator != s.By || p.Role == "" {
				continue
			}
			sig, err := gm.ParseSignature(s.Value)
			p.SignedAt, p.Signature = s.At.Unix(), sig
			if why := r.Misigned(b.cfg.Engine, p); why != "" || err != nil {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Ask", Pointer: fmt.Sprintf("/signatures/%d", i), Err: err,
					Msg: "the signature is invalid: " + why,
					Hint: "sign this exact request with the key listed under operators in the node's " +
						"configuration; see xinqiao manual examples/README"}
			}
		}
	}
	return nil
}
