package node

import (
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/grounds"
	"xinqiao/ledger"
)

// consentAnswers lists them, oldest first.
func (n *Node) consentAnswers(ctx context.Context) (list []governance.ConsentAnswer, err error) {
	err = n.ledger.Read(ctx, func(v *ledger.View) error {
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

// InquiryPage lists the consents about which this department has to ask people, without
// telling whom or what.
type InquiryPage struct {
	Inquiries []InquiryInfo `json:"inquiries"`
	Next      string        `json:"next,omitempty"`
}

// InquiryInfo is an inquiry for whoever runs the node or audits it.
type InquiryInfo struct {
	Consent   string        `json:"consent"`
	Requester exchange.Dept `json:"requester"`
	Assurance string        `json:"assurance"`
	Given     bool          `json:"given"` // something was given on it already
	AskBy     time.Time     `json:"askBy"`
	Late      bool          `json:"late"`
}

// Inquiries returns a page of them.
func (n *Node) Inquiries(ctx context.Context, cursor string) (page InquiryPage, err error) {
	page.Inquiries = []InquiryInfo{}
	list, next, err := n.inquiries(ctx, exchange.Page{Cursor: cursor})
	for _, q := range list {
		page.Inquiries = append(page.Inquiries, InquiryInfo{Consent: q.ID, Requester: q.Requester, Assurance: q.Assurance, Given: q.Given, AskBy: q.AskBy,
			Late: !n.clock().Before(q.AskBy)})
	}
	page.Next = next
	return page, err
}
