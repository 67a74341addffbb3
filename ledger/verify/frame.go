package verify

import (
	"encoding/hex"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

// checkFrame holds the entry to its author's signature: the signature is over
// the frame's root, the root over the entry.
func (v *verifier) checkFrame(leaf ledger.Leaf, entry ledger.Entry) error {
	name := frameFile(leaf.Frame)
	raw, err := v.file(name)
	if err != nil {
		return err
	}
	f, known := v.frames[name]
	if !known {
		if f, err = v.openFrame(name, raw); err != nil {
			return err
		}
	}
	if err := f.holds(leaf, entry, v.key); err != nil {
		return err
	}
	if v.frames == nil {
		v.frames = map[string]frame{}
	}
	v.frames[name] = f
	return nil
}

// frame is a frame record that somebody may have signed.
type frame struct {
	v *verifier
	ledger.FrameRecord
	body    ledger.FrameBody
	name    string // of its file
	hash    gm.Digest
	covered bool // its hashes lead to the signed root
	signed  bool // that was checked
}

func (v *verifier) openFrame(name string, raw []byte) (f frame, err error) {
	f = frame{v: v, name: name, covered: true}
	if f.FrameRecord, f.body, err = ledger.DecodeFrameRecord(raw); err != nil {
		return f, fail(ReasonFrame, name, "%w", err)
	}
	if n := len(f.Leaves); n < 1 || n > ledger.MaxFrameEntries {
		return f, fail(ReasonFrame, name, "invalid number of entries in the frame: %d", n)
	}
	for _, e := range v.engines {
		f.covered = f.covered && merkle.Root(e, f.Leaves) == f.body.Root
	}
	f.hash, err = v.sum(gm.Preimage(ledger.DomainFrame, f.Body), f.Sig[:])
	return f, err
}

// keyOf is verifier.key, or one that remembers.
type keyOf func(dept exchange.Dept, fingerprint string, at time.Time) (gm.PublicKey, error)

// holds reports whether the frame is that of a leaf, and its author's.
func (f *frame) holds(leaf ledger.Leaf, entry ledger.Entry, key keyOf) error {
	switch {
	case f.hash != leaf.Frame:
		return fail(ReasonFrame, f.name, "the frame's hash does not match the leaf")
	case f.body.Suite != gm.Suite || f.body.Origin != f.v.trust.Origin:
		return fail(ReasonFrame, f.name, "the frame belongs to a different cipher suite or ledger")
	case f.body.Dept != entry.Author:
		return fail(ReasonFrame, f.name, "the frame's author is %s, but the entry's is %s", f.body.Dept, entry.Author)
	case int(f.body.Count) != len(f.Leaves) || int64(leaf.Pos) >= int64(len(f.Leaves)):
		return fail(ReasonFrameRoot, f.name, "the frame's entry count or the entry's position is invalid")
	}
	for _, e := range f.v.engines {
		if !f.covered || merkle.LeafHash(e, leaf.Entry) != f.Leaves[leaf.Pos] {
			return fail(ReasonFrameRoot, f.name, "the entry's hash does not match the frame's signed root")
		}
	}
	signer, err := key(f.body.Dept, hex.EncodeToString(f.body.Cert[:]), leaf.At())
	if end, expired := ledger.LastValid(err); expired && entry.IsRenewal() {
		signer, err = key(f.body.Dept, hex.EncodeToString(f.body.Cert[:]), end)
	}
	if err != nil || f.signed {
		return err
	}
	f.signed = true
	return f.v.signed(ReasonFrameSignature, f.name, signer, ledger.DomainFrame, f.Body, f.Sig)
}
