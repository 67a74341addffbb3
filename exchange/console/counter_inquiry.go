package console

import (
	"context"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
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

func (c *console) inquiryArea() area {
	if c.cfg.Counter == nil || c.cfg.Signatures == nil {
		return area{}
	}
	return area{menu: []menuItem{{"menu.inquiry", inquiryPath, roleClerk}},
		inMenu: func(*http.Request) bool { return c.cfg.Inquiries != nil },
		routes: []route{
			c.clerkRoute("GET "+inquiryPath, counter.inquiry),
			c.clerkRoute("POST "+inquiryPath, counter.inquiry),
		}}
}

func (c counter) inquiry() error {
	if c.cfg.Inquiries == nil {
		return c.nowhere(c.w, c.r)
	}
	if c.r.Method == http.MethodPost || c.r.Form.Get("code") == "" { // the next person
		c.endInquiry(c.r)
	}
	witnesses, err := c.colleagues("witness")
	if err == nil && c.r.Method == http.MethodPost {
		if err = c.beginInquiry(); err == nil {
			return nil
		}
	}
	v := map[string]any{"Witnesses": witnesses, "Portal": c.cfg.PortalURL, "Code": c.r.Form.Get("code")}
	return c.formPage(c.w, c.r, "counter_inquiry", v, c.typedForm(c.r, inquiryPath), err)
}

// endInquiry ends the portal session that the request's clerk has opened for a person, unless that is in serving.
func (c *console) endInquiry(r *http.Request, serving ...exchange.Subject) {
	officer := visitOf(r).officer
	if clerk := signing.OperatorOf(officer); c.cfg.EndInquiry != nil && string(clerk) != officer {
		c.cfg.EndInquiry(clerk, serving...)
	}
}

func (c counter) beginInquiry() error {
	who := c.text(c.r, "counter.person")
	subject, err := c.subject("", who)
	if err != nil || subject.Kind != exchange.Person {
		return c.refuse(c.r, "counter.bad-number", who)
	}
	witness, err := c.colleague("witness")
	if err != nil {
		return err
	}
	challenge, err := c.cfg.Inquiries.Challenge(c.r.Context())
	if err != nil {
		return err
	}
	message, err := c.cfg.Inquiries.ToSign(challenge.Token, subject)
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
	return c.collect(requests, func(ctx context.Context) (string, error) {
		code, err := c.cfg.Inquiries.Prepare(ctx, login)
		return inquiryPath + "?code=" + code, err
	})
}
