package node

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/console"
	"xinqiao/exchange/internal/privacy/correction/recall"
	"xinqiao/exchange/node/internal/cluster"
)

func (o *onceOnly) openRecalls(n *Node) (extension, error) {
	o.recalls = recall.New(n.broker.Party(), n.query.Reader(exchange.BySystem))
	return extension{
		api:     func(c *api.Config) { c.Recalls = o.recalls },
		console: func(c *console.Config) { c.Recalls = o.recalls },
		run: func(ctx context.Context) {
			n.cluster.AwaitCurrent(ctx)
			o.events.journal.Scan(ctx, o.recalls.Events())
		},
	}, nil
}

func bindRecalls(s *admin.Server, c *cluster.Cluster, recalls *recall.Service) {
	admin.PublishRecall().Handle(s, caughtUp(c, anyCaller(recalls.Publish)))
	admin.ListRecalls().Handle(s, caughtUp(c, noInput(recalls.List)))
	admin.ShowRecall().Handle(s, caughtUp(c,
		anyCaller(func(ctx context.Context, q admin.RecallQuery) (exchange.RecallDetail, error) {
			return recalls.Get(ctx, q.ID, exchange.Page{Cursor: q.Cursor, Limit: 200})
		})))
	admin.ConfirmRecall().Handle(s, caughtUp(c,
		anyCaller(func(ctx context.Context, id string) (exchange.Recall, error) {
			return recalls.Confirm(ctx, "administrator", id) // the ledger names no person
		})))
}
