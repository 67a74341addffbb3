package authority

import "xinqiao/crypto/gm"

// A Signer is an officer's signature, with the roster ticket that has their key.
type Signer struct {
	Ticket    Ticket       `cbor:"1,keyasint"`
	Signature gm.Signature `cbor:"2,keyasint"`
}

// Signed reports whether the ticket's key has signed the message.
func (s Signer) Signed(e gm.Engine, message []byte) bool {
	key, err := gm.ParsePublicKey(s.Ticket.Key[:])
	return err == nil && e.Verify(key, message, s.Signature)
}

// Signers are the officers of an act that needs two people.
type Signers [2]Signer

// Signed reports whether two different people on the roster have signed the message.
func (s Signers) Signed(e gm.Engine, roster Roster, message []byte) bool {
	for _, signer := range s {
		if !roster.Holds(e, signer.Ticket) || !signer.Signed(e, message) {
			return false
		}
	}
	return !s[0].Ticket.SamePerson(s[1].Ticket)
}
