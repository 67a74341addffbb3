package broker

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// certifiable reports whether a holder may sign a certificate for a request. Only values can be printed: a comparison
// would read as an empty field, and a total or a table as "no record".
func certifiable(q decision.Request, item exchange.CatalogueItem, t exchange.CertificateTerms, now time.Time) bool {
	_, fault := ownrequest.CheckTerms(t, now)
	showsNoValue := func(v exchange.View) bool { return v.Mode != exchange.Value && v.Mode != exchange.Mask }
	return fault == "" && !q.Watch && item.Table == nil && !item.IsMatch() &&
		!slices.ContainsFunc(q.Views, showsNoValue)
}

// certifyRecord signs the certificate that a person has asked for, if any. It says what the response discloses.
func (x *incoming) certifyRecord(d evaluation, resp decision.Response) ([]byte, error) {
	if own := d.inputs.Record.Request; own == nil || own.Certificate == nil || resp.Outcome == exchange.Refused {
		return nil, nil
	}
	holder := d.inputs.holder
	cert, key, err := x.member.Signer(opAnswer)
	if err != nil {
		return nil, err
	}
	if cert != x.member.Engine.Sum(holder.Certs.Sign) { // renewed since the decision
		return nil, errStale
	}
	var answer answerRecord
	if resp.Outcome == exchange.Allowed {
		if err := answer.takeContent(x.Broker, holder, x.req, resp); err != nil {
			return nil, err
		}
	}
	c, err := certifiedRecord(x.member.Ledger.Origin(), holder, d.inputs.Item, x.req, resp, answer)
	if err != nil {
		return nil, err
	}
	return local.Sign(key, verify.DomainCertifiedRecord, c)
}

// takeCertificate checks that the holder has certified exactly the verified answer, on the terms of the request.
func (x *outgoing) takeCertificate(ctx context.Context, holder decision.Party, q decision.Request,
	resp decision.Response,
	answer answerRecord) error {
	if q.Operator.Operator != exchange.PortalOperator || resp.Outcome == exchange.Refused {
		return nil
	}
	if own := q.OwnRequest(); own == nil || own.Certificate == nil {
		return nil
	}
	var got verify.CertifiedRecord
	cert, err := x.member.VerifyMessage(holder, q.Holder, verify.DomainCertifiedRecord, resp.Certificate, &got,
		x.member.Clock())
	if err != nil || cert != x.member.Engine.Sum(got.Chain) {
		return invalidReply(exchange.CodeSignature, "the certificate is missing, or its signature is invalid", err)
	}
	item, err := x.member.Item(ctx, q.Holder, q.Item)
	if err != nil {
		return err
	}
	want, err := certifiedRecord(x.member.Ledger.Origin(), holder, item, q, resp, answer)
	want.Chain = got.Chain // the holder may have renewed it since
	if err != nil || !bytes.Equal(canon.MustMarshal(got), canon.MustMarshal(want)) {
		return invalidReply(exchange.CodeBinding, "the certificate differs from the request or the response", err)
	}
	x.certificate = resp.Certificate
	return nil
}

// certifiedRecord returns the statement for a request with a certificate's terms. Both parties compute it.
func certifiedRecord(origin string, holder decision.Party, item exchange.CatalogueItem, q decision.Request,
	resp decision.Response,
	answer answerRecord) (verify.CertifiedRecord, error) {
	member, err := ledger.DecodeMember(holder.Member.Content)
	if err != nil {
		return verify.CertifiedRecord{}, err
	}
	own := q.OwnRequest()
	c := verify.CertifiedRecord{Origin: origin, Entry: resp.Entry.String(), Chain: holder.Certs.Sign,
		Holder: q.Holder, HolderName: verify.ListName{ZH: member.Name, EN: member.NameEN},
		Item: q.Item, ItemName: verify.ListName{ZH: item.Title, EN: item.TitleEN},
		Subject: q.Subject, Representative: own.Actor, Purpose: own.Certificate.Purpose,
		AsOf: cmp.Or(resp.DataTime, resp.AsOf) / 1000, Issued: resp.AsOf / 1000}
	// A birth date beside a document is only the requester's claim.
	c.Subject.BirthDate = ""
	c.Representative.BirthDate = ""
	for _, p := range item.Params {
		title := verify.ListName{ZH: p.Title, EN: p.TitleEN}
		c.Period = append(c.Period, verify.CertifiedParam{Name: p.Name, Title: title, Value: q.Params[p.Name]})
	}
	for _, v := range q.Views {
		f, _ := item.Field(v.Field)
		title := verify.ListName{ZH: f.Label(), EN: f.LabelEN()}
		c.Fields = append(c.Fields, verify.CertifiedField{Name: v.Field, Title: title})
	}
	rows := answer.Rows
	if resp.Presentation != nil {
		rows = []rowRecord{{Fields: answer.Fields}}
	}
	for _, row := range rows {
		var values []string
		for _, d := range row.Fields {
			values = append(values, d.Value)
		}
		c.Rows = append(c.Rows, values)
	}
	c.Until, err = certificateEnd(own.Certificate.Until, resp)
	return c, err
}

// certificateEnd shortens a certificate to the validity of each material in the response.
func certificateEnd(wanted int64, resp decision.Response) (int64, error) {
	end := min(wanted, local.FromMillis(resp.AsOf).Add(exchange.MaxCertificateLife).Unix())
	materials := []*material.Presentation{resp.Presentation}
	if resp.List != nil {
		for _, row := range resp.List.Rows {
			materials = append(materials, row.Licence)
		}
	}
	for _, m := range materials {
		if m == nil {
			continue
		}
		head, err := m.Head()
		if err != nil {
			return 0, err
		}
		if !head.ValidTo.IsZero() {
			end = min(end, head.ValidTo.Unix())
		}
	}
	return end, nil
}
