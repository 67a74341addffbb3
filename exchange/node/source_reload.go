package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
)

// sourcesPath is where the admin socket reports what the node has loaded.
const sourcesPath = "/sources"

// serveSources adds the admin routes that load sources.
func serveSources(mux *http.ServeMux, n *Node) {
	thenReport := func(action func(context.Context, *Node) error) http.HandlerFunc {
		return withoutTimeout(func(ctx context.Context) ([]source.Report, error) {
			err := action(ctx, n)
			return n.sources.reports(), err
		})
	}
	mux.HandleFunc("POST "+sourcesPath, thenReport(probeSources))
	mux.HandleFunc("POST "+sourcesPath+"/reload", thenReport(reloadSources))
}

// withoutTimeout serves an admin operation for as long as the client waits: a large register loads for minutes.
func withoutTimeout[T any](operation func(context.Context) (T, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{}) // fails only if the client has gone
		administered(w, r, func(context.Context) (T, error) { return operation(r.Context()) })
	}
}

// probeSources loads new exports and checks that each source responds. It fails only if the node is stopping.
func probeSources(ctx context.Context, n *Node) error {
	current, done, err := n.sources.take()
	if err != nil {
		return err
	}
	defer done()
	if err := current.Probe(ctx); ctx.Err() == nil {
		n.noteSilence(err)
	}
	return nil
}

// reloadSources opens the sources as the configuration file has them now. It changes nothing if that would break an
// item that works.
func reloadSources(ctx context.Context, n *Node) error {
	n.catalogues.Lock()
	defer n.catalogues.Unlock()
	written, err := host.ReadAllItems(n.host.Config)
	if err != nil {
		return err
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
		return err
	}
	before := n.sources.reports()
	for _, r := range next.Reports() {
		worked := func(old source.Report) bool { return old.Item == r.Item && old.Error == "" }
		if r.Error != "" && slices.ContainsFunc(before, worked) {
			err := fmt.Errorf("source %s: %s: %s", r.Source, r.Item, r.Error)
			return errors.Join(err, next.Close(), probeSources(ctx, n)) // the probe restores the metrics
		}
	}
	if err := n.sources.use(next); err != nil {
		n.host.Log.Warn("failed to close the previous sources", "err", err)
	}
	n.host.Log.Info("sources reloaded")
	return nil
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
