package broker

import (
	"context"
	"errors"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
)

// prepared is a signed response with its ledger entry. The holder stores it in the outbox before it appends the entry,
// so that after a crash or a retry it sends the same response under the same entry.
type prepared struct {
	Request gm.Digest `cbor:"1,keyasint"`
	Entry   []byte    `cbor:"2,keyasint"`
	Sealed  []byte    `cbor:"3,keyasint,omitempty"` // the signed and encrypted response
	Denial  []byte    `cbor:"4,keyasint,omitempty"` // or the signed denial
	// Gate says whether the entry must be cosigned before the release. A later change of the catalogue cannot relax it.
	Gate ledger.Gate `cbor:"5,keyasint,omitempty"`
	// Terms is nil for a denial and in records written by earlier versions.
	Terms *responseTerms `cbor:"6,keyasint,omitempty"`

	entry    ledger.Entry // Entry, decoded
	body     []byte       // the encrypted detail, which has a table of its own
	signedAt time.Time    // for the metrics
}

// tombstone returns the stored record without its response. It still keeps the request from being decided again.
func (p prepared) tombstone() []byte {
	return canon.MustMarshal(prepared{Request: p.Request, Entry: p.Entry})
}

// outboxKey identifies a request by its ID. The ID of a request that failed authentication cannot be trusted, so its
// digest is used instead.
func outboxKey(from exchange.Dept, id ledger.ID, digest gm.Digest, refused bool) []byte {
	if refused {
		return append([]byte(from+"\x01"), digest[:]...)
	}
	return append([]byte(from+"\x00"), id[:]...)
}

func (b *Broker) outbox(key []byte) (p prepared, ok bool, err error) {
	raw, ok, err := b.tables.outbox.Get(key)
	if err != nil || !ok {
		return p, false, err
	}
	if err := canon.Unmarshal(raw, &p); err != nil {
		return p, true, err
	}
	if p.entry, err = ledger.DecodeEntry(p.Entry); err != nil {
		return p, true, err
	}
	p.body, _, err = b.party.Bodies.Get(party.BodyKey(p.entry.Author, p.entry.ID))
	return p, true, err
}

// resend repeats steps 7 and 8 if the outbox already has a response to this request. If done is false, the request is
// new or that response is stale, and a decision is needed.
func (x *incoming) resend(ctx context.Context) (reply []byte, done bool, err error) {
	p, found, err := x.outbox(x.key())
	if err != nil || !found {
		return nil, err != nil, err
	}
	if p.Request != x.digest {
		return nil, true, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeReplay, Op: opAnswer,
			Msg: "the request's id was used for another request", Hint: "choose a new id for each request"}
	}
	reply, err = x.recordAndRelease(ctx, p)
	return reply, !errors.Is(err, errStale), err
}

func (x *incoming) recordAndRelease(ctx context.Context, p prepared) ([]byte, error) {
	if err := x.record(ctx, p); err != nil {
		return nil, err
	}
	return x.release(ctx, p)
}

func (x *incoming) key() []byte { return outboxKey(x.from, x.req.ID, x.digest, x.rejection != nil) }
