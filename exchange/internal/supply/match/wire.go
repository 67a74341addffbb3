package match

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

const (
	domainChunk = "xinqiao/roll-chunk/v1"
	// codeRunning tells the requester's node to repeat its request for the result. No calling system sees it.
	codeRunning exchange.Code = "XQ-MATCH-RUNNING"

	hintRestart = "start a new match"
	hintManual  = "see xinqiao manual integrate/matches"
)

// chunk carries exchange.PieceSize bytes of a roll, or the rest. The reply is the number of chunks that the holder has.
type chunk struct {
	Admission ledger.ID `cbor:"1,keyasint"`
	Size      uint32    `cbor:"2,keyasint"` // of the whole file
	Number    uint32    `cbor:"3,keyasint"` // from 0
	Sealed    []byte    `cbor:"4,keyasint,omitempty"`
}

// sealContext binds the encrypted bytes to the other fields.
func (c chunk) sealContext() []byte {
	c.Sealed = nil
	return gm.Preimage(domainChunk, canon.MustMarshal(c))
}

// pauser returns a function for a loop over people, which lets exchanges go first every few thousand calls.
func pauser(ctx context.Context, yield func(context.Context)) func() {
	calls := 0
	return func() {
		calls++
		if calls%2048 == 0 && yield != nil {
			yield(ctx)
		}
	}
}
