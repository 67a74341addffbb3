package node

import (
	"context"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/console"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/node/internal/cluster"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
	"xinqiao/policy/calendar"
)

// flagging assembles misuse detection.
type flagging struct {
	service *detect.Detector
}

func (f *flagging) open(n *Node) (extension, error) {
	cfg, err := detectorConfig(n)
	if err == nil {
		f.service, err = detect.New(cfg)
	}
	if err != nil {
		return extension{}, err
	}
	n.metrics.registry.MustRegister(newFlagCollector(f.service.Open))
	return extension{
		subscriber: host.Subscriber{Name: "misuse rules", Batch: f.service.Entries, Save: f.service.Snapshot,
			Restore: f.service.Restore},
		run:     f.service.Run,
		console: func(c *console.Config) { c.Flags = f.service },
	}, nil
}

func detectorConfig(n *Node) (detect.Config, error) {
	shipped := calendar.Shipped()
	h := n.host
	key, err := h.ID.Keys.LocalTag("flags", []byte("subject tags"))
	if err != nil {
		return detect.Config{}, fmt.Errorf("derive the key of the watch list: %w", err)
	}
	return detect.Config{
		Self: h.Config.Department, Population: h.Config.Population, Thresholds: h.Config.Flags,
		Engine: h.ID.Engine, TagKey: key, DB: n.oversight.records, Index: n.query.Index(), Ledger: h.Ledger,
		Viewed: n.broker.Viewed, CatchUp: n.cluster.SyncWithLeader, Clock: h.Clock, Log: h.Log,
		Record: func(ctx context.Context, v exchange.Viewing) error { return n.broker.View(ctx, v, "") },
		Calendar: func(ctx context.Context) (calendar.Calendar, error) {
			base, err := n.broker.Baseline(ctx)
			if err != nil || base == nil {
				return shipped, err
			}
			return shipped.With(base.Calendar...)
		},
		KeptUntil: func(ctx context.Context, changed time.Time) (time.Time, error) {
			law, err := n.broker.Law(ctx)
			return h.Config.Retention.LogsUntil(law, changed), err
		},
		Ready: func() error {
			if lag, of := n.query.IndexLag(); lag > 0 {
				return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "node.Flags",
					Msg:  fmt.Sprintf("the search index is being built: %d of %d entries are indexed", of-lag, of),
					Hint: "retry shortly"}
			}
			if !n.cluster.Current() {
				return cluster.NotCurrent("node.Flags")
			}
			return nil
		},
	}, nil
}

// opened passes the detail of an access from the broker to the detector.
func (f *flagging) opened(author exchange.Dept, entry ledger.ID, d broker.Detail) {
	f.service.Opened(author, entry, ledger.Body{Item: d.Item, Subject: d.Subject, Case: d.Case, Operator: d.Operator,
		Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority, Reasons: d.Reasons, Request: d.Request})
}
