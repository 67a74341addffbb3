package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// mountVisits connects the inquiries at the counter to the portal, the console and the officers' signer pages.
func mountVisits(f *Frontends, self exchange.Dept, visits *inquiry.Visits) {
	f.Portal.Visits = visits
	f.Console.EndInquiry = visits.End
	visits.Ask = func(officers [2]authority.Ticket, who exchange.Subject, act citizen.Act, signed func()) func() bool {
		s := signing.Statement{Kind: "citizen-act", Origin: f.Console.Signatures.Origin(), Department: self,
			Fields: []signing.Field{{Name: "sheet-person", Value: who.Key()}, {Name: "act", Value: act.Title},
				{Name: "act-details", Value: act.Details}}}
		second := signing.NewStatementRequest(s, "", func(context.Context, signing.Signed) (string, error) {
			signed()
			return "", nil
		})
		second.Signer = signing.ClerkID(officers[1])
		first := signing.NewStatementRequest(s, "", func(context.Context, signing.Signed) (string, error) {
			return "", nil
		})
		first.Then = &second
		clerk := signing.ClerkID(officers[0])
		id := f.Console.Signatures.Add(clerk, first)
		return func() bool {
			state := f.Console.Signatures.Status(clerk, id).State
			return state == signing.Waiting || state == signing.Running
		}
	}
}
