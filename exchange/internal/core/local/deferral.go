package local

import (
	"context"
	"time"

	"xinqiao/exchange"
)

// CheckDeferral refuses the deferral of a request that is issued at a time, if the law does not allow its length.
func (p *Member) CheckDeferral(ctx context.Context, q exchange.Question, issued time.Time) error {
	bad := func(pointer, msg, hint string) error {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Ask", Pointer: pointer,
			Msg: msg, Hint: hint}
	}
	law, err := p.Law(ctx)
	if err != nil {
		return err
	}
	if !q.Deferral.Until.After(issued) || q.Deferral.Until.After(law.NoticeDeferred.From(issued)) {
		return bad("/deferral/until", "the date is in the past, or more than "+law.NoticeDeferred.String()+" ahead",
			"give the date of the next review")
	}
	return nil
}
