package node

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
)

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
