package counter

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// colleagues returns the choices of the field "witness" or "supervisor".
func (r counter) colleagues(field string) ([]web.Option, error) {
	tickets, err := r.desk.Colleagues(r.Context(), field == "supervisor")
	list := []web.Option{{Value: "", Label: r.T("counter.choose")}}
	for _, t := range tickets {
		list = append(list, web.Option{Value: string(t.Operator), Label: r.OperatorName("", t.Operator)})
	}
	return list, err
}

// colleague returns the clerk ID of the person who is chosen in such a field.
func (r counter) colleague(field string) (string, error) {
	tickets, err := r.desk.Colleagues(r.Context(), field == "supervisor")
	i := slices.IndexFunc(tickets, func(t authority.Ticket) bool { return string(t.Operator) == r.Form.Text(field) })
	if err != nil {
		return "", err
	} else if i < 0 {
		return "", web.Invalid(field, "counter.error."+field)
	}
	return signing.ClerkID(tickets[i]), nil
}

func (r counter) staff() cases.Staff {
	return cases.Staff{Operator: r.desk.Clerk.Operator, Supervisor: exchange.Operator(r.Form.Text("supervisor"))}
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
func (r counter) batchRequests(v casecounter.View, call cases.Call, step string, into *[]cases.Signature) (
	list []signing.Request, err error) {
	batch, ok := v.Batch(call, step)
	if !ok {
		return nil, nil
	}
	b := signing.Batch{Batch: batch, Staff: r.staff(), At: r.Clock().Truncate(time.Second)}
	for _, request := range b.Requests {
		b.Names = append(b.Names, v.Names[request.Ref])
	}
	for i, by := range []exchange.Operator{b.Operator, b.Supervisor} {
		var signer string
		if b.By = by; by == "" {
			break
		} else if i > 0 {
			if signer, err = r.colleague("supervisor"); err != nil {
				return nil, err
			}
		}
		payload, err := b.Payload(r.Engine)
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
func (r counter) collect(requests []signing.Request, finish func(context.Context) (string, error)) error {
	if len(requests) == 0 {
		return r.Done(finish(r.Context()))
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
	return r.Await(requests[0])
}
