package node

import (
	"archive/tar"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/console"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
)

// publicSite assembles the disclosure register, topic requests, the declared totals and the public site.
type publicSite struct {
	ledger *ledger.Ledger
	source public.Source
	ready  func() error
}

func (p *publicSite) open(n *Node) (extension, error) {
	h, party := n.host, n.broker.Party()
	p.ledger, p.ready = h.Ledger, func() error { return n.service.Ready("node.Public") }
	register := disclosure.New(disclosure.Config{Party: party, Network: n.citizens.network, Ready: p.ready,
		Members: func() []exchange.Dept { return slices.Collect(maps.Keys(h.Members())) }})
	desk := disclosure.NewDesk(register)
	n.citizens.topics = desk
	declarer := public.NewDeclarer(party, n.onceOnly.cases.service.Spared, n.citizens.satisfaction)
	p.source = public.Source{Origin: h.Ledger.Origin(), Engine: h.ID.Engine, Leaves: h.Store.Leaves,
		Root: h.Ledger.Root, Matters: n.onceOnly.matters.InForce, Text: register.RawText, Log: h.Log}
	return extension{
		subscriber: host.Subscriber{Entry: register.Note,
			Keep: func(t ledger.Told) bool { return disclosure.IsStatement(t.Entry) }},
		run: func(ctx context.Context) {
			n.cluster.AwaitCurrent(ctx)
			var wg sync.WaitGroup
			wg.Go(func() {
				jobs.EveryBy(ctx, h.Log, h.Clock, time.Hour, "failed to delete expired topics", desk.Expire)
			})
			wg.Go(func() { jobs.EveryBy(ctx, h.Log, h.Clock, time.Hour, "failed to declare totals", declarer.Declare) })
			register.Run(ctx)
			wg.Wait()
		},
		console: func(c *console.Config) { c.Disclosures, c.Topics = register, desk },
	}, nil
}

// build writes the site for a checkpoint as a tar archive.
func (p *publicSite) build(ctx context.Context, _ admin.Principal, size uint64, w io.Writer) (admin.Site, error) {
	size, err := p.checkpoint(ctx, size)
	if err != nil {
		return admin.Site{}, err
	}
	archive, files := tar.NewWriter(w), 0
	report, err := public.Build(ctx, p.source, size, func(name string, content []byte) error {
		files++
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(content))}); err != nil {
			return err
		}
		_, err := archive.Write(content)
		return err
	})
	if err != nil {
		return admin.Site{}, err
	}
	return admin.Site{Checkpoint: size, Root: report.Root, Time: report.Time, Files: files}, archive.Close()
}

// checkpoint waits until size entries are cosigned and stored. For zero it chooses the newest checkpoint.
func (p *publicSite) checkpoint(ctx context.Context, size uint64) (uint64, error) {
	const patience = 5 * time.Second
	if err := p.ready(); err != nil {
		return 0, err
	}
	if size == 0 {
		soon, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		_ = p.ledger.AwaitCheckpoint(soon, p.ledger.Verified()) // without a quorum, the last checkpoint will do
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, end, err := p.ledger.Whole(ctx, 0, size)
	if err != nil {
		newest, _, _ := p.ledger.Checkpoint()
		return 0, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.Public", Err: err,
			Msg:  fmt.Sprintf("no such checkpoint: this node's newest has %d entries", newest),
			Hint: "choose a smaller --checkpoint, or wait until the node has caught up"}
	}
	return end, nil
}
