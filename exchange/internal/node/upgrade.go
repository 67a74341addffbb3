package node

import (
	"context"
	"net/http"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/upgrade"
	"xinqiao/exchange/internal/server"
)

// runUpgradeMode returns when the node is out of upgrade mode or ctx has ended. Meanwhile it does the one part of a
// start that the ledger may need in order to go on: a renewed or newly admitted member records its certificates.
func runUpgradeMode(ctx context.Context, h *host.Host, c *cluster.Cluster) {
	if !h.Upgrade.Active() {
		return
	}
	cause := upgrade.Error()
	h.Log.Warn(cause.Msg, "hint", cause.Hint)
	c.AwaitCurrent(ctx)
	for ctx.Err() == nil && h.Upgrade.Active() {
		err := c.RecordCertificates(ctx)
		if err == nil {
			break
		}
		h.Log.Debug("this department's certificates are not recorded yet", "err", err)
		host.Sleep(ctx, time.Second)
	}
	if h.Upgrade.AwaitEnd(ctx) {
		h.Log.Info("this node has left upgrade mode")
	}
}

// afterUpgrade returns a job that waits until the node is out of upgrade mode.
func afterUpgrade(h *host.Host, job assemble.Job) assemble.Job {
	return func(ctx context.Context) {
		if h.Upgrade.AwaitEnd(ctx) {
			job(ctx)
		}
	}
}

// closedForUpgrade returns a handler that refuses all requests in upgrade mode, and otherwise passes them to pages.
func closedForUpgrade(h *host.Host, pages http.Handler) http.Handler {
	refuse := server.Refuse(upgrade.Error(), h.Log)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !h.Upgrade.Active():
			pages.ServeHTTP(w, r)
		case strings.HasPrefix(r.URL.Path, "/api/"):
			refuse.ServeHTTP(w, r)
		default:
			http.Error(w, "系统正在升级，请稍后再试。\nThis service is being upgraded. Please try again later.",
				http.StatusServiceUnavailable)
		}
	})
}

// apiRefusal returns why the API refuses a route of a scope now. The data bureau's routes also work in upgrade mode,
// because the features are enabled through them.
func apiRefusal(n *Node) func(server.Scope) *exchange.Error {
	return func(scope server.Scope) *exchange.Error {
		if scope != server.ScopeBureau || !n.host.Upgrade.Active() {
			return n.blocked()
		}
		if err := n.pair.unavailable(); err != nil {
			return err
		}
		return n.restored.blocked.Load() // a restored node may still have credentials that were revoked
	}
}
