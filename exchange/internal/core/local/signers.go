package local

import (
	"context"
	"fmt"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
)

// TwoSigners verifies that two different serving officers have signed a message with their roster keys.
func (p *Member) TwoSigners(ctx context.Context, op string, message []byte,
	signatures []exchange.OfficerSignature) (signers authority.Signers, err error) {
	bad := func(pointer, msg string) (authority.Signers, error) {
		return authority.Signers{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op,
			Pointer: pointer, Msg: msg, Hint: "have two officers sign the statement, each with their own roster key"}
	}
	if len(signatures) != len(signers) {
		return bad("/signatures", "want the signatures of two officers")
	}
	for i, s := range signatures {
		pointer := fmt.Sprintf("/signatures/%d", i)
		signer := &signers[i]
		if signer.Ticket, err = p.ActiveTicket(ctx, op, pointer+"/by", s.By, false); err != nil {
			return authority.Signers{}, err
		}
		if signer.Ticket.Key == (authority.Key{}) {
			return bad(pointer+"/by", "the department's roster has no key for this person")
		}
		if signer.Signature, err = gm.ParseSignature(s.Value); err != nil || !signer.Signed(p.Engine, message) {
			return bad(pointer+"/value", "it is not this person's signature of this statement")
		}
	}
	if signers[0].Ticket.SamePerson(signers[1].Ticket) {
		return bad("/signatures/1/by", "the same person as the other officer")
	}
	return signers, nil
}
