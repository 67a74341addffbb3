package counter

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
func (r counter) confirmName(v casework.View, party string) error {
	r.Form.As("witness", party+"-witness")
	reason := r.Form.As("name-reason", party+"-name-reason")
	witness, err := r.colleague("witness")
	if err != nil {
		return err
	}
	name := cases.NameConfirmation{Party: party, Reason: cases.NameReason(reason),
		Officers: []exchange.Operator{r.desk.Clerk.Operator, signing.OperatorOf(witness)}}
	if err := r.desk.CheckName(r.Context(), v.ID, name); err != nil {
		return r.explain(err)
	}
	p := v.Parties[slices.IndexFunc(v.Parties, func(p cases.Party) bool { return p.Party == party })]
	s := statement("name", v, signing.Field{Name: "sheet-person", Value: p.Name + " " + p.Subject.Key()},
		signing.Field{Name: "reason", Value: r.T("counter.name-reason." + string(name.Reason))})
	var statements [2][]byte
	var requests []signing.Request
	for i, signer := range []string{"", witness} {
		request := r.Statement(s, func(_ context.Context, s signing.Signed) (string, error) {
			statements[i] = canon.MustMarshal(s)
			return "", nil
		})
		request.Signer = signer
		requests = append(requests, request)
	}
	return r.collect(requests, func(ctx context.Context) (string, error) {
		return caseAddress(v.ID), r.explain(r.desk.ConfirmName(ctx, v.ID, name, statements))
	})
}
