package verify

import (
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// RangeSelection is a stretch of the ledger that goes into an evidence file.
type RangeSelection struct {
	Range
	Exporter exchange.Dept
	Created  time.Time
	Note     []byte      // the cosigned tree head
	Edge     []gm.Digest // of the tree in front of the first leaf (merkle.Edge)
	Path     []gm.Digest // consistency proof from the tree that ends with the last leaf to that of the head
	// Certificates of everyone who may have signed, as in Selection.
	Certificates []Certificate
	// Membership is the history for the tree head, as in Selection.
	Membership []byte
	// Partial is what the exporter knows that it lacks.
	Partial Partial
	// Parts gives every leaf, in order. It is called twice, and has to give the same.
	Parts func(put func(Part) error) error
	// Rests lists the leaves that show what a disclosed access rested on, and Fact proves one
	// to the tree head. They may be nil: then those in front of the range are left out.
	Rests func(a *ledger.Access, b ledger.Body) ([]uint64, error)
	Fact  func(index uint64) (exchange.LedgerProof, error)
}

// errChanged reports a range that was another when it was read again: a detail was erased, say.
var errChanged = errors.New("the data changed during the export: try again")

// ExportRange writes an evidence file of a range, signed with the exporter's key behind s, and
// returns how many details are in it. It holds one frame's leaves at a time.
func ExportRange(to io.Writer, e gm.Engine, s ledger.Signer, sel RangeSelection) (details uint64, err error) {
	x := &export{engine: e, signers: map[gm.Digest]bool{}, files: map[string][]byte{}, certs: map[string]CertificateFile{},
		sel: Selection{Exporter: sel.Exporter, Created: sel.Created, Certificates: sel.Certificates,
			Membership: sel.Membership, Partial: sel.Partial}}
	leaves := member{name: fileRange}
	m := Manifest{Entries: []uint64{}, Range: &sel.Range, Files: map[string]string{}}
	var stretch *Stretch
	var facts []uint64
	if err := x.measure(&leaves, m, func(w io.Writer) (err error) { stretch, facts, err = x.read(sel, w); return err }); err != nil {
		return 0, err
	}
	if err := x.addHead(sel.Note, stretch.To); err != nil {
		return 0, fmt.Errorf("%w: checkpoint: %w", errSelection, err)
	}
	proof := rangeProof{First: sel.First, Next: sel.Next, Size: x.head.Size, Edge: hexadecimal(sel.Edge), Path: hexadecimal(sel.Path)}
	if x.files[fileRangeProof], err = indentJSON(proof); err != nil {
		return 0, err
	}
	leaves.write = func(w io.Writer) error { return sel.Parts(func(p Part) error { return writePart(w, p) }) }
	members := []member{leaves}
	if len(facts) > 0 {
		before := member{name: fileRangeFacts, write: func(w io.Writer) error { return x.writeFacts(sel, facts, w) }}
		if err := x.measure(&before, m, before.write); err != nil {
			return 0, err
		}
		members = append(members, before)
	}
	if err := x.sign(s, m, stretch); err != nil {
		return 0, err
	}
	for i := range members {
		members[i].write = same(e, m.Files[members[i].name], members[i].write)
	}
	for name, b := range x.files {
		members = append(members, inMemory(name, b))
	}
	return stretch.Details, writeZip(to, members)
}

// measure writes a file to nowhere, to know its size, checksum and digest.
func (x *export) measure(f *member, m Manifest, write func(io.Writer) error) error {
	counted := measured{crc: crc32.NewIEEE(), sum: x.engine.NewHash()}
	if err := write(&counted); err != nil {
		return err
	}
	if counted.size > math.MaxUint32 {
		return errTooLarge
	}
	f.size, f.crc, m.Files[f.name] = uint32(counted.size), counted.crc.Sum32(), hex.EncodeToString(counted.sum.Sum(nil))
	return nil
}

// same holds what is written to have the digest that the manifest says.
func same(e gm.Engine, digest string, write func(io.Writer) error) func(io.Writer) error {
	return func(w io.Writer) error {
		again := measured{to: w, crc: crc32.NewIEEE(), sum: e.NewHash()}
		err := write(&again)
		if err == nil && hex.EncodeToString(again.sum.Sum(nil)) != digest {
			err = errChanged
		}
		return err
	}
}

// writeFacts writes the facts in front of a range.
func (x *export) writeFacts(sel RangeSelection, facts []uint64, w io.Writer) error {
	for _, index := range facts {
		p, err := sel.Fact(index)
		if errors.Is(err, ledger.ErrArchived) {
			continue
		}
		if err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		if leaf, entry, err := ledger.DecodeLeaf(p.Leaf); err != nil || entry.Fact == nil || leaf.Result != ledger.Committed {
			continue // a denial names what it likes
		}
		f := factPart{Index: index, Leaf: p.Leaf, Frame: p.Frame, Path: []gm.Digest{}}
		for _, h := range p.Path {
			f.Path = append(f.Path, gm.Digest(h))
		}
		if err := x.takeSigner(p.Frame); err != nil {
			return fmt.Errorf("%w: entry %d: %w", errSelection, index, err)
		}
		if err := writePart(w, f); err != nil {
			return err
		}
	}
	return nil
}

// takeSigner takes the certificate under which a frame was signed.
func (x *export) takeSigner(frame []byte) error {
	_, body, err := ledger.DecodeFrameRecord(frame)
	if err != nil || x.signers[body.Cert] {
		return err
	}
	by, err := x.signer(frame)
	if err == nil {
		x.take(by)
		x.signers[body.Cert] = true
	}
	return err
}

// read goes through a range to know what it says, who signed it, and on which facts in front of it
// its disclosed decisions rested.
func (x *export) read(sel RangeSelection, w io.Writer) (*Stretch, []uint64, error) {
	var t tally
	authors, facts := map[exchange.Dept]uint64{}, map[uint64]bool{}
	at := sel.First
	err := sel.Parts(func(p Part) error {
		leaf, entry, err := ledger.DecodeLeaf(p.Leaf)
		if err == nil && len(p.Frame) > 0 {
			err = x.takeSigner(p.Frame)
		}
		if err == nil && len(p.Body) > 0 && entry.Access != nil && leaf.Result == ledger.Committed && sel.Rests != nil {
			err = addDependencies(sel, entry.Access, p.Body, facts)
		}
		if err != nil {
			return fmt.Errorf("%w: entry %d: %w", errSelection, at, err)
		}
		t.add(at, leaf, entry, len(p.Body) > 0)
		authors[entry.Author]++
		at++
		return writePart(w, p)
	})
	if err == nil && (at != sel.Next || at == sel.First) {
		err = fmt.Errorf("%w: got entries %d to %d, want up to %d", errSelection, sel.First, at, sel.Next)
	}
	return t.stretch(sel.Range, authors), slices.Sorted(maps.Keys(facts)), err
}

// addDependencies adds the facts in front of the range on which a decision rested.
func addDependencies(sel RangeSelection, a *ledger.Access, raw []byte, facts map[uint64]bool) error {
	body, _, err := ledger.DecodeBody(gm.Emmansun(), raw)
	if err != nil {
		return err
	}
	list, err := sel.Rests(a, body)
	if errors.Is(err, ledger.ErrFormat) {
		return nil // a denial names what it likes; it cannot be made again
	}
	for _, index := range list {
		if index < sel.First {
			facts[index] = true
		}
	}
	return err
}

func hexadecimal(hashes []gm.Digest) []string {
	list := make([]string, len(hashes))
	for i, h := range hashes {
		list[i] = hex.EncodeToString(h[:])
	}
	return list
}

// measured knows size, checksum and hash of what is written to it.
type measured struct {
	to   io.Writer // nil keeps nothing
	size uint64
	crc  interface {
		io.Writer
		Sum32() uint32
	}
	sum interface {
		io.Writer
		Sum([]byte) []byte
	}
}

func (m *measured) Write(b []byte) (int, error) {
	m.size += uint64(len(b))
	_, _ = m.crc.Write(b) // neither can fail
	_, _ = m.sum.Write(b)
	if m.to == nil {
		return len(b), nil
	}
	return m.to.Write(b)
}

// PartsOf reads a range for a RangeSelection. body returns the detail of an access that is to be
// disclosed, or nil.
func PartsOf(from ledger.Leaves, r Range, body func(ledger.Entry) ([]byte, error)) func(func(Part) error) error {
	return func(put func(Part) error) error {
		return ledger.EachFrame(from, r.First, r.Next, func(c ledger.Carried) error {
			for i, b := range c.Leaves {
				p := Part{Leaf: b}
				if i == 0 {
					p.Frame = c.Record
				}
				if body != nil {
					_, e, err := ledger.DecodeLeaf(b)
					if err != nil {
						return err
					}
					if e.Access != nil {
						if p.Body, err = body(e); err != nil {
							return err
						}
					}
				}
				if err := put(p); err != nil {
					return err
				}
			}
			return nil
		})
	}
}
