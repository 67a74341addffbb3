package ledger

import (
	"errors"
	"fmt"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// Domains of this package's signatures and commitments.
const (
	DomainFrame   = "xinqiao/frame/v1"
	DomainRequest = "xinqiao/request/v1"
	DomainBody    = "xinqiao/body/v1"
	DomainView    = "xinqiao/view/v1"
	DomainVerdict = "xinqiao/verdict/v1"
)

// Limits of a frame.
const (
	MaxFrameEntries = 256
	MaxFrame        = 512 << 10 // bytes, encoded
)

// FrameBody is what a department signs: the entries it gathered, chained to its
// previous frame, so that a frame dropped or reordered by anyone shows.
type FrameBody struct {
	Suite  string        `cbor:"1,keyasint"`
	Origin string        `cbor:"2,keyasint"` // of the ledger
	Dept   exchange.Dept `cbor:"3,keyasint"`
	Cert   gm.Digest     `cbor:"4,keyasint"` // fingerprint of the signing certificate
	Seq    uint64        `cbor:"5,keyasint"` // from 1, without gaps
	Prev   gm.Digest     `cbor:"6,keyasint"` // Hash of frame Seq−1, zero for the first
	Root   gm.Digest     `cbor:"7,keyasint"` // RFC 9162 tree over the entries
	Count  uint32        `cbor:"8,keyasint"`
}

// A Frame is a signed body with its entries.
type Frame struct {
	Body    []byte       `cbor:"1,keyasint"` // canonical FrameBody, as signed
	Sig     gm.Signature `cbor:"2,keyasint"` // over gm.Preimage(DomainFrame, Body)
	Entries [][]byte     `cbor:"3,keyasint"`
}

// A FrameRecord is what stays of a frame once its entries are leaves: enough to
// check the signature over any one of them.
type FrameRecord struct {
	Body   []byte       `cbor:"1,keyasint"`
	Sig    gm.Signature `cbor:"2,keyasint"`
	Leaves []gm.Digest  `cbor:"3,keyasint"` // merkle.LeafHash of each entry, in order
}

// A Signer signs for a department; crypto/keyring is one.
type Signer interface {
	Sign(domain string, body []byte) (gm.Signature, error)
}

// A SigningKey is the key of a signing certificate.
type SigningKey struct {
	Signer
	Public gm.PublicKey
}

// NewFrame signs entries as the frame that follows prev.
func NewFrame(e gm.Engine, s Signer, origin string, dept exchange.Dept, cert gm.Digest, seq uint64, prev gm.Digest, entries [][]byte) ([]byte, error) {
	body := FrameBody{Origin: origin, Dept: dept, Cert: cert, Seq: seq, Prev: prev}
	frame, _, err := newFrame(e, s, body, entries, entryHashes(e, entries))
	return frame, err
}

// newFrame completes b for entries with these hashes and signs it. It returns the frame and its FrameHash.
func newFrame(e gm.Engine, s Signer, b FrameBody, entries [][]byte, hashes []gm.Digest) ([]byte, gm.Digest, error) {
	b.Suite, b.Root, b.Count = gm.Suite, merkle.Root(e, hashes), uint32(len(entries))
	body := canon.MustMarshal(b)
	sig, err := s.Sign(DomainFrame, body)
	if err != nil {
		return nil, gm.Digest{}, fmt.Errorf("sign frame: %w", err)
	}
	frame, err := canon.Marshal(Frame{Body: body, Sig: sig, Entries: entries})
	if err == nil && len(frame) > MaxFrame {
		err = fmt.Errorf("%w: frame of %d bytes is over the limit of %d", ErrFormat, len(frame), MaxFrame)
	}
	return frame, FrameHash(e, body, sig), err
}

func entryHashes(e gm.Engine, entries [][]byte) []gm.Digest {
	hashes := make([]gm.Digest, len(entries))
	for i, b := range entries {
		hashes[i] = merkle.LeafHash(e, b)
	}
	return hashes
}

// FrameHash identifies a frame: it covers body and signature.
func FrameHash(e gm.Engine, body []byte, sig gm.Signature) gm.Digest {
	return e.Sum(gm.Preimage(DomainFrame, body), sig[:])
}

// parsedFrame is a frame whose form, root and entries were checked. Its
// signature was not.
type parsedFrame struct {
	FrameBody
	hash    gm.Digest
	record  FrameRecord
	entries []Entry
	raw     [][]byte
}

func (f *parsedFrame) signedBy(e gm.Engine, key gm.PublicKey) bool {
	return e.Verify(key, gm.Preimage(DomainFrame, f.record.Body), f.record.Sig)
}

// parseFrame checks everything about a frame that needs no state: canonical
// bytes, limits, root, and that each entry is well formed and by the frame's
// department. What it returns refers to b, which nobody may change any more.
func parseFrame(e gm.Engine, b []byte) (*parsedFrame, error) {
	bad := func(what string) error { return fmt.Errorf("%w: frame: %s", ErrFormat, what) }
	if len(b) > MaxFrame {
		return nil, bad("over the limit")
	}
	f, ok := usualFrame(b)
	if !ok {
		f = Frame{}
		if err := canon.Unmarshal(b, &f); err != nil {
			return nil, fmt.Errorf("%w: frame: %w", ErrFormat, err)
		}
	}
	p := &parsedFrame{raw: f.Entries, record: FrameRecord{Body: f.Body, Sig: f.Sig, Leaves: entryHashes(e, f.Entries)}}
	if err := canon.Unmarshal(f.Body, &p.FrameBody); err != nil {
		return nil, fmt.Errorf("%w: frame body: %w", ErrFormat, err)
	}
	switch {
	case p.Suite != gm.Suite:
		return nil, bad("unknown suite")
	case !p.Dept.Valid() || p.Seq == 0:
		return nil, bad("no author or sequence number")
	case len(f.Entries) == 0 || len(f.Entries) > MaxFrameEntries || int(p.Count) != len(f.Entries):
		return nil, bad("wrong number of entries")
	case merkle.Root(e, p.record.Leaves) != p.Root:
		return nil, bad("the root does not cover the entries")
	}
	p.entries = make([]Entry, 0, len(f.Entries))
	for _, raw := range f.Entries {
		entry, err := DecodeEntry(raw)
		if err != nil {
			return nil, err
		}
		if entry.Author != p.Dept {
			return nil, bad("an entry is by another department")
		}
		if entry.Kind == KindClock && len(f.Entries) > 1 {
			return nil, bad("a clock entry is not alone")
		}
		p.entries = append(p.entries, entry)
	}
	p.hash = FrameHash(e, f.Body, f.Sig)
	return p, nil
}

// ErrSignature reports a frame that the key does not verify.
var ErrSignature = errors.New("the frame is not signed with this key")

// OpenFrame returns a frame's body and entries if key has signed them. It is for
// those who have no ledger yet: whether the frame is in its place, and whether the
// key was its department's then, only a ledger knows.
func OpenFrame(e gm.Engine, b []byte, key gm.PublicKey) (FrameBody, []Entry, error) {
	p, err := parseFrame(e, b)
	if err != nil {
		return FrameBody{}, nil, err
	}
	if !p.signedBy(e, key) {
		return FrameBody{}, nil, ErrSignature
	}
	return p.FrameBody, p.entries, nil
}

// Signed is one entry with what shows who wrote it, for those who have no ledger.
type Signed struct {
	Record []byte `cbor:"1,keyasint" json:"record"` // FrameRecord
	Pos    uint32 `cbor:"2,keyasint" json:"pos"`    // of the entry in its frame
	Entry  []byte `cbor:"3,keyasint" json:"entry"`
}

// Signed returns the frame's entries, each with what shows who wrote it.
func (f Frame) Signed(e gm.Engine) []Signed {
	record := canon.MustMarshal(FrameRecord{Body: f.Body, Sig: f.Sig, Leaves: entryHashes(e, f.Entries)})
	list := make([]Signed, len(f.Entries))
	for i, entry := range f.Entries {
		list[i] = Signed{Record: record, Pos: uint32(i), Entry: entry}
	}
	return list
}

// Open returns the entry if key has signed the frame that it is in. As with
// OpenFrame, whether the entry took effect and still holds only a ledger knows.
func (s Signed) Open(e gm.Engine, key gm.PublicKey) (FrameBody, Entry, error) {
	record, body, err := DecodeFrameRecord(s.Record)
	if err != nil {
		return body, Entry{}, err
	}
	switch {
	case int(s.Pos) >= len(record.Leaves) || int(body.Count) != len(record.Leaves) || merkle.Root(e, record.Leaves) != body.Root || merkle.LeafHash(e, s.Entry) != record.Leaves[s.Pos]:
		return body, Entry{}, fmt.Errorf("%w: the frame does not contain the entry", ErrFormat)
	case !e.Verify(key, gm.Preimage(DomainFrame, record.Body), record.Sig):
		return body, Entry{}, ErrSignature
	}
	entry, err := DecodeEntry(s.Entry)
	if err == nil && entry.Author != body.Dept {
		err = fmt.Errorf("%w: the entry is by another department", ErrFormat)
	}
	return body, entry, err
}
