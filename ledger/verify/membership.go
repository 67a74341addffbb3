package verify

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// fileMembership holds the membership history: see FORMAT.md, section 8.5.
const fileMembership = "membership.bin"

// historyPart is a leaf or a checkpoint of a membership history.
type historyPart struct {
	Index uint64      `cbor:"1,keyasint,omitempty"`
	Leaf  []byte      `cbor:"2,keyasint,omitempty"`
	Frame []byte      `cbor:"3,keyasint,omitempty"` // unless the leaf before it came in the same frame
	Path  []gm.Digest `cbor:"4,keyasint,omitempty"` // to the head: inclusion of a leaf, consistency of a checkpoint
	Note  []byte      `cbor:"5,keyasint,omitempty"`
}

// history reads and checks a membership history against a head that is not trusted yet.
type history struct {
	v       *verifier
	head    checkpoint.Note
	pool    certPool
	keys    keys
	listed  map[CertificateFile]bool // by the changes read so far
	changes []change
	notes   []checkpoint.Note

	nextIndex uint64
	frame     frame   // of the last leaf
	authority chained // the authority's last frame
	missing   uint32  // entries of that frame that have not come yet
	versions  map[ledger.Named]uint64
	members   map[exchange.Dept]bool // at the head, once it is approved
}

func badHistory(format string, args ...any) error {
	return fail(ReasonMembership, fileMembership, format, args...)
}

// checkMembership follows the evidence file's membership history.
func (v *verifier) checkMembership() error {
	if err := v.parseRoot(); err != nil {
		return err
	}
	note, err := v.file(fileCheckpoint)
	if err != nil {
		return err
	}
	v.used[fileMembership] = true
	return v.followMembership(note, v.files[fileMembership])
}

// followMembership leads from the trust file to the cosigners of a head. If it succeeds, the head has a quorum, and
// the certificates that the history lists are trusted.
func (v *verifier) followMembership(note, file []byte) error {
	if err := v.parseHead(note); err != nil {
		return err
	}
	h := history{v: v, head: v.head, pool: certPool{}, listed: map[CertificateFile]bool{},
		versions: map[ledger.Named]uint64{}, keys: keys{known: map[string]known{}}}
	if err := h.read(file); err != nil {
		return err
	}
	reached, err := h.approve()
	if err != nil {
		return err
	}
	if v.approved = true; reached {
		v.learned, v.members = h.listed, h.members
		v.changes = h.changes
	}
	return nil
}

func (h *history) read(file []byte) error {
	for in := newPartsIn(bytes.NewReader(file)); ; {
		var p historyPart
		err := in.next(&p)
		switch {
		case err == io.EOF && (h.missing > 0 || h.authority.seq == 0):
			return badHistory("the authority's frame %d is incomplete", max(h.authority.seq, 1))
		case err == io.EOF:
			return nil
		case err != nil:
			return badHistory("%w", err)
		case len(p.Note) == 0 && len(h.notes) == 0:
			err = h.addLeaf(p)
		case len(p.Note) > 0 && p.Index == 0 && len(p.Leaf) == 0 && len(p.Frame) == 0:
			err = h.addNote(p)
		default:
			err = badHistory("a record is misplaced, or is neither a leaf nor a checkpoint")
		}
		if err != nil {
			return err
		}
	}
}

// addLeaf takes the next leaf. Each of the authority's frames must be there whole and in order, because only their
// chain shows that no change was left out.
func (h *history) addLeaf(p historyPart) error {
	leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
	if err != nil || p.Index < h.nextIndex {
		return badHistory("entry %d is malformed or out of order", p.Index)
	}
	h.nextIndex = p.Index + 1
	for _, e := range h.v.engines {
		err := merkle.VerifyInclusion(e, merkle.LeafHash(e, p.Leaf), p.Index, h.head.Size, p.Path, h.head.Root)
		if err != nil {
			return badHistory("entry %d: %w", p.Index, err)
		}
	}
	begins := leaf.Frame != h.frame.hash
	if begins != (len(p.Frame) > 0) || h.frame.v == nil && !begins {
		return badHistory("the frame of entry %d is missing or duplicated", p.Index)
	}
	if begins {
		if h.frame, err = h.v.openFrame(fileMembership, p.Frame); err != nil {
			return badHistory("entry %d: %v", p.Index, err)
		}
	}
	c, isChange := h.pool.changeOf(h.v.engines[0], ledger.Recorded{Index: p.Index, Leaf: leaf, Entry: entry})
	if err := h.frame.holds(leaf, entry, h.signerKey); err != nil {
		return badHistory("entry %d: %v", p.Index, err)
	}
	if entry.Author == exchange.Authority {
		err = h.followAuthority(leaf, begins)
	} else if !isChange || c.fact.Type != ledger.FactCert || c.dept() != entry.Author {
		err = badHistory("entry %d is neither signed by the sharing authority nor a certificate renewal", p.Index)
	}
	if err != nil || !isChange {
		return err
	}
	return h.addChange(c)
}

