package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/peer"
	"xinqiao/exchange/internal/peer/feature"
	"xinqiao/ledger"
)

// Features lists the enabled features and queries every member for its version.
func (c *Cluster) Features(ctx context.Context) (admin.FeatureReport, error) {
	enabled := slices.DeleteFunc(ledger.Features(), func(f ledger.Feature) bool { return !c.host.Ledger.Enabled(f) })
	return admin.FeatureReport{Enabled: enabled, Members: c.survey(ctx), UpgradeMode: c.host.Upgrade.Active()}, nil
}

// survey queries both hosts of every member: a standby follows the ledger too.
func (c *Cluster) survey(ctx context.Context) []feature.Support {
	members := c.host.Members()
	depts := slices.Sorted(maps.Keys(members))
	standbys := make([]*feature.Support, len(depts))
	var wg sync.WaitGroup
	for i, dept := range depts {
		if m := members[dept]; m.Standby.Peer != "" {
			wg.Go(func() { standbys[i] = queryOtherHost(ctx, c.host, dept, m) })
		}
	}
	results := feature.Survey(ctx, c.host.Peers, c.host.Config.Department, depts)
	wg.Wait()
	for i := range results {
		results[i].Standby = standbys[i]
	}
	return results
}

// queryOtherHost uses a connection of its own, because the node's client calls only active hosts.
func queryOtherHost(ctx context.Context, h *host.Host, dept exchange.Dept, m ledger.Member) *feature.Support {
	surveyed := h.ActiveHost(dept)
	if dept == h.Config.Department {
		surveyed = host.Number(h.Config)
	}
	client := peer.NewClient(peer.ClientConfig{Dial: h.Dial,
		Address: func(exchange.Dept) (string, bool) { return m.Addresses(surveyed.Other()).Peer, true }})
	defer client.Close()
	return new(feature.Query(ctx, client, dept))
}

// checkFeatures refuses an order that enables a feature which some member does not support.
func (c *Cluster) checkFeatures(ctx context.Context, order []ledger.Entry) error {
	var enabling []ledger.Feature
	for _, e := range order {
		if f := e.Fact; f != nil && f.Type == ledger.FactFeature && !c.host.Ledger.Enabled(ledger.FeatureOf(f.Key)) {
			enabling = append(enabling, ledger.FeatureOf(f.Key))
		}
	}
	if len(enabling) == 0 {
		return nil
	}
	if err := c.SyncWithLeader(ctx); err != nil { // a node that is behind may not know all members
		return err
	}
	return feature.Check(slices.DeleteFunc(c.survey(ctx), c.isShutOut), enabling...)
}

// isShutOut reports whether an unreachable member must not keep features from being enabled. One whose certificates
// have expired or were withdrawn cannot connect, and an authority whose own have expired cannot withdraw anybody.
func (c *Cluster) isShutOut(m feature.Support) bool {
	return m.Error != "" &&
		cmp.Or(c.host.Ledger.CheckSigner(exchange.Authority), c.host.Ledger.CheckSigner(m.Department)) != nil
}
