package counter

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
)

// enteredAgain is what officers sign when they confirm a party's name.
func enteredAgain(p cases.Party) signing.Field {
	return signing.Field{Name: "sheet-confirmed", Value: p.Name + " " + p.Subject.Key()}
}

// confirmedInAdvance returns the confirmation of a party whose number the witness has entered on a draft's page.
func (r counter) confirmedInAdvance(p cases.Party) (cases.NameConfirmation, bool) {
	number := r.Form.Text(p.Party + "-again")
	c := cases.NameConfirmation{Party: p.Party, Reason: cases.NotCompared, Officers: r.officers(), Number: number}
	return c, number != ""
}

// confirmName has the clerk and a witness sign that they have checked a party's identity document.
func (r counter) confirmName(v casecounter.View, party string) error {
	r.Form.As("witness", party+"-witness")
	i := slices.IndexFunc(v.Parties, func(p cases.Party) bool { return p.Party == party })
	if i < 0 {
		return web.Invalid("", "counter.error")
	}
	p := v.Parties[i]
	reason := cases.NameReason(r.Form.As("name-reason", party+"-name-reason"))
	if p.NameCheck.State == cases.NameUnchecked {
		reason = cases.NotCompared
	}
	witness, err := r.colleague("witness")
	if err != nil {
		return err
	}
	name := cases.NameConfirmation{Party: party, Reason: reason, Number: r.Form.As("again", party+"-again"),
		Officers: []exchange.Operator{r.desk.Clerk.Operator, signing.OperatorOf(witness)}}
	if err := r.desk.CheckName(r.Context(), r.desk.Caller, v.ID, name); err != nil {
		return r.explain(err)
	}
	s := statement("name", v, enteredAgain(p),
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
		return caseAddress(v.ID), r.explain(r.desk.ConfirmName(ctx, r.desk.Caller, v.ID, name, statements))
	})
}
