package verify

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// responseSteps adapts the steps of an evidence file to a response certificate, whose proof contains one.
func (v *verifier) responseSteps(page []byte, evidence []step) []step {
	f := &responseFile{read: v.Responses, signed: v.signedBy}
	open := func() error {
		if f.read == nil {
			return fail(ReasonFormat, "", "checking a response certificate needs Options.Responses")
		}
		err := f.openPage(page)
		v.archive = f.archive
		return err
	}
	checkResponses := func() error {
		c, err := f.describe(v.manifest)
		v.responses = &c
		return err
	}
	checkPage := func() error {
		matches := func(lang string) bool { return bytes.Equal(page, v.responses.in(lang).page(f.encoded)) }
		if matches("zh") || matches("en") {
			return nil
		}
		return altered("the page was edited or saved again; use the original download")
	}
	steps := slices.Clone(evidence)
	steps[slices.IndexFunc(steps, func(s step) bool { return s.name == "archive" })].check = open
	return append(steps, step{"responses", checkResponses}, step{"page", checkPage})
}

func altered(format string, args ...any) error { return fail(ReasonAltered, "", format, args...) }

// A responseFile is the proof of a response certificate while it is read. Exporter and verifier read it alike, so they
// write the same page. The verifier has proven the evidence by the time that it calls describe.
type responseFile struct {
	read   ResponseReader
	signed func(dept exchange.Dept, der []byte, at time.Time, domain string, body []byte, sig gm.Signature) error

	encoded []byte // the proof; set by openPage
	proof   ResponseProof

	archive   // the evidence; set by open, like the next two
	statement ResponseStatement
	record    readRecord

	manifest Manifest // set by describe, like the next
	history  directory
}

func (f *responseFile) openPage(page []byte) (err error) {
	if f.encoded, err = proofIn(page, responseStart); err == nil {
		err = decodeLarge(f.encoded, &f.proof)
	}
	if err != nil {
		return altered("the page's proof is damaged; use the original download")
	}
	return f.open()
}

func (f *responseFile) open() (err error) {
	f.archive, err = openZip(bytes.NewReader(f.proof.Evidence), int64(len(f.proof.Evidence)))
	err = errors.Join(err, decodeLarge(f.proof.Statement, &f.statement), canon.Unmarshal(f.proof.Record, &f.record))
	materials := f.statement.Materials
	unknown := func(m StatedResponse) bool {
		return !slices.Contains([]Retraction{"", Corrected, Recalled}, m.Retraction)
	}
	if err != nil || len(materials) == 0 || len(materials) > MaxCertifiedResponses ||
		slices.ContainsFunc(materials, unknown) {
		return altered("the page's proof is damaged; use the original download")
	}
	return nil
}

// describe checks the download and each response against the evidence, and returns what they say.
func (f *responseFile) describe(m Manifest) (none ResponseCertificate, err error) {
	f.manifest = m
	if !f.has(fileMembership) {
		return none, fail(ReasonMissingFile, fileMembership, "the proof requires this file")
	}
	if f.history, err = directoryOf(f.files[fileMembership]); err != nil {
		return none, badHistory("%w", err)
	}
	downloaded, err := f.checkDownload()
	if err != nil {
		return none, err
	}
	c := ResponseCertificate{Origin: m.Origin, Recipient: m.Exporter, Download: f.proof.Download,
		RecipientName: f.history.name(m.Exporter, f.proof.Download), Downloaded: downloaded,
		Omitted: f.statement.Omitted}
	seen := map[uint64]bool{}
	for _, stated := range f.statement.Materials {
		if seen[stated.Index] || stated.Index >= f.proof.Download {
			return none, altered("entry %d is listed twice, or is newer than the download", stated.Index)
		}
		seen[stated.Index] = true
		material, err := f.material(stated)
		if err != nil {
			return none, err
		}
		c.Materials = append(c.Materials, material)
	}
	return c, nil
}

// committed returns one of the evidence's entries, if it took effect.
func (f *responseFile) committed(index uint64) (leaf ledger.Leaf, entry ledger.Entry, ok bool) {
	if _, listed := slices.BinarySearch(f.manifest.Entries, index); !listed {
		return leaf, entry, false
	}
	leaf, entry, err := ledger.DecodeLeaf(f.files[leafFile(index)])
	return leaf, entry, err == nil && leaf.Result == ledger.Committed
}

