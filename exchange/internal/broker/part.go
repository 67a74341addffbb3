package broker

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// named is what a holder keeps of an answer that names files: which ones, whose they are, and
// what lets them out. It is sealed, and bound to the answer's entry.
type named struct {
	Requester exchange.Dept    `cbor:"1,keyasint"`
	Subject   exchange.Subject `cbor:"2,keyasint"`
	Item      exchange.Item    `cbor:"3,keyasint"`
	Files     []string         `cbor:"4,keyasint"` // exchange.Part
	Response  gm.Digest        `cbor:"5,keyasint"` // of the sealed answer
	Gate      ledger.Gate      `cbor:"6,keyasint"`
}

// pieceAsked is how a requester asks for a piece of a file.
type pieceAsked struct {
	Entry  ledger.ID `cbor:"1,keyasint"` // of the answer that names it
	Hash   string    `cbor:"2,keyasint"` // exchange.Part
	Number uint32    `cbor:"3,keyasint"` // from 0; the one behind the last is the list of the others' hashes
}

// pieceContext binds a sealed piece to what was asked.
func pieceContext(asked []byte) []byte { return gm.Preimage(domainPiece, asked) }

// An attachment is a file that a response names, in its record or in any of its rows.
type attachment struct {
	field exchange.Field
	file  exchange.Part
}

// attachments returns the files among the values shown, each once: those of fields that the catalogue says
// have some. What merely looks like one in a text opens nothing.
func attachments(item exchange.CatalogueItem, values func(visit func(exchange.Field, string))) (files []attachment) {
	values(func(name exchange.Field, value string) {
		file, ok := exchange.ParsePart(value)
		if f, _ := item.Field(name); ok && f.Type == exchange.PartType && !slices.Contains(files,
			attachment{name, file}) {
			files = append(files, attachment{name, file})
		}
	})
	return files
}

// annotate signs, for each attachment, a statement of who may use its copy, for what and until when.
func (x *incoming) annotate(key ledger.Signer, entry ledger.ID, at time.Time, r result) (list [][]byte, err error) {
	var manifest *exchange.Manifest
	if r.content.table != nil {
		manifest = &r.content.table.Manifest
	}
	for _, a := range r.content.files {
		text, err := json.Marshal(exchange.Annotation{Origin: x.member.Ledger.Origin(), Entry: entry.String(),
			Holder: x.member.Self, Recipient: x.from, Item: x.req.Item, Field: a.field,
			File: a.file.Hash, Purpose: x.req.Purpose, Matter: x.req.Matter, Made: at.UTC(),
			Until: local.AddPeriod(at, r.retain).UTC(), Manifest: manifest})
		if err != nil {
			return nil, err
		}
		signed, err := local.Sign(key, domainAnnotation, string(text))
		if err != nil {
			return nil, err
		}
		list = append(list, signed)
	}
	slices.SortFunc(list, bytes.Compare)
	return list, nil
}

// allowDownloads returns the records with which Piece serves the attachments of a response.
func (x *incoming) allowDownloads(p prepared, files []attachment) ([]records.Change, error) {
	if len(files) == 0 {
		return nil, nil
	}
	n := named{Requester: x.from, Subject: x.req.Subject, Item: x.req.Item, Response: p.entry.Access.Response,
		Gate: p.Gate}
	for _, a := range files {
		n.Files = append(n.Files, a.file.String())
	}
	slices.Sort(n.Files)
	kept, err := x.tables.named.Set(local.BodyKey(p.entry.Author, p.entry.ID), n)
	return []records.Change{kept, x.expiry.named.Set(records.Timer{At: outboxEnd(p.entry), Key: kept.Key})}, err
}

// Piece gives a requester a piece of a file that an answer to it names. Each piece passes the
// gate by itself, with the receipt of that very answer: when what the answer rested on is
// withdrawn while a file is on its way, the rest stays here.
func (b *Broker) Piece(ctx context.Context, from exchange.Dept, msg []byte) ([]byte, error) {
	none := &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Piece",
		Msg: "no response to this department contains this attachment"}
	var q pieceAsked
	if err := canon.Unmarshal(msg, &q); err != nil {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Piece",
			Msg: "the chunk request is malformed", Err: err}
	}
	n, known, err := b.tables.named.Get(local.BodyKey(b.member.Self, q.Entry))
	if err != nil {
		return nil, err
	} else if !known && filesExpired(b.member, from, q.Entry) {
		return nil, &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate, Op: "broker.Piece",
			Msg: "the attachments were not fetched in time", Hint: "send a new request with a new key"}
	} else if !known || n.Requester != from {
		return nil, none
	}
	var file exchange.Part
	for _, text := range n.Files {
		if p, ok := exchange.ParsePart(text); ok && p.Hash == q.Hash {
			file = p
		}
	}
	if file.Hash == "" || int(q.Number) > file.Count() {
		return nil, none
	}
	receipt, err := b.member.Ledger.Receipt(ctx, q.Entry)
	if err != nil {
		return nil, local.LedgerError("broker.Piece", err)
	}
	req, terms, err := servedRequest(b, q.Entry)
	if err != nil {
		return nil, err
	}
	piece, err := readPiece(b, req, file, int(q.Number))
	if exchange.Is(err, exchange.Expired) {
		return nil, err
	} else if err != nil {
		b.member.Log.Warn("failed to read an attachment", "item", string(n.Item), "err", err,
			"exchange_id", loggedID(req))
		return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource, Op: "broker.Piece",
			Msg: "the holder could not read the attachment from its vault", Hint: "try again later", Err: err}
	}
	who, err := b.member.Member(ctx, from)
	if err != nil {
		return nil, local.LedgerError("broker.Piece", err)
	}
	to, err := b.member.Recipient(from, who.Certs.Enc)
	if err != nil {
		return nil, err
	}
	sealed, err := envelope.Seal(b.member.Engine, rand.Reader, pieceContext(msg), piece, to)
	if err != nil {
		return nil, err
	}
	if err := b.member.CatchUp(ctx); err != nil { // a chunk has no entry of its own that would reveal a withdrawal
		return nil, err
	}
	if err := b.checkStillOffered(ctx, req); err != nil {
		return nil, err
	}
	// Last, so that nothing comes between the gate and the door.
	if err := b.revalidator.release(ctx, receipt.ForFiles(), n.Gate, n.Response, req, terms); err != nil {
		return nil, err
	}
	return sealed, nil
}

