// Package expiry lists everything with an end date that a node depends on, for xinqiao status, doctor and the metrics.
package expiry

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
)

// notice is how long before its expiry an entry is due. The alert XinqiaoExpiry has the same value.
const notice = governance.RenewalWindow

type key struct{ kind, name string }

// dates holds the end of each entry.
type dates map[key]time.Time

// add keeps an entry's earliest end, and ignores the zero time.
func (d dates) add(kind, name string, end time.Time) {
	if known, ok := d[key{kind, name}]; !end.IsZero() && (!ok || end.Before(known)) {
		d[key{kind, name}] = end
	}
}

// extend keeps an entry's latest end, for things of which any one will do.
func (d dates) extend(kind, name string, end time.Time) {
	if end.After(d[key{kind, name}]) {
		d[key{kind, name}] = end
	}
}

// An Inventory is safe for concurrent use.
type Inventory struct {
	host    *host.Host
	reader  *decision.Reader
	people  *host.PersonLists
	systems func() []server.System
	loaded  dates // the TLS files as the node read them at startup

	mu     sync.Mutex
	stamp  stamp // of parsed
	parsed dates

	members sync.Map // a department → its latest memberDates
}

// New returns the inventory of a host whose identity is open; its ledger and people may be nil.
func New(h *host.Host, people *host.PersonLists, systems func() []server.System) *Inventory {
	v := &Inventory{host: h, people: people, systems: systems, loaded: dates{},
		reader: decision.NewReader(h.ID.Engine, h.ID.Anchors.Origin, h.Log)}
	v.loaded.addFiles(h.Config)
	return v
}

// List returns the entries, earliest first.
func (v *Inventory) List(ctx context.Context) []admin.Expiry {
	h, now := v.host, v.host.Clock()
	all := v.published(ctx, now)
	all.add("https", "web.cert", h.ID.Web.Load().Leaf.NotAfter)
	if v.people != nil {
		all.add("person-crl", "person_crl", v.people.Latest().Ends())
	}
	for _, s := range v.systems() {
		all.add("system", s.Name, s.Ends())
	}
	for _, list := range h.ID.Revocations.Lists(now) {
		if slices.ContainsFunc(v.chainsInUse(), list.Covers) { // a retired CA issues no more lists
			all.add("crl", list.Issuer, list.NextUpdate)
		}
	}
	var list []admin.Expiry
	for k, end := range all {
		window := notice
		if k.kind == "person-crl" { // CAs issue these daily
			window = time.Hour
		}
		list = append(list, admin.Expiry{Kind: k.kind, Name: k.name, Expires: end, Due: end.Sub(now) <= window,
			Renew: overview.RenewalCommand(k.kind)})
	}
	slices.SortFunc(list, func(a, b admin.Expiry) int {
		return cmp.Or(a.Expires.Compare(b.Expires), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// published returns the entries that take time to parse. They are parsed again after a change on the ledger, and once
// an hour. While the ledger cannot be read, the last result stands.
func (v *Inventory) published(ctx context.Context, now time.Time) dates {
	s, err := v.read(ctx, now, v.host.Config.Department, exchange.Authority)
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.parsed == nil || err == nil && s.stamp != v.stamp {
		v.stamp, v.parsed = s.stamp, maps.Clone(v.loaded)
		// A reload may have added files.
		if c, err := v.host.Operators.Load(host.ConfigFile(v.host.Config)); err == nil {
			v.parsed.addFiles(c)
		}
		v.addCertificates(v.parsed, exchange.Authority)
		v.addCertificates(v.parsed, v.host.Config.Department)
		v.parsed.addFacts(s, now)
	}
	return maps.Clone(v.parsed)
}
