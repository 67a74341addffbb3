package node

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/proxy"
)

// The holds of the settings that grant access or receive data.
const (
	webhookHold    = "webhook:" // followed by a system
	proxiesHold    = "setting:trusted_proxies"
	certHeaderHold = "setting:web.proxy_cert_header"
	dutiesHold     = "setting:counter_duties"
)

// heldSettings is what an older configuration may not bring back, and what is left without it.
type heldSettings struct {
	holds         []admin.RestoreHold
	web, portal   proxy.Trust
	compared      bool // with the ledger, if the node was restored
	counterDuties bool
}

// holdSettings returns the subscribers whose webhooks may receive events, and limits the other settings, which are
// those of the node's start. The caller holds Node.reloading.
func (r *restored) holdSettings(c host.Config, subscribers []webhook.Subscriber,
	confirmed string) []webhook.Subscriber {
	started := r.node.host.Config
	configured := maps.Clone(r.trusted)
	for _, s := range c.Systems {
		if s.Webhook != nil {
			configured[webhookHold+s.Name] = nil // its files are read only if the system may call
		}
	}
	for _, s := range subscribers {
		configured[webhookHold+s.System] = s.Target.Recipient()
	}
	if len(started.TrustedProxies) > 0 {
		configured[proxiesHold] = started.TrustedProxies
	}
	header := started.Web.ProxyCertHeader
	if header != "" {
		configured[certHeaderHold] = []string{http.CanonicalHeaderKey(header)}
	}
	if started.CounterDuties == nil || *started.CounterDuties {
		configured[dutiesHold] = []string{"true"}
	}
	held, err := r.history.Apply(configured, confirmed)
	if err != nil { // that must not keep a stolen token in use
		r.node.host.Log.Warn("failed to note the configuration's settings in the records", "err", err)
	}

	now := heldSettings{counterDuties: configured[dutiesHold] != nil && held[dutiesHold] == nil}
	for _, name := range slices.Sorted(maps.Keys(held)) {
		now.holds = append(now.holds, admin.RestoreHold{Name: name, Reason: admin.HoldSetting})
	}
	proxies := slices.DeleteFunc(slices.Clone(started.TrustedProxies),
		func(address string) bool { return slices.Contains(held[proxiesHold], address) })
	if held[certHeaderHold] != nil {
		header = ""
	}
	now.web, _ = proxy.New(proxies, header) // host.Load has checked them, and the zero Trust trusts nobody
	now.portal, _ = proxy.New(proxies, "")
	now.compared = r.compared
	r.settings.Store(&now)
	return slices.DeleteFunc(subscribers, func(s webhook.Subscriber) bool { return held[webhookHold+s.System] != nil })
}

// trustedAtStart returns the CAs and the collector that a node trusts until it stops, by their holds.
func trustedAtStart(h *host.Host) map[string][]string {
	trusted := map[string][]string{}
	for hold, path := range map[string]string{host.SealRootsHold: h.Config.SealRoots, host.OIDCHold: h.Config.OIDCCA} {
		if path != "" {
			trusted[hold] = host.Fingerprints(h.ID.Engine, path)
		}
	}
	if s := h.Config.Syslog; s != nil {
		trusted[host.SyslogHold] = append(host.Fingerprints(h.ID.Engine, s.CA), s.Address)
	}
	return trusted
}

// checkHold is host.Host.CheckHold.
func (r *restored) checkHold(name string) error {
	now := r.settings.Load()
	if now == nil || !now.compared {
		return fmt.Errorf("the node has not reconciled with the ledger, so %s may be older", name)
	}
	held := slices.ContainsFunc(now.holds, func(h admin.RestoreHold) bool { return h.Name == name })
	if held || name == host.TimestampsHold && r.holdsAuthority(false) {
		return fmt.Errorf("%s is on hold: see xinqiao hold list", name)
	}
	return nil
}

// holdsAuthority reports whether the time-stamping authority has an address or a CA that was replaced, unless that is
// confirmed now. Like each attempt to obtain a stamp, it reads the files again.
func (r *restored) holdsAuthority(confirmed bool) bool {
	h := r.node.host
	authority := h.Config.Timestamps
	if authority == nil {
		return false
	}
	values := append(host.Fingerprints(h.ID.Engine, authority.Root, authority.CA), authority.URL)
	if err := r.history.Replace(map[string][]string{host.TimestampsHold: values}, confirmed); err != nil {
		h.Log.Warn("failed to note the time-stamping authority in the records", "err", err) // Flush tries again
	}
	return r.history.IsReplaced(host.TimestampsHold, values)
}

// behindProxies applies the forwarding headers of the proxies that are not on hold. A passive standby, which serves
// only metrics and health, trusts none.
func (r *restored) behindProxies(next http.Handler, trust func(*heldSettings) proxy.Trust) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		handler := next
		if now := r.settings.Load(); now != nil {
			handler = trust(now).Handler(next)
		}
		handler.ServeHTTP(w, req)
	})
}

// markSettings records removed settings on the ledger until ctx ends.
func (r *restored) markSettings(ctx context.Context) {
	if r.await(ctx) {
		jobs.Every(ctx, r.node.host.Log, time.Second, "failed to note a removed setting on the ledger", r.history.Flush)
	}
}
