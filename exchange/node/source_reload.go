package node

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
)

// Probe loads new exports and checks that each source responds. It fails only if the node is stopping.
func (n *Node) Probe(ctx context.Context) ([]source.Report, error) {
	current, done, err := n.sources.take()
	if err != nil {
		return nil, err
	}
	defer done()
	if err := current.Probe(ctx); ctx.Err() == nil {
		n.noteSilence(err)
	}
	return n.sources.reports(), nil
}

// ReloadSources opens the sources as the configuration file has them now. It changes nothing if that would break an
// item that works.
func (n *Node) ReloadSources(ctx context.Context) ([]source.Report, error) {
	n.catalogues.Lock()
	defer n.catalogues.Unlock()
	written, err := host.ReadAllItems(n.host.Config)
	if err != nil {
		return nil, err
	}
	// Items in force keep their published form. The others may have a source before they are published.
	items := slices.Clone(n.sources.inForce)
	for _, item := range written {
		if !slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == item.Item }) {
			items = append(items, item)
		}
	}
	next, err := n.openSources(ctx, items)
	if err != nil {
		return nil, err
	}
	before := n.sources.reports()
	for _, r := range next.Reports() {
		worked := func(old source.Report) bool { return old.Item == r.Item && old.Error == "" }
		if r.Error != "" && slices.ContainsFunc(before, worked) {
			err := fmt.Errorf("source %s: %s: %s", r.Source, r.Item, r.Error)
			err = errors.Join(err, next.Close())
			_, probeErr := n.Probe(ctx) // restores the metrics
			return nil, errors.Join(err, probeErr)
		}
	}
	if err := n.sources.use(next); err != nil {
		n.host.Log.Warn("failed to close the previous sources", "err", err)
	}
	n.host.Log.Info("sources reloaded")
	return n.sources.reports(), nil
}

// sourceConfigs returns a function that reads the sources from c's file again. Sources that a program has set itself
// stay as they are.
func sourceConfigs(c host.Config) func() (map[string]source.Config, error) {
	read := func() (map[string]source.Config, error) {
		now, err := host.Load(host.ConfigFile(c))
		return now.Sources, err
	}
	if onFile, err := read(); err == nil && reflect.DeepEqual(onFile, c.Sources) {
		return read
	}
	return func() (map[string]source.Config, error) { return c.Sources, nil }
}
