package node

import (
	"context"
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/console"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/review/emergency"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/publish"
	"xinqiao/exchange/node/internal/service"
	"xinqiao/ledger"
)

// reviewing assembles review cases and the review of emergencies.
type reviewing struct {
	cases       *review.Cases
	emergencies *emergency.Desk
	audited     service.Oversight
}

func (r *reviewing) open(n *Node) (extension, error) {
	r.cases, r.emergencies = review.New(casesConfig(n)), emergency.New(emergencyConfig(n))
	r.audited = n.service.Oversight(n.oversight.flags.service, r.cases)
	return extension{
		subscriber: host.Subscriber{Entry: func(t ledger.Told) {
			if x := t.Entry.Erase; x != nil && t.Leaf.Result == ledger.Committed {
				if row, ok := n.query.Index().Lookup(x.Holder, x.Entry.String()); ok {
					r.cases.NoteErasure(row.Index)
				}
			}
		}, Name: "review cases", Save: func() ([]byte, error) { return nil, r.cases.ApplyErasures() }},
		run:     r.cases.Run,
		console: func(c *console.Config) { c.Reviews, c.Emergencies = r.cases, r.emergencies },
		api:     func(c *api.Config) { c.Oversight = r.audited.By(exchange.BySystem) },
	}, nil
}

func casesConfig(n *Node) review.Config {
	return review.Config{
		Party: n.broker.Party(), DB: n.oversight.records, Flags: n.oversight.flags.service,
		Ready: func() error { return n.service.Ready("node.Reviews") },
		Row:   n.query.Reader(exchange.ByOfficer).Peek, Basis: n.broker.Consents().Record,
		Append: n.host.AppendFact, KeptUntil: n.host.Config.Retention.RecordsUntil,
		Suspend: func(ctx context.Context, o exchange.Operator) error {
			_, err := n.publisher.Suspend(ctx, admin.Suspension{Operators: []exchange.Operator{o}})
			if errors.Is(err, publish.ErrNobody) {
				return review.ErrNotServing
			}
			return err
		},
	}
}

func emergencyConfig(n *Node) emergency.Config {
	return emergency.Config{
		Party: n.broker.Party(), Consents: n.broker.Consents(), DB: n.oversight.records,
		Row: n.query.Reader(exchange.ByOfficer).Peek, Ask: n.host.Peers.Emergency,
		Search: func(ctx context.Context, sight exchange.Sight, by string,
			q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
			return n.query.Reader(sight).Search(ctx, by, q)
		},
		Audit: func(ctx context.Context, v exchange.Viewing) error { return n.broker.View(ctx, v, "") },
		Publish: func(ctx context.Context, a emergency.Act, commitment gm.Digest) error {
			_, err := n.publisher.ReviewSigned(ctx, governance.ReviewAct(a), commitment)
			return err
		},
	}
}
