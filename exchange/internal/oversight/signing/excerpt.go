package signing

import (
	"crypto/rand"
	"maps"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// rootDomain separates signatures of a split statement. They cover the root of a tree that has a salted leaf for the
// whole statement, and one for each holder's Excerpt.
const rootDomain = "xinqiao/statement-root/v1"

// The kinds of statement of which holders are notified.
const (
	KindBatch      = "batch"
	KindVerdict    = "verdict"
	KindSuspension = "suspension"
)

// A Split divides a statement's ledger entries among their holders.
type Split struct {
	Seed    gm.Digest `cbor:"1,keyasint"` // of the salts; no holder gets it
	Holders []Held    `cbor:"2,keyasint"`
}

// Held is one holder's entries, in ascending order.
type Held struct {
	Holder  exchange.Dept `cbor:"1,keyasint"`
	Entries []uint64      `cbor:"2,keyasint"`
}

// NewSplit returns a Split with a fresh seed, or nil if there is no holder.
func NewSplit(entries map[exchange.Dept][]uint64) *Split {
	if len(entries) == 0 {
		return nil
	}
	s := &Split{}
	rand.Read(s.Seed[:])
	for _, holder := range slices.Sorted(maps.Keys(entries)) {
		s.Holders = append(s.Holders, Held{holder, entries[holder]})
	}
	return s
}

// An Excerpt is what one holder learns of a statement. It has no texts, and no entries of other holders.
type Excerpt struct {
	Kind       string            `cbor:"1,keyasint"`
	Origin     string            `cbor:"2,keyasint"`
	Department exchange.Dept     `cbor:"3,keyasint"`
	Holder     exchange.Dept     `cbor:"4,keyasint"`
	Entries    []uint64          `cbor:"5,keyasint"`
	Review     string            `cbor:"6,keyasint,omitempty"`
	Verdict    exchange.Verdict  `cbor:"7,keyasint,omitempty"`
	Suspended  exchange.Operator `cbor:"8,keyasint,omitempty"`
}

// Excerpts derives the holders' excerpts from the fields that the signer sees, so that they cannot say anything else.
func (s Statement) Excerpts() (list []Excerpt) {
	if s.Split == nil {
		return nil
	}
	for _, held := range s.Split.Holders {
		x := Excerpt{Kind: s.Kind, Origin: s.Origin, Department: s.Department, Holder: held.Holder,
			Entries: held.Entries, Review: s.field("review"), Verdict: exchange.Verdict(s.field("verdict"))}
		if s.Kind == KindSuspension {
			x.Suspended = exchange.Operator(s.field("operator"))
		}
		list = append(list, x)
	}
	return list
}

func (s Statement) field(name string) string {
	for _, f := range s.Fields {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// Payload returns what is signed for the statement.
func (s Statement) Payload(e gm.Engine) Payload {
	if s.Split == nil {
		return Payload{Domain: Domain, Body: s.Encode()}
	}
	root := merkle.Root(e, s.leaves(e))
	return Payload{Domain: rootDomain, Body: root[:], Attachment: s.Encode()}
}

func (s Statement) leaves(e gm.Engine) []gm.Digest {
	leaves := []gm.Digest{saltedLeaf(e, s.Split.salt(e, ""), s)}
	for _, x := range s.Excerpts() {
		leaves = append(leaves, saltedLeaf(e, s.Split.salt(e, x.Holder), x))
	}
	return leaves
}

func (s *Split) salt(e gm.Engine, holder exchange.Dept) gm.Digest {
	return gm.HMAC(e, s.Seed[:], []byte(holder))
}

func saltedLeaf(e gm.Engine, salt gm.Digest, content any) gm.Digest {
	return merkle.LeafHash(e, append(salt[:], canon.MustMarshal(content)...))
}

// A Proof shows a holder that its excerpt was signed.
type Proof struct {
	Salt       gm.Digest      `cbor:"1,keyasint"`
	Leaves     []gm.Digest    `cbor:"2,keyasint"`
	Signatures []KeySignature `cbor:"3,keyasint"`
}

// A KeySignature is a signature with its public key.
type KeySignature struct {
	Key       string `cbor:"1,keyasint"` // as in exchange.Administrator
	Signature []byte `cbor:"2,keyasint"`
}

// Prove returns a holder's entries in a statement, and the proof of its signatures. The proof is nil if the statement
// has no excerpt for the holder.
func Prove(e gm.Engine, holder exchange.Dept, signed ...*Signed) ([]uint64, *Proof) {
	if slices.Contains(signed, nil) {
		return nil, nil
	}
	statement := signed[0].Decoded()
	for _, x := range statement.Excerpts() {
		if x.Holder != holder {
			continue
		}
		p := &Proof{Salt: statement.Split.salt(e, holder), Leaves: statement.leaves(e)}
		for _, s := range signed {
			p.Signatures = append(p.Signatures, KeySignature{s.Key, s.Signature})
		}
		return x.Entries, p
	}
	return nil, nil
}

// Verify checks that so many different keys have signed an excerpt, and returns them in the order of signing. The
// caller checks on the ledger whose keys they are.
func (p *Proof) Verify(e gm.Engine, x Excerpt, signers int) (keys []string, err error) {
	forged := &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: "verify a " + x.Kind,
		Msg: "the notice lacks a signature, or differs from what was signed"}
	if len(p.Signatures) != signers || !slices.Contains(p.Leaves, saltedLeaf(e, p.Salt, x)) {
		return nil, forged
	}
	root := merkle.Root(e, p.Leaves)
	payload := Payload{Domain: rootDomain, Body: root[:]}
	for _, s := range p.Signatures {
		if slices.Contains(keys, s.Key) || payload.verify(e, s.Key, s.Signature) != nil {
			return nil, forged
		}
		keys = append(keys, s.Key)
	}
	return keys, nil
}
