package console

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/oversight/signing"
)

// confirmName has the clerk and a witness sign that they have checked a party's identity document.
func (c counter) confirmName(v casework.View, party string) error {
	witness, err := c.colleague("witness")
	if err != nil {
		return err
	}
	name := cases.NameConfirmation{Party: party, Reason: cases.NameReason(c.typed(party + "-name-reason")),
		Officers: []exchange.Operator{c.desk.Clerk.Operator, signing.OperatorOf(witness)}}
	if err := c.desk.CheckName(c.r.Context(), v.ID, name); err != nil {
		return c.explain(err)
	}
	p := v.Parties[slices.IndexFunc(v.Parties, func(p cases.Party) bool { return p.Party == party })]
	s := c.statement("name", v, signing.Field{Name: "sheet-person", Value: p.Name + " " + p.Subject.Key()},
		signing.Field{Name: "reason", Value: c.text(c.r, "counter.name-reason."+string(name.Reason))})
	var statements [2][]byte
	var requests []signing.Request
	for i, signer := range []string{"", witness} {
		request := signing.NewStatementRequest(s, "", func(_ context.Context, s signing.Signed) (string, error) {
			statements[i] = canon.MustMarshal(s)
			return "", nil
		})
		request.Signer = signer
		requests = append(requests, request)
	}
	return c.collect(requests, func(ctx context.Context) (string, error) {
		return caseAddress(v.ID), c.explain(c.desk.ConfirmName(ctx, v.ID, name, statements))
	})
}
