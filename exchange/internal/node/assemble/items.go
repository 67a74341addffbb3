package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/itemdesk"
	"xinqiao/exchange/internal/node/sources"
)

// NewItems wires the console's pages about the department's own items.
func NewItems(b Base, src *sources.Set, oversight Oversight, privacy Privacy) (Part, error) {
	desk, err := itemdesk.New(itemdesk.Config{Host: b.Host, Member: b.Member, Publisher: b.Publisher,
		Sources: src, Recalls: privacy.Recalls, Records: oversight.DB,
		Audit: func(ctx context.Context, v exchange.Viewing) error { return b.Views.Record(ctx, v, "") }})
	return Part{Jobs: []Job{b.hourly("failed to discard abandoned drafts", desk.Expire)},
		Mount: func(f *Frontends) { f.Console.Items = desk }}, err
}
