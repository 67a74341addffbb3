package rejudge

import (
	"cmp"
	"errors"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger/verify"
)

// ReadResponse is the [verify.ResponseReader]. It makes the checks of ledger/FORMAT.md, section 8.8, steps 4.2 to 4.5.
func ReadResponse(r verify.Received) (exchange.Question, exchange.Answer, error) {
	q, err := signedRequest(r)
	if err != nil {
		return exchange.Question{}, exchange.Answer{}, refuse(verify.ReasonRequest, err)
	}
	answer, err := signedAnswer(r, q)
	if err != nil {
		return exchange.Question{}, exchange.Answer{}, refuse(verify.ReasonAltered, err)
	}
	return exchange.Question{Holder: q.Holder, Item: q.Item, Subject: q.Subject, SubjectName: q.SubjectName,
		Views: q.Views, Expect: q.Expect, Params: q.Params, Purpose: q.Purpose, Matter: q.Matter,
		Case: q.Case.Case}, answer, nil
}

func signedRequest(r verify.Received) (q decision.Request, err error) {
	a := r.Entry.Access
	if decision.RefusedUnread(a) { // Asked would check no signature
		return q, errors.New("the access names no request")
	}
	signed := func(cert gm.Digest, domain string, body []byte, sig gm.Signature) error {
		return r.Signed(a.Requester, cert, r.Leaf.At(), domain, body, sig)
	}
	if err := decision.Asked(gm.Emmansun(), r.Origin, a, r.Body, signed); err != nil {
		return q, err
	}
	_, err = decision.ReadSigned(r.Body.Request, &q)
	return q, err
}

func signedAnswer(r verify.Received, q decision.Request) (none exchange.Answer, _ error) {
	var resp decision.Response
	s, err := decision.ReadSigned(r.Response, &resp)
	switch {
	case err != nil:
		return none, err
	case !resp.BelongsTo(r.Entry):
		return none, errors.New("the response belongs to another exchange")
	case !resp.InTime(q) || resp.DataTime < 0 || resp.DataTime > resp.AsOf:
		return none, errors.New("the response has an impossible time")
	case len(resp.Reasons) > 0 || resp.Admitted || !resp.HasContentOfOutcome():
		return none, errors.New("the response has no material")
	}
	signedUnder := func(cert gm.Digest) error {
		return r.Signed(q.Holder, cert, time.UnixMilli(resp.AsOf), decision.DomainResponse, s.Body, s.Sig)
	}
	// The holder may have renewed its certificate between the response and the entry.
	if err := signedUnder(r.Signer); err != nil && signedUnder(q.HolderCert) != nil {
		return none, errors.New("the holder has not signed this response: " + err.Error())
	}
	a := exchange.Answer{ID: q.ID.String(), Outcome: resp.Outcome, Holder: q.Holder, Item: q.Item, Retain: resp.Retain,
		AsOf: time.UnixMilli(cmp.Or(resp.DataTime, resp.AsOf)).UTC()}
	return a, takeContent(&a, resp, q.Views)
}

// takeContent puts the response's record, list or table into a.
func takeContent(a *exchange.Answer, resp decision.Response, views []exchange.View) error {
	switch {
	case resp.Presentation != nil:
		shown, err := resp.Presentation.Shown(views)
		a.Fields = shown.Fields
		a.Licence = validityOf(shown)
		return err
	case resp.List != nil:
		shown, err := resp.List.Shown(views)
		a.Fields = shown.Totals
		if shown.Rows != nil {
			a.Rows = []exchange.Row{}
		}
		for _, row := range shown.Rows {
			a.Rows = append(a.Rows, exchange.Row{Fields: row.Fields, Licence: validityOf(row)})
		}
		return err
	case resp.Table != "":
		if _, ok := exchange.ParsePart(resp.Table); !ok {
			return errors.New("the response's table is malformed")
		}
		table := exchange.View{Field: exchange.TableField, Mode: exchange.Value}
		a.Fields = []exchange.Disclosed{{View: table, Value: resp.Table}}
	}
	return nil
}

// validityOf returns a licence's validity, without a state: that cannot be known offline.
func validityOf(m material.Verified) *exchange.LicenceStanding {
	if !m.Licence {
		return nil
	}
	return &exchange.LicenceStanding{ValidFrom: m.ValidFrom, ValidTo: m.ValidTo}
}
