package console

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// colleagues returns the choices of the field "witness" or "supervisor".
func (c counter) colleagues(field string) ([]option, error) {
	tickets, err := c.desk.Colleagues(c.r.Context(), field == "supervisor")
	list := []option{{"", c.text(c.r, "counter.choose")}}
	for _, t := range tickets {
		list = append(list, option{string(t.Operator), c.frame(c.r).OperatorName("", t.Operator)})
	}
	return list, err
}

// colleague returns the clerk ID of the person who is chosen in such a field.
func (c counter) colleague(field string) (string, error) {
	tickets, err := c.desk.Colleagues(c.r.Context(), field == "supervisor")
	i := slices.IndexFunc(tickets, func(t authority.Ticket) bool { return string(t.Operator) == c.typed(field) })
	if err != nil {
		return "", err
	} else if i < 0 {
		return "", c.refuse(c.r, "counter.error."+field)
	}
	return signing.ClerkID(tickets[i]), nil
}

func (c counter) staff() cases.Staff {
	return cases.Staff{Operator: c.desk.Clerk.Operator, Supervisor: exchange.Operator(c.typed("supervisor"))}
}

// turn returns a request that passes its signature to keep. An empty signer is the clerk.
func turn(signer string, p signing.Payload, keep func(by exchange.Operator, der []byte)) signing.Request {
	return signing.Request{Signer: signer, Payload: p,
		Run: func(_ context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
			keep(signing.OperatorOf(by.ID), sig.ASN1())
			return "", nil
		}}
}

// batchRequests asks the staff to sign the requests that a call sends, if there are any. They always sign: leaving it
// to the holder to demand that would record a denial.
func (c counter) batchRequests(v casework.View, call cases.Call, step string, into *[]cases.Signature) (
	list []signing.Request, err error) {
	batch, ok := v.Batch(call, step)
	if !ok {
		return nil, nil
	}
	b := signing.Batch{Batch: batch, Staff: c.staff(), At: c.cfg.Clock().Truncate(time.Second)}
	for _, request := range b.Requests {
		b.Names = append(b.Names, v.Names[request.Ref])
	}
	for i, by := range []exchange.Operator{b.Operator, b.Supervisor} {
		var signer string
		if b.By = by; by == "" {
			break
		} else if i > 0 {
			if signer, err = c.colleague("supervisor"); err != nil {
				return nil, err
			}
		}
		payload, err := b.Payload(c.cfg.Engines[0])
		if err != nil {
			return nil, err
		}
		list = append(list, turn(signer, payload, func(by exchange.Operator, der []byte) {
			*into = append((*into)[:i], cases.Signature{By: by, At: b.At, Value: der}) // one can sign again
		}))
	}
	return list, nil
}

// collect has the requests signed in turn, if there are any, and then calls finish for the address of the result.
func (c counter) collect(requests []signing.Request, finish func(context.Context) (string, error)) error {
	if len(requests) == 0 {
		next, err := finish(c.r.Context())
		if err == nil {
			redirect(c.w, c.r, next)
		}
		return err
	}
	last := len(requests) - 1
	for i := range last {
		requests[i].Then = &requests[i+1]
	}
	keep := requests[last].Run
	requests[last].Run = func(ctx context.Context, by exchange.Administrator, sig gm.Signature) (string, error) {
		if _, err := keep(ctx, by, sig); err != nil {
			return "", err
		}
		return finish(ctx)
	}
	requests[0].Back = c.r.URL.Path
	c.awaitSignature(c.w, c.r, requests[0])
	return nil
}
