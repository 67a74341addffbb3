package authority

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// A consent sheet is a list of salted blocks of text under one Merkle root. A person signs it once. Each record that
// results holds only the sheet's header and its own lines, so a holder learns nothing about the other holders.

// SheetTemplate is the notice template of a record that comes from a sheet. The notice's hash is the sheet's root.
const SheetTemplate = "sheet"

// maxBlocks bounds the blocks of a sheet.
const maxBlocks = 256

const (
	domainTerms  = "xinqiao/sheet-terms/v1"
	domainChoice = "xinqiao/sheet-choice/v1"
)

// Terms is what a ticked line permits. Times are Unix seconds.
type Terms struct {
	Subject   exchange.Subject                  `cbor:"1,keyasint"`
	Provider  exchange.Dept                     `cbor:"2,keyasint"`
	Grantee   exchange.Dept                     `cbor:"3,keyasint"`
	Matter    exchange.Matter                   `cbor:"4,keyasint"`
	Case      exchange.Case                     `cbor:"5,keyasint"`
	Purposes  []exchange.Purpose                `cbor:"6,keyasint"`
	Views     []exchange.ItemView               `cbor:"7,keyasint,omitempty"`
	Params    map[exchange.Item]exchange.Params `cbor:"8,keyasint,omitempty"`
	NotBefore int64                             `cbor:"9,keyasint"`
	NotAfter  int64                             `cbor:"10,keyasint"`
	MaxReads  uint32                            `cbor:"11,keyasint"`
	// Sensitive marks the separate consent to sensitive fields (PIPL Art. 29). It counts only beside the main line.
	Sensitive bool `cbor:"12,keyasint,omitempty"`
}

// A Block is one paragraph of a sheet.
type Block struct {
	Salt  gm.Digest `cbor:"1,keyasint"`
	Text  string    `cbor:"2,keyasint"`           // as displayed
	Terms *Terms    `cbor:"3,keyasint,omitempty"` // of a line that opens a record
}

// TermsHash returns the hash of the block's terms, or zeros if it has none.
func (b Block) TermsHash(e gm.Engine) gm.Digest {
	if b.Terms == nil {
		return gm.Digest{}
	}
	return gm.Commit(e, domainTerms, b.Salt[:], canon.MustMarshal(b.Terms))
}

func (b Block) leaf(e gm.Engine) gm.Digest {
	terms := b.TermsHash(e)
	return merkle.LeafHash(e, slices.Concat(b.Salt[:], terms[:], []byte(b.Text)))
}

// Choice returns the token that stands for a ticked or an empty box in a digital signature. Without the block's salt,
// the two look alike.
func (b Block) Choice(e gm.Engine, agreed bool) gm.Digest {
	if agreed {
		return gm.Commit(e, domainChoice, b.Salt[:], []byte("agree"))
	}
	return gm.Commit(e, domainChoice, b.Salt[:], []byte("decline"))
}

// Nonce returns the nonce of the record that a line opens, if the sheet is signed digitally.
func (b Block) Nonce(e gm.Engine) [16]byte {
	d := gm.Commit(e, domainChoice, b.Salt[:], []byte("nonce"))
	return [16]byte(d[:16])
}

// SheetRoot returns the root that is printed on the sheet.
func SheetRoot(e gm.Engine, blocks []Block) gm.Digest {
	leaves := make([]gm.Digest, len(blocks))
	for i, b := range blocks {
		leaves[i] = b.leaf(e)
	}
	return merkle.Root(e, leaves)
}

// An Excerpt is the part of a sheet that one record rests on.
type Excerpt struct {
	Size   uint64   `cbor:"1,keyasint"` // blocks in the sheet
	Blocks []Proven `cbor:"2,keyasint"` // the header, the main line and, if it was ticked, the sensitive line
	// Choices has one token for each line of the sheet, if it was signed digitally.
	Choices []gm.Digest `cbor:"3,keyasint,omitempty"`
}

// Proven is a block with its inclusion proof.
type Proven struct {
	Block Block       `cbor:"1,keyasint"`
	Index uint64      `cbor:"2,keyasint"`
	Path  []gm.Digest `cbor:"3,keyasint"`
}