func (h *history) followAuthority(leaf ledger.Leaf, begins bool) error {
	body := h.frame.body
	if begins {
		if h.missing > 0 || body.Seq != h.authority.seq+1 || body.Prev != h.authority.hash {
			return badHistory("entries of the authority are missing before its frame %d", body.Seq)
		}
		h.authority, h.missing = chained{body.Seq, h.frame.hash}, body.Count
	}
	if leaf.Pos != body.Count-h.missing {
		return badHistory("the authority's frame %d is incomplete", body.Seq)
	}
	h.missing--
	return nil
}

func (h *history) addChange(c change) error {
	name := ledger.Named{Type: c.fact.Type, Key: c.fact.Key}
	if c.fact.Action == ledger.Set && c.fact.Replaces != h.versions[name] {
		return badHistory("the change that entry %d replaces is missing", c.index)
	}
	h.versions[name] = c.index + 1
	c.signer = hex.EncodeToString(h.frame.body.Cert[:])
	for _, fingerprint := range c.certs {
		h.listed[CertificateFile{c.dept(), fingerprint}] = true
	}
	h.changes = append(h.changes, c)
	return nil
}

// signerKey returns the key of a frame's signer: the pinned authority, or a certificate that an earlier change lists.
func (h *history) signerKey(dept exchange.Dept, fingerprint string, at time.Time) (gm.PublicKey, error) {
	pinned := dept == exchange.Authority && fingerprint == h.v.trust.Authority
	if !pinned && !h.listed[CertificateFile{dept, fingerprint}] {
		return gm.PublicKey{}, fmt.Errorf("%s signed with an unknown certificate", dept)
	}
	return h.keys.find(dept, fingerprint, at, func(at time.Time) (gm.PublicKey, error) {
		return h.v.certified(fileMembership, dept, h.pool[fingerprint].DER, at)
	})
}

func (h *history) addNote(p historyPart) error {
	n, err := checkpoint.Parse(p.Note)
	if err != nil || n.Origin != h.head.Origin || n.Size == 0 ||
		len(h.notes) > 0 && n.Size < h.notes[len(h.notes)-1].Size {
		return badHistory("checkpoint %d is malformed or out of order", len(h.notes)+1)
	}
	for _, e := range h.v.engines {
		if err := merkle.VerifyConsistency(e, n.Size, h.head.Size, p.Path, n.Root, h.head.Root); err != nil {
			return badHistory("the checkpoint of size %d: %w", n.Size, err)
		}
	}
	h.notes = append(h.notes, n)
	return nil
}

// approve goes through the checkpoints and the head. Each one that the cosigners known so far approve puts the changes
// that it covers into effect. reached reports whether those include a pinned certificate of every member in the trust
// file. Until then the history counts for nothing: a newer trust file must not be led back to keys that it omits.
func (h *history) approve() (reached bool, err error) {
	pinned, current := h.v.trust.cosigners(), newCosignerSet()
	unseen := h.v.trust.cosigners().members
	applied, approved := 0, false
	for _, n := range append(h.notes, h.head) {
		valid := func(c checkpoint.Cosignature, fingerprint string) bool { return h.cosigned(n, c, fingerprint) }
		approved = len(unseen) == 0 && current.approves(n, h.changes[applied:], valid) ||
			pinned.approves(n, h.changes, valid)
		for ; approved && applied < len(h.changes) && h.changes[applied].index < n.Size; applied++ {
			c := h.changes[applied]
			current.apply(c)
			if slices.ContainsFunc(c.certs, func(f string) bool { return slices.Contains(pinned.certs[c.dept()], f) }) {
				delete(unseen, c.dept())
			}
		}
	}
	if approved {
		h.members = current.members
		return len(unseen) == 0, nil
	}
	if applied < len(h.changes) {
		c := h.changes[applied]
		return false, badHistory(
			"entry %d (%s %s %s) was not cosigned by a quorum of the earlier members",
			c.index, c.fact.Action, c.fact.Type, c.dept())
	}
	return false, badHistory("the checkpoint was not cosigned by a quorum of the resulting members")
}

// cosigned reports whether c is a valid cosignature of n under the certificate with this fingerprint.
func (h *history) cosigned(n checkpoint.Note, c checkpoint.Cosignature, fingerprint string) bool {
	listed, ok := h.pool[fingerprint]
	if !ok || checkpoint.KeyHash(h.v.engines[0], c.Name, listed.Key) != c.KeyHash {
		return false
	}
	key, err := h.v.certified(fileMembership, exchange.Dept(c.Name), listed.DER, c.Time)
	statement := checkpoint.Statement(c.Name, c.Time, n.Checkpoint)
	return cmp.Or(err, h.v.signed(ReasonMembership, fileMembership, key, checkpoint.Domain, statement, c.Sig)) == nil
}
