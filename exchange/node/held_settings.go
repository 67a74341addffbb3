package node

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/proxy"
)

// The holds of the settings that grant access or receive data.
const (
	webhookHold    = "webhook:" // followed by a system
	proxiesHold    = "setting:trusted_proxies"
	certHeaderHold = "setting:web.proxy_cert_header"
	syslogHold     = "setting:syslog"
	dutiesHold     = "setting:counter_duties"
)

// heldSettings is what an older configuration may not bring back, and what is left without it.
type heldSettings struct {
	holds         []admin.RestoreHold
	web, portal   proxy.Trust
	syslog        error // why no audit events may be sent now
	counterDuties bool
}

// holdSettings returns the subscribers whose webhooks may receive events, and limits the other settings, which are
// those of the node's start. The caller holds Node.reloading.
func (r *restored) holdSettings(c host.Config, subscribers []webhook.Subscriber,
	confirmed string) []webhook.Subscriber {
	started := r.node.host.Config
	configured := map[string][]string{}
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
	if started.Syslog != nil {
		configured[syslogHold] = []string{started.Syslog.Address}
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
	if held[syslogHold] != nil {
		now.syslog = errors.New("the collector's address is on hold: see xinqiao hold list")
	} else if !r.compared {
		now.syslog = errors.New("the node has not reconciled with the ledger, so the collector's address may be older")
	}
	r.settings.Store(&now)
	return slices.DeleteFunc(subscribers, func(s webhook.Subscriber) bool { return held[webhookHold+s.System] != nil })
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