// checkDownload checks that the recipient has recorded the download of exactly this statement, and returns when.
func (f *responseFile) checkDownload() (time.Time, error) {
	leaf, entry, ok := f.committed(f.proof.Download)
	if !ok || entry.View == nil || entry.View.Action != "export" || entry.Author != f.manifest.Exporter {
		return time.Time{}, altered("entry %d is not a download by %s", f.proof.Download, f.manifest.Exporter)
	}
	for _, e := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
		digest := e.Sum(f.proof.Statement)
		if gm.Commit(e, ledger.DomainView, f.record.Salt[:], f.proof.Record) != entry.View.Body ||
			f.record.For[StatementKey] != hex.EncodeToString(digest[:]) {
			return time.Time{}, altered("the responses are not those whose download the ledger has recorded")
		}
	}
	return leaf.At(), nil
}

func (f *responseFile) material(stated StatedResponse) (none CertifiedResponse, _ error) {
	r, err := f.received(stated)
	if err != nil {
		return none, err
	}
	q, a, err := f.read(r)
	if err != nil {
		return none, err
	}
	c := certifyResponse(q, a, f.catalogueItem(r.Body))
	c.Index = stated.Index
	c.Entry = r.Entry.ID.String()
	c.Recorded = r.Leaf.At()
	c.Retraction = stated.Retraction
	c.HolderName = f.history.name(c.Holder, stated.Index)
	c.MatterName = stated.Matter
	c.PurposeName = stated.Purpose
	return c, nil
}

// received finds the access of a response.
func (f *responseFile) received(stated StatedResponse) (none Received, _ error) {
	leaf, entry, ok := f.committed(stated.Index)
	if a := entry.Access; !ok || a == nil || a.Requester != f.manifest.Exporter || a.Outcome == exchange.Refused {
		return none, altered("entry %d is not a permitted access by %s", stated.Index, f.manifest.Exporter)
	}
	body, _, err := ledger.DecodeBody(gm.Emmansun(), f.files[bodyFile(stated.Index)])
	_, frame, frameErr := ledger.DecodeFrameRecord(f.files[frameFile(leaf.Frame)])
	if err != nil || frameErr != nil {
		return none, altered("the detail of entry %d is missing", stated.Index)
	}
	return Received{Origin: f.manifest.Origin, Leaf: leaf, Entry: entry, Body: body, Signer: frame.Cert,
		Response: stated.Response, Signed: f.signedWith}, nil
}

// signedWith is Received.Signed.
func (f *responseFile) signedWith(dept exchange.Dept, cert gm.Digest, at time.Time, domain string, body []byte,
	sig gm.Signature) error {
	// No node hands out a response whose key was revoked, and a thief of that key could have signed it.
	der, listed := f.history.certificate(dept, cert, f.proof.Download)
	if !listed {
		return fmt.Errorf("the certificate %.8x of %s is unknown, or was revoked before the download", cert, dept)
	}
	return f.signed(dept, der, at, domain, body, sig)
}

// CatalogueEntry returns the index of the catalogue entry from which a holder answered an access.
func CatalogueEntry(b ledger.Body) (index uint64, key string, ok bool) {
	i := slices.IndexFunc(b.Beside, func(n ledger.Named) bool { return n.Type == ledger.FactCatalogue })
	if i < 0 || b.Beside[i].Version == 0 {
		return 0, "", false
	}
	return b.Beside[i].Version - 1, b.Beside[i].Key, true
}

// catalogueItem returns the item as its holder described it at the access, or zero if the evidence lacks that entry.
func (f *responseFile) catalogueItem(b ledger.Body) (none exchange.CatalogueItem) {
	index, key, named := CatalogueEntry(b)
	_, entry, ok := f.committed(index)
	c := entry.Fact
	if !named || !ok || c == nil || c.Type != ledger.FactCatalogue || c.Action != ledger.Set || c.Key != key {
		return none
	}
	var items []exchange.CatalogueItem
	if err := canon.Unmarshal(c.Content, &items); err != nil {
		return none
	}
	if i := slices.IndexFunc(items, func(item exchange.CatalogueItem) bool { return item.Item == b.Item }); i >= 0 {
		return items[i]
	}
	return none
}
