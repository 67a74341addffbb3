package node

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"time"

	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/adminlog"
)

// reloadTimeout bounds each part of a reload, which may wait for a source or for the ledger.
const reloadTimeout = time.Minute

// Reload rereads everything that a running node can change, and logs the outcome. A part that fails keeps its previous
// state and does not affect the others. If the configuration file is invalid, nothing is reloaded.
func (n *Node) Reload(ctx context.Context) {
	log := n.host.Log
	// Put logs its failure. The reload goes on, because it may be what repairs the keyring.
	event := adminlog.Event{Kind: adminlog.Command, Action: "SIGHUP", Outcome: adminlog.Succeeded}
	_ = n.host.AdminLog.Put(&event)
	if n.pair.passive != nil { // it gets everything else from the active host, or reads it when it becomes active
		log.Info("reloaded the certificates of a host that does not serve", "err", n.host.ReloadCredentials())
		return
	}
	next, err := host.Load(host.ConfigFile(n.host.Config))
	if err != nil {
		log.Error("reload failed; nothing was changed", "err", err)
		return
	}
	reloaded, failed := []string{}, []string{}
	for _, part := range []struct {
		name   string
		reload func(context.Context) error
	}{
		// Systems come first: revoking a token must not wait for anything.
		{"systems", func(ctx context.Context) error { _, err := n.ReloadSystems(ctx); return err }},
		{"certificates", func(ctx context.Context) error {
			starting := !n.published.Load()
			_, err := n.host.Renew(ctx, false)
			if starting && errors.Is(err, host.ErrNotInForce) {
				return nil // the ledger has not arrived yet; startup records the certificates
			}
			return err
		}},
		{"sources", func(ctx context.Context) error { _, err := n.publisher.ReloadSources(ctx); return err }},
	} {
		limited, cancel := context.WithTimeout(ctx, reloadTimeout)
		err := part.reload(limited)
		cancel()
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			log.Error("failed to reload "+part.name, "err", err)
			failed = append(failed, part.name)
		default:
			reloaded = append(reloaded, part.name)
		}
	}
	if settings := restartSettings(n.host.Config, next); len(settings) > 0 {
		log.Warn("changed settings need a restart", "settings", settings)
	}
	log.Info("reload finished", "reloaded", reloaded, "failed", failed)
}

// restartSettings returns the top-level keys that differ and that a node reads only at startup.
func restartSettings(running, next host.Config) (keys []string) {
	// Operators take effect when the signed roster is published.
	next.Systems, next.Sources, next.Operators = running.Systems, running.Sources, running.Operators
	before, after := reflect.ValueOf(running), reflect.ValueOf(next)
	for field, value := range before.Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if key != "" && !reflect.DeepEqual(value.Interface(), after.FieldByIndex(field.Index).Interface()) {
			keys = append(keys, key)
		}
	}
	return keys
}
