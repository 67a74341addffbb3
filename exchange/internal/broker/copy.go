package broker

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/asn1"
	"encoding/binary"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// Copy is the annotated copy (加注件) of a file that an answer names: a ZIP archive of the file
// and what its holder says of it. Always the same bytes, so it can be read on from anywhere;
// the file in it comes from the holder piece by piece and is never here as a whole.
type Copy struct {
	b      *Broker
	answer storedAnswer
	entry  ledger.Entry
	index  uint64 // of entry
	file   exchange.Part
	hashes []byte // of the pieces
	head   []byte // what stands in front of the file
	tail   []byte // and behind it
}

// Copy returns a copy of the file that a field of an answer to the system names. In a list, field comes from
// exchange.InRow.
func (b *Broker) Copy(ctx context.Context, system, id string, field exchange.Field) (*Copy, error) {
	given, err := b.Answered(ctx, system, id)
	if err != nil {
		return nil, err
	}
	eid, err := ledger.ParseID(id)
	if err != nil {
		return nil, err
	}
	c := &Copy{b: b, index: given.Receipt.Index}
	if c.answer, _, err = b.tables.answers.Get(eid[:]); err != nil {
		return nil, err
	}
	field, row, _ := field.CutRow()
	shown := given.Fields
	if row >= 1 && row <= len(given.Rows) {
		shown = given.Rows[row-1].Fields
	} else if row != 0 {
		shown = nil
	}
	for _, d := range shown {
		if d.View == (exchange.View{Field: field, Mode: exchange.Value}) {
			c.file, _ = exchange.ParsePart(d.Value)
		}
	}
	signed, text := c.annotation(field)
	if c.file.Hash == "" || signed == nil {
		return nil, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Copy",
			Msg:  "this field of the response has no attachment",
			Hint: "request the field in mode value; in a list, add the row's number to the field, as in scan.2"}
	}
	if _, c.entry, err = b.member.Access(c.answer.Author, c.answer.Entry); err != nil {
		return nil, err
	}
	notes, err := c.seal(ctx, signed, text)
	if err != nil {
		return nil, err
	}
	if c.head, c.tail, err = wrap(c.file, notes); err != nil {
		return nil, err
	}
	if c.hashes, err = c.piece(ctx, c.file.Count()); err != nil {
		return nil, err
	}
	if !b.hashed(c.file.Pieces, c.hashes) || len(c.hashes) != c.file.Count()*gm.HashSize {
		return nil, invalidReply(exchange.CodeMaterial,
			"the attachment's chunk list differs from the one that the issuer signed", nil)
	}
	if err := c.acceptTable(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// annotation returns what the holder has signed about the field's file.
func (c *Copy) annotation(field exchange.Field) (signed []byte, text string) {
	for _, signed := range c.answer.Answer.Annotations {
		var a exchange.Annotation
		if _, err := decision.ReadSigned(signed, &text); err == nil && json.Unmarshal([]byte(text),
			&a) == nil && a.Field == field &&
			a.File == c.file.Hash {
			return signed, text
		}
	}
	return nil, ""
}

// A Note is a short file beside the one that an annotated copy is of.
type Note struct {
	Name    string
	Content []byte
}

// NotesOf returns those that follow from what the holder has signed, in their order, whoever has
// signed it. Behind them come AnnotationHolder and the file itself.
func NotesOf(signed []byte) ([]Note, error) {
	var text string
	s, err := decision.ReadSigned(signed, &text)
	return []Note{{AnnotationText, []byte(text)}, {annotationSigned, signed}, {AnnotationBytes, gm.Preimage(domainAnnotation, s.Body)}, {annotationSeal, s.Sig.ASN1()}}, err
}

// seal returns what lets anybody with the exchange's root certificate hold the copy to its holder:
// the signed bytes and the signature as openssl takes them, and whose key it is.
func (c *Copy) seal(ctx context.Context, signed []byte, text string) ([]Note, error) {
	notes, err := NotesOf(signed)
	if err != nil {
		return nil, err
	}
	chain, err := c.sealer(ctx, signed, text)
	if err != nil {
		return nil, err
	}
	return append(notes, Note{AnnotationHolder, chain}), nil
}

// sealer returns the certificates of the key that has signed a note, in PEM. Where the key was
// certified again since, it is the older one, so that the copy stays the same.
func (c *Copy) sealer(ctx context.Context, signed []byte, text string) (file []byte, err error) {
	var a exchange.Annotation
	if err := json.Unmarshal([]byte(text), &a); err != nil {
		return nil, err
	}
	holder, err := c.b.member.Member(ctx, c.answer.Author)
	if err != nil {
		return nil, local.LedgerError("broker.Copy", err)
	}
	for _, pair := range slices.Backward(holder.Certs.Pairs()) {
		dept, key, err := c.b.member.SigningCert(pair.Sign, a.Made)
		if err != nil || dept != string(a.Holder) || local.OpenSigned(c.b.member.Engine, key, domainAnnotation, signed, &text) != nil {
			continue
		}
		for rest := pair.Sign; len(rest) > 0; { // the leaf, and who has issued it
			var one asn1.RawValue
			if rest, err = asn1.Unmarshal(rest, &one); err != nil {
				return nil, err
			}
			file = append(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: one.FullBytes})...)
		}
		return file, nil
	}
	return nil, invalidReply(exchange.CodeSignature,
		"the certificate that signed the annotation is no longer listed for the holder", nil)
}

