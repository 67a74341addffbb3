package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/licence"
)

// open is step 10. It decrypts the response, and checks that the holder has signed exactly the requested views.
func (x *outgoing) open(ctx context.Context, r *recordedReply) (none answerRecord, _ error) {
	holder, err := x.member.Member(ctx, r.req.Holder)
	if err != nil {
		return none, local.LedgerError(opAsk, err)
	}
	resp, err := r.decrypt(x.member, holder)
	if err != nil {
		return none, err
	}
	if err := r.checkResponse(resp); err != nil {
		return none, err
	}
	answer := answerRecord{Outcome: resp.Outcome, Holder: r.req.Holder, Item: r.req.Item,
		AsOf: cmp.Or(resp.DataTime, resp.AsOf), Reasons: resp.Reasons, Retain: resp.Retain,
		Admitted: resp.Admitted}
	if !answer.hasData() {
		return answer, x.takeCertificate(ctx, holder, r.req, resp, answer)
	}
	if err := answer.takeContent(x.Broker, holder, r.req, resp); err != nil {
		return none, invalidReply(exchange.CodeMaterial, "the material does not verify", err)
	}
	if err := x.verifyAnnotations(holder, r.req, resp, answer.disclosed()); err != nil {
		return none, invalidReply(exchange.CodeMaterial,
			"the description of an attachment in the response is invalid", err)
	}
	if err := x.takeCertificate(ctx, holder, r.req, resp, answer); err != nil {
		return none, err
	}
	answer.Annotations = resp.Annotations
	return answer, x.checkLicences(ctx, answer.licences())
}

// decrypt returns the response, if the holder has signed it. A denial is signed but not encrypted.
func (r *recordedReply) decrypt(p *local.Member, holder decision.Party) (resp decision.Response, err error) {
	msg := r.reply.Denial
	if r.reply.Sealed != nil {
		if msg, err = p.UnsealResponse(sealContext(r.digest, r.entry.ID), r.reply.Sealed); err != nil {
			return resp, invalidReply(exchange.CodeEnvelope, "cannot decrypt the response", err)
		}
	}
	if _, err := p.VerifyMessage(holder, r.entry.Author, decision.DomainResponse, msg, &resp, p.Clock()); err != nil {
		return resp, invalidReply(exchange.CodeSignature, "the holder's signature is invalid", err)
	}
	r.signed = msg
	return resp, nil
}

// checkResponse checks that the signed response agrees with the request, the entry and its detail.
func (r *recordedReply) checkResponse(resp decision.Response) error {
	mismatch := func(msg string) error { return invalidReply(exchange.CodeBinding, msg, nil) }
	denied := resp.Outcome == exchange.Refused
	switch {
	case !resp.BelongsTo(r.entry) || !resp.HasContentOfOutcome() || !fitsRequest(resp, r.req):
		return mismatch("the signed response belongs to another exchange")
	case !denied && !resp.InTime(r.req):
		return mismatch("the signed response has the wrong time")
	case resp.DataTime < 0 || resp.DataTime > resp.AsOf:
		return mismatch("the signed response has an impossible data time")
	case !slices.Equal(resp.Reasons, r.detail.Reasons) || denied != (len(resp.Reasons) > 0):
		return mismatch("the holder gives other reasons than it has recorded")
	}
	return nil
}

// takeContent verifies the response's table, list or record, and puts it into the answer.
func (a *answerRecord) takeContent(b *Broker, holder decision.Party, req decision.Request,
	resp decision.Response) error {
	want := material.Want{Item: req.Item, Subject: req.Subject, Views: req.Views, Issuer: req.Holder,
		At: local.FromMillis(resp.AsOf)}
	switch {
	case resp.Table != "":
		return a.takeTable(req, resp)
	case resp.List != nil:
		return a.takeList(b, holder, resp.List, want, req.Params)
	}
	shown, err := b.verifyMaterial(holder, resp.Presentation, want)
	a.Fields, a.IssuedAt, a.Licence = shown.Fields, shown.IssuedAt.UnixMilli(), licenceRef(shown)
	return err
}

// checkLicences rejects a response with a licence that the ledger shows as revoked, suspended or replaced.
func (x *outgoing) checkLicences(ctx context.Context, shown []licence.Ref) error {
	if len(shown) == 0 {
		return nil
	}
	status, _, err := x.licences.StatusOfAll(ctx, x.question.Holder, shown)
	if err != nil || status == exchange.LicenceValid {
		return local.LedgerError(opAsk, err)
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStale, Op: opAsk,
		Msg:  "the ledger shows that the licence in the response is not valid; the response was discarded",
		Hint: "retry with the same idempotency key for a new decision"}
}

// takeList verifies the list in a response and puts it into the answer.
func (a *answerRecord) takeList(b *Broker, holder decision.Party, l *material.List, w material.Want,
	params exchange.Params) error {
	cert, err := l.Cert()
	if err != nil {
		return err
	}
	key, err := b.issuerKey(holder, w.Issuer, cert, w.At)
	if err != nil {
		return err
	}
	w.Cert = cert
	verified, err := l.Verify(b.member.Engine, key, w, params,
		func(p *material.Presentation, w material.Want) (material.Verified, error) {
			return b.verifyMaterial(holder, p, w)
		})
	if err != nil {
		return fmt.Errorf("list: %w", err)
	}
	a.Fields, a.IssuedAt, a.Listed = verified.Totals, verified.IssuedAt.UnixMilli(), verified.Rows != nil
	for _, row := range verified.Rows {
		a.Rows = append(a.Rows, rowRecord{Fields: row.Fields, Licence: licenceRef(row)})
	}
	return nil
}

// verifyMaterial checks a record's disclosed fields against its issuer's signature. A material outlives the certificate
// that it was issued under, unless that is revoked.
func (b *Broker) verifyMaterial(issuer decision.Party, p *material.Presentation, w material.Want) (
	material.Verified, error) {
	head, err := p.Head()
	if err != nil {
		return material.Verified{}, err
	}
	key, err := b.issuerKey(issuer, w.Issuer, head.Cert, head.IssuedAt)
	if err != nil {
		return material.Verified{}, err
	}
	w.Cert = head.Cert
	return p.Verify(b.member.Engine, key, w)
}

// issuerKey returns the key of the issuer's certificate with a fingerprint, for a material issued at a time.
func (b *Broker) issuerKey(issuer decision.Party, name exchange.Dept, cert gm.Digest, issued time.Time) (gm.PublicKey,
	error) {
	for i, pair := range issuer.Certs.Pairs() {
		if b.member.Engine.Sum(pair.Sign) != cert {
			continue
		}
		dept, key, err := b.member.SigningCert(pair.Sign, b.member.Clock())
		if err != nil && i > 0 { // an earlier certificate, which has expired since
			dept, key, err = b.member.SigningCert(pair.Sign, issued)
		}
		if err != nil || dept != string(name) {
			return gm.PublicKey{}, errors.Join(local.ErrCertificate, err)
		}
		return key, nil
	}
	return gm.PublicKey{}, fmt.Errorf("%w: it does not belong to the issuer", local.ErrCertificate)
}
