package counter

import (
	"cmp"
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/signing"
)

const inquiryPath = "/console/inquiry"

// Inquiries lets two clerks open the citizen portal for a person at the counter.
type Inquiries interface {
	Challenge(ctx context.Context) (citizen.Challenge, error)
	ToSign(token string, subject exchange.Subject) ([]byte, error)
	// Prepare verifies the clerks' signatures and returns a one-time code for the portal.
	Prepare(ctx context.Context, c citizen.Credentials) (code string, err error)
}

type inquiryView struct {
	Witnesses    []web.Option
	Portal, Code string
}

func (r counter) inquiry() error {
	if r.Inquiries == nil {
		return web.NotFound()
	}
	if r.Query("code") == "" { // the next person
		r.endInquiry()
	}
	witnesses, err := r.colleagues("witness")
	return r.Render("counter_inquiry", inquiryView{witnesses, r.PortalURL, r.Query("code")}, err)
}

// endInquiry ends the portal session that the request's clerk has opened for a person, unless that is in serving.
func (r counter) endInquiry(serving ...exchange.Subject) {
	if clerk := signing.OperatorOf(r.Officer); r.EndInquiry != nil && string(clerk) != r.Officer {
		r.EndInquiry(clerk, serving...)
	}
}

func (r counter) beginInquiry() error {
	if r.Inquiries == nil {
		return web.NotFound()
	}
	r.endInquiry()
	who := webui.Key("counter.person")
	subject, err := r.subject("", who)
	if err != nil || subject.Kind != exchange.Person {
		return cmp.Or(err, web.Invalid("document", "counter.bad-number", who))
	}
	witness, err := r.colleague("witness")
	if err != nil {
		return err
	}
	challenge, err := r.Inquiries.Challenge(r.Context())
	if err != nil {
		return err
	}
	message, err := r.Inquiries.ToSign(challenge.Token, subject)
	if err != nil {
		return err
	}
	login := citizen.Credentials{Challenge: challenge.Token, Method: citizen.AtCounter, Subject: subject}
	payload := signing.NewPayload(signing.InquiryDomain, message)
	var requests []signing.Request
	for i, signer := range []string{"", witness} {
		requests = append(requests, turn(signer, payload, func(by exchange.Operator, der []byte) {
			login.Officers = append(login.Officers[:i], citizen.OfficerSignature{Operator: by, Signature: der})
		}))
	}
	return r.collect(requests, func(ctx context.Context) (string, error) {
		code, err := r.Inquiries.Prepare(ctx, login)
		return inquiryPath + "?code=" + code, err
	})
}