// NewExcerpt returns the header of a sheet and the lines at the given indexes.
func NewExcerpt(e gm.Engine, blocks []Block, lines ...int) (Excerpt, error) {
	tree := merkle.New(e)
	for _, b := range blocks {
		tree.Append(b.leaf(e))
	}
	x := Excerpt{Size: tree.Size()}
	for _, i := range append([]int{0}, lines...) {
		path, err := tree.Inclusion(uint64(i), x.Size)
		if err != nil {
			return x, err
		}
		x.Blocks = append(x.Blocks, Proven{Block: blocks[i], Index: uint64(i), Path: path})
	}
	return x, nil
}

// Covered returns everything that the excerpt's lines permit. The excerpt must be well formed.
func (x Excerpt) Covered() exchange.Covered {
	t := x.Blocks[1].Block.Terms
	c := exchange.Covered{Provider: t.Provider, Subject: t.Subject, Matter: t.Matter, Case: t.Case,
		Purposes: t.Purposes, Params: map[exchange.Item]exchange.Params{}, NotAfter: time.Unix(t.NotAfter, 0),
		MaxReads: t.MaxReads}
	for _, line := range x.Blocks[1:] {
		c.Views = append(c.Views, line.Block.Terms.Views...)
	}
	for _, v := range c.Views {
		if params, ok := t.Params[v.Item]; ok {
			c.Params[v.Item] = params
		}
	}
	if len(c.Params) == 0 {
		c.Params = nil
	}
	return c
}

// Check reports why the excerpt is not a main line, with or without its sensitive line, of the sheet with this root.
func (x Excerpt) Check(e gm.Engine, root string) error {
	bad := func(what string) error { return fmt.Errorf("%w: consent sheet: %s", ErrRecord, what) }
	want, err := digests([]string{root})
	if err != nil || len(x.Blocks) < 2 || len(x.Blocks) > 3 || x.Size > maxBlocks || x.Blocks[0].Index != 0 {
		return bad("want a root, the header and one or two lines")
	}
	for _, p := range x.Blocks {
		if merkle.VerifyInclusion(e, p.Block.leaf(e), p.Index, x.Size, p.Path, want[0]) != nil {
			return bad("a block is not part of the sheet that was signed")
		}
	}
	main := x.Blocks[1].Block.Terms
	if main == nil || main.Sensitive {
		return bad("the main line is missing")
	}
	if len(x.Blocks) == 3 {
		second := x.Blocks[2].Block.Terms
		if second == nil || !second.Sensitive {
			return bad("the second line is not about sensitive fields")
		}
		same := *second
		same.Views, same.Sensitive = main.Views, false
		if !bytes.Equal(canon.MustMarshal(same), canon.MustMarshal(main)) {
			return bad("the two lines belong to different consents")
		}
	}
	return nil
}

// CheckSheet reports why a record that comes from a sheet permits more than its lines do. Other records pass.
func (r Record) CheckSheet(e gm.Engine) error {
	if r.Sheet == nil {
		return nil
	}
	if err := r.Sheet.Check(e, r.Notice.Hash); err != nil {
		return err
	}
	t, c := r.Sheet.Blocks[1].Block.Terms, r.Sheet.Covered()
	signed := r
	signed.Subject, signed.Provider, signed.Grantee, signed.Matter = t.Subject, t.Provider, t.Grantee, t.Matter
	signed.Case, signed.Purposes, signed.Views = t.Case, t.Purposes, c.Views
	signed.NotBefore, signed.NotAfter, signed.Use.MaxReads, signed.Use.Fetch = t.NotBefore, t.NotAfter, t.MaxReads,
		"once"
	for _, v := range r.Views {
		if !reflect.DeepEqual(r.Params[v.Item], t.Params[v.Item]) {
			return fmt.Errorf("%w: the parameters of %s are not those on the sheet", ErrWider, v.Item)
		}
	}
	return r.within(&signed)
}

// statement returns what a subject signs digitally, or nil unless it shows that they ticked the excerpt's lines and
// the nonce is the main line's. The nonce fixes the record's id, so that one line is registered only once.
func (x Excerpt) statement(e gm.Engine, ledger, root string, nonce [16]byte) []byte {
	if len(x.Blocks) < 2 || x.Blocks[1].Block.Nonce(e) != nonce {
		return nil
	}
	for _, line := range x.Blocks[1:] {
		if !slices.Contains(x.Choices, line.Block.Choice(e, true)) {
			return nil
		}
	}
	choices := make([]string, len(x.Choices))
	for i, c := range x.Choices {
		choices[i] = hex.EncodeToString(c[:])
	}
	return exchange.SheetStatement(ledger, root, choices)
}
