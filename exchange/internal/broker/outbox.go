package broker

import (
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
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
func outboxKey(from exchange.Dept, id ledger.ID, digest gm.Digest, rejected bool) []byte {
	if rejected {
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
	p.body, _, err = b.member.Bodies.Get(local.BodyKey(p.entry.Author, p.entry.ID))
	return p, true, err
}

func (x *incoming) outboxKey() []byte {
	return outboxKey(x.from, x.req.ID, x.digest, x.rejection != nil)
}