// OpenAnnotation returns what a holder has signed about a copy, if the key has.
func OpenAnnotation(e gm.Engine, key gm.PublicKey, signed []byte) (a exchange.Annotation, err error) {
	var text string
	if err = local.OpenSigned(e, key, domainAnnotation, signed, &text); err == nil {
		err = json.Unmarshal([]byte(text), &a)
	}
	return a, err
}

// Size returns how long the copy is.
func (c *Copy) Size() int64 { return int64(len(c.head)) + c.file.Size + int64(len(c.tail)) }

// Tag names the copy's content.
func (c *Copy) Tag() string { return c.answer.Entry.String() + c.file.Hash }

func equalSum(sum gm.Digest, want []byte) bool { return bytes.Equal(sum[:], want) }

// checkPermitted fails once the response is erased, or no longer permitted by what this node has verified.
func (c *Copy) checkPermitted(ctx context.Context) error {
	if err := c.b.member.RefuseErased("broker.Copy", c.answer.Author, c.answer.Entry); err != nil {
		return err
	}
	q, err := sentRequest(c.b.member, c.entry)
	if err != nil {
		return err
	}
	if err := c.b.revalidator.checkNotSuspended(ctx, c.index, q); err != nil {
		return err
	}
	return c.b.checkStillPermitted(ctx, c.entry, q, c.answer, &exchange.Answer{})
}

// piece asks the holder for one. This node checks too, because the holder's node may be behind.
func (c *Copy) piece(ctx context.Context, n int) ([]byte, error) {
	if err := c.checkPermitted(ctx); err != nil {
		return nil, err
	}
	asked, err := canon.Marshal(pieceAsked{Entry: c.answer.Entry, Hash: c.file.Hash, Number: uint32(n)})
	if err != nil {
		return nil, err
	}
	sealed, err := c.b.cfg.Peer.Piece(ctx, c.answer.Author, asked)
	if err != nil {
		return nil, err
	}
	piece, err := c.b.member.UnsealInPlace(pieceContext(asked), sealed)
	if err != nil {
		return nil, invalidReply(exchange.CodeEnvelope, "cannot decrypt a chunk of the attachment", err)
	}
	return piece, nil
}

// wrap returns what a ZIP archive has in front of the file and behind it. The file is not
// compressed, so its place is known.
func wrap(file exchange.Part, notes []Note) (head, tail []byte, err error) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range notes {
		w, err := z.CreateHeader(&zip.FileHeader{Name: f.Name, Method: zip.Store})
		if err == nil {
			_, err = w.Write(f.Content)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("annotate a copy: %w", err)
		}
	}
	if _, err := z.CreateRaw(&zip.FileHeader{Name: file.Name(), Method: zip.Store, CRC32: file.CRC, CompressedSize64: uint64(file.Size), UncompressedSize64: uint64(file.Size)}); err != nil {
		return nil, nil, fmt.Errorf("annotate a copy: %w", err)
	}
	if err := z.Flush(); err != nil {
		return nil, nil, fmt.Errorf("annotate a copy: %w", err)
	}
	cut := b.Len()
	if err := z.Close(); err != nil {
		return nil, nil, fmt.Errorf("annotate a copy: %w", err)
	}
	head, tail = b.Bytes()[:cut:cut], b.Bytes()[cut:]
	// The writer has not seen the file: its directory stands so much further behind.
	at := tail[len(tail)-6:]
	binary.LittleEndian.PutUint32(at, binary.LittleEndian.Uint32(at)+uint32(file.Size))
	return head, tail, nil
}

// Names in an annotated copy, beside the file's own.
const (
	AnnotationText   = "annotation.json"
	annotationSigned = "annotation.signed"
	AnnotationBytes  = "annotation.tbs" // which end with the text
	annotationSeal   = "annotation.sig"
	AnnotationHolder = "holder.pem"
)

// File describes the file in the copy.
func (c *Copy) File() exchange.Part { return c.file }
