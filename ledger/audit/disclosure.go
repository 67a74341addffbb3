package audit

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Format is the first line of a disclosure.
const Format = "xinqiao-disclosure/1\n"

// ErrFormat reports a file that is no disclosure, or only the beginning of one.
var ErrFormat = errors.New("not a whole disclosure")

// Head is what a disclosure begins with.
type Head struct {
	Suite string        `cbor:"1,keyasint"`
	Dept  exchange.Dept `cbor:"2,keyasint"` // whose details follow
	First uint64        `cbor:"3,keyasint"` // ledger index of the first leaf that follows
	Edge  []gm.Digest   `cbor:"4,keyasint"` // of the tree before it (merkle.Edge)
	Note  []byte        `cbor:"5,keyasint"` // the signed tree head whose last leaf is the last that follows
	// Certificates are the signing certificates of those who cosigned it and of the
	// department, DER.
	Certificates [][]byte  `cbor:"6,keyasint"`
	Signer       gm.Digest `cbor:"7,keyasint"` // fingerprint of the one behind the signature at the end
	Created      int64     `cbor:"8,keyasint"` // by the department's clock, Unix seconds
	// Membership is the history for Note (verify.Membership), if there is one.
	Membership []byte `cbor:"9,keyasint,omitempty"`
}

// Disclosed is one leaf, with the detail of its entry if the department has it, sealed to the
// authority.
type Disclosed struct {
	Leaf   []byte `cbor:"1,keyasint"`
	Detail []byte `cbor:"2,keyasint,omitempty"`
	// Erased is the index of an entry after the last that follows, by which the detail was
	// erased. Whoever has a file up to there sees whether that is so.
	Erased uint64 `cbor:"3,keyasint,omitempty"`
	// TableParts is the number of sealed TableParts that follow, if the access has delivered a table.
	TableParts uint32 `cbor:"4,keyasint,omitempty"`
}

// domain separates the department's signature, over the SM3 hash of all before it.
const domain = "xinqiao/disclosure/v1"

// A Writer writes a disclosure: its head, then every leaf in order, then the signature.
type Writer struct {
	to  *bufio.Writer
	sum hash.Hash
}

// NewWriter begins a disclosure.
func NewWriter(e gm.Engine, w io.Writer, h Head) (*Writer, error) {
	h.Suite = gm.Suite
	sum := e.NewHash()
	d := &Writer{bufio.NewWriter(io.MultiWriter(w, sum)), sum}
	if _, err := d.to.WriteString(Format); err != nil {
		return nil, err
	}
	return d, d.put(h)
}

// Put adds the next leaf.
func (w *Writer) Put(d Disclosed) error { return w.put(d) }

// PutTablePart adds one of the parts that the last leaf has announced, sealed like its detail.
func (w *Writer) PutTablePart(sealed []byte) error { return w.put(sealed) }

func (w *Writer) put(v any) error {
	b, err := canon.Marshal(v)
	if err != nil {
		return err
	}
	if err := binary.Write(w.to, binary.BigEndian, uint32(len(b))); err != nil {
		return err
	}
	_, err = w.to.Write(b)
	return err
}

// Sign ends the disclosure with the signature of the department; key is the one of
// Head.Signer.
func (w *Writer) Sign(key ledger.Signer) error {
	if err := w.to.Flush(); err != nil {
		return err
	}
	sig, err := key.Sign(domain, w.sum.Sum(nil))
	if err != nil {
		return fmt.Errorf("sign the disclosure: %w", err)
	}
	if err := w.put(sig); err != nil {
		return err
	}
	return w.to.Flush()
}

// reader takes a disclosure apart and hashes what it reads.
type reader struct {
	from *bufio.Reader
	sum  hash.Hash
}

func newReader(e gm.Engine, r io.Reader) (reader, Head, error) {
	d, first, h := reader{bufio.NewReader(r), e.NewHash()}, make([]byte, len(Format)), Head{}
	if err := d.read(first); err != nil || string(first) != Format {
		return d, h, fmt.Errorf("%w: it begins otherwise", ErrFormat)
	}
	err := d.next(&h)
	if err == nil && (h.Suite != gm.Suite || !h.Dept.Valid()) {
		err = fmt.Errorf("%w: unknown suite, or nobody's", ErrFormat)
	}
	return d, h, err
}

func (d reader) read(b []byte) error {
	_, err := io.ReadFull(d.from, b)
	d.sum.Write(b)
	return err
}

// next reads one part into v. A file that has ended is cut short: who reads knows how much
// there has to be.
func (d reader) next(v any) error {
	var length [4]byte
	if err := d.read(length[:]); err != nil {
		return fmt.Errorf("%w: it is cut short: %w", ErrFormat, err)
	}
	n := binary.BigEndian.Uint32(length[:])
	if n > canon.MaxSize {
		return fmt.Errorf("%w: oversized section of %d bytes", ErrFormat, n)
	}
	b := make([]byte, n)
	if err := d.read(b); err != nil {
		return fmt.Errorf("%w: it is cut short: %w", ErrFormat, err)
	}
	if err := canon.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrFormat, err)
	}
	return nil
}

// signature returns the hash of what was read and the signature over it, with which the
// file ends.
func (d reader) signature() (sum []byte, sig gm.Signature, err error) {
	sum = d.sum.Sum(nil)
	if err := d.next(&sig); err != nil {
		return nil, sig, err
	}
	if _, err := d.from.ReadByte(); err != io.EOF {
		return nil, sig, fmt.Errorf("%w: something follows its signature", ErrFormat)
	}
	return sum, sig, nil
}
