package node

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/grounds"
	"xinqiao/ledger"
)

// consentAnswers lists them, oldest first.
func (n *Node) consentAnswers(ctx context.Context) (list []governance.ConsentAnswer, err error) {
	err = n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		list = nil
		for _, f := range v.All(ledger.FactConfirmation) {
			a := governance.ConsentAnswer{Consent: f.Key, Grantee: f.Grantee, Holder: f.Provider, Said: grounds.Heard(v, f.Key), At: f.Time, Index: f.Version - 1}
			if of := v.Fact(ledger.FactAuthority, f.Key); of != nil {
				a.Reads = of.Reads
			}
			list = append(list, a)
		}
		return nil
	})
	slices.SortFunc(list, func(a, b governance.ConsentAnswer) int { return cmp.Compare(a.Index, b.Index) })
	return list, err
}

// Inquiries returns a page of them.
func (n *Node) Inquiries(ctx context.Context, cursor string) (page admin.InquiryPage, err error) {
	page.Inquiries = []admin.InquiryInfo{}
	list, next, err := n.inquiries(ctx, exchange.Page{Cursor: cursor})
	for _, q := range list {
		page.Inquiries = append(page.Inquiries, admin.InquiryInfo{Consent: q.ID, Requester: q.Requester, Assurance: q.Assurance, Given: q.Given, AskBy: q.AskBy,
			Late: !n.host.Clock().Before(q.AskBy)})
	}
	page.Next = next
	return page, err
}