// readPiece reads a piece of a file that the response to a request names.
func readPiece(b *Broker, q decision.Request, file exchange.Part, n int) ([]byte, error) {
	if q.Admission != nil {
		return b.rolls.Piece(q.Admission.Entry, n)
	}
	return b.cfg.Vault.Piece(q.Subject, q.Item, file, n)
}

// filesExpired reports whether an entry is a response to the requester whose list of attachments has expired.
func filesExpired(p *local.Member, requester exchange.Dept, id ledger.ID) bool {
	_, entry, err := p.Access(p.Self, id)
	return err == nil && entry.Access.Requester == requester && !outboxEnd(entry).After(p.Clock())
}

// servedRequest returns the request that this holder served with an entry, and the terms of its response.
// The terms are nil if the outbox no longer has that response.
func servedRequest(b *Broker, id ledger.ID) (q decision.Request, terms *responseTerms, err error) {
	_, entry, err := b.member.Access(b.member.Self, id)
	if err != nil {
		return q, nil, err
	}
	body, gap, err := b.member.BodyOf(entry)
	switch {
	case err != nil:
		return q, nil, err
	case gap == local.GapErased:
		return q, nil, local.ErasedError("broker.Piece")
	case gap != "":
		return q, nil, fmt.Errorf("read the request of entry %s: %s", id, gap)
	}
	if q, err = local.ReadUnverified(body.Request); err != nil {
		return q, nil, err
	}
	p, _, err := b.outbox(outboxKey(q.Requester, q.ID, entry.Access.Request, false))
	if p.entry.ID != id {
		return q, nil, err
	}
	return q, p.Terms, err
}

// ReadAnnotation returns what an annotated copy says of itself, if its holder has signed that
// about this very file.
func (b *Broker) ReadAnnotation(ctx context.Context, signed []byte, file string) (a exchange.Annotation, err error) {
	forged := func(msg string, err error) error {
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeSignature, Op: "broker.ReadAnnotation",
			Msg: msg, Hint: "do not use the copy; request the data from its holder", Err: err}
	}
	var text string
	if _, err := decision.ReadSigned(signed, &text); err != nil || json.Unmarshal([]byte(text), &a) != nil || !a.Holder.Valid() {
		return a, forged("the copy has no readable annotation", err)
	}
	holder, err := b.member.Member(ctx, a.Holder)
	if err != nil {
		return a, local.LedgerError("broker.ReadAnnotation", err)
	}
	if err := b.checkListedCertificates(holder, a, signed); err != nil {
		return a, forged("the annotation is not signed by "+string(a.Holder), err)
	}
	if a.File != file || a.Origin != b.member.Ledger.Origin() {
		return a, forged("the annotation belongs to another file", nil)
	}
	return a, nil
}

// checkListedCertificates holds an annotation to the certificates that its holder lists. A copy outlives the one
// that it was made under, as a material does: see verifyMaterial.
func (b *Broker) checkListedCertificates(holder decision.Party, a exchange.Annotation, signed []byte) error {
	failed := local.ErrCertificate
	for i, pair := range holder.Certs.Pairs() {
		dept, key, err := b.member.SigningCert(pair.Sign, b.member.Clock())
		if err != nil && i > 0 { // renewed, and over since
			dept, key, err = b.member.SigningCert(pair.Sign, a.Made)
		}
		if err != nil || dept != string(a.Holder) {
			continue
		}
		var text string
		if failed = local.OpenSigned(b.member.Engine, key, domainAnnotation, signed, &text); failed == nil {
			return nil
		}
	}
	return failed
}

// verifyAnnotations checks the signed statements about attachments against the request and the disclosed fields.
func (b *Broker) verifyAnnotations(holder decision.Party, q decision.Request, r decision.Response,
	shown []exchange.Disclosed) error {
	for _, signed := range r.Annotations {
		var text string
		var a exchange.Annotation
		if _, err := b.member.VerifyMessage(holder, q.Holder, domainAnnotation, signed, &text, b.member.Clock()); err != nil {
			return err
		}
		if err := json.Unmarshal([]byte(text), &a); err != nil {
			return err
		}
		if a.Entry != r.Entry.String() || a.Holder != q.Holder || a.Recipient != q.Requester || a.Item != q.Item || a.Purpose != q.Purpose || a.Matter != q.Matter {
			return local.ErrSignature
		}
		if !slices.ContainsFunc(shown, func(f exchange.Disclosed) bool {
			file, ok := exchange.ParsePart(f.Value)
			return ok && f.View.Field == a.Field && file.Hash == a.File
		}) {
			return errors.New("the annotation does not match the attachment in the response")
		}
	}
	return nil
}

// hashed reports whether b is what an SM3 hash in hexadecimal says.
func (b *Broker) hashed(hash string, content []byte) bool {
	sum := b.member.Engine.Sum(content)
	return hex.EncodeToString(sum[:]) == hash
}
