package node

import (
	"context"
	"reflect"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/server"
)

// Systems returns who may call now, whatever the configuration's file says by now.
func (n *Node) Systems(context.Context) ([]admin.Caller, error) {
	list := []admin.Caller{}
	for _, s := range n.api.Systems() {
		list = append(list, admin.Caller{Name: s.Name, Unit: s.Unit, Token: s.TokenHash != gm.Digest{} && !s.Signed, Signature: !s.Key.IsZero(),
			Certificates: len(s.Certificates), Scopes: s.Scopes, Ends: s.Ends(),
			Endpoints: endpointNames(s.Endpoints), WithheldEndpoints: endpointNames(s.WithheldEndpoints)})
	}
	return list, nil
}

func endpointNames(endpoints []exchange.Endpoint) (names []string) {
	for _, e := range endpoints {
		names = append(names, e.Name)
	}
	return names
}

// mayAsk reports whether a system could put a question now.
func (n *Node) mayAsk(system string) bool {
	systems := slices.Concat(n.restored.systems.Load().Waiting, n.api.Systems())
	return casefile.IsCounter(system) || slices.ContainsFunc(systems, func(s server.System) bool {
		return s.Name == system && slices.Contains(s.Scopes, server.ScopeExchange) && n.host.Clock().Before(s.Ends())
	})
}

func systemNames(lists ...[]server.System) (names []string) {
	for _, s := range slices.Concat(lists...) {
		names = append(names, s.Name)
	}
	return names
}

// anyReportsChanges reports whether one of the systems could report a change now.
func anyReportsChanges(systems []server.System, now time.Time) bool {
	return slices.ContainsFunc(systems, func(s server.System) bool {
		return slices.Contains(s.Scopes, server.ScopeChange) && now.Before(s.Ends())
	})
}

// systemsEnd returns when the first system cannot call any more, the zero time without any.
func systemsEnd(systems []server.System) (first time.Time) {
	for _, s := range systems {
		if end := s.Ends(); first.IsZero() || end.Before(first) {
			first = end
		}
	}
	return first
}

// ReloadSystems reads the file that the node was started with again, and takes its systems and
// nothing else. It needs no quorum: a stolen token has to end while the other nodes are out of reach too.
// When anything in the file is at fault, all systems stay as they were. The change is recorded on the
// ledger in the background.
func (n *Node) ReloadSystems(context.Context) (admin.SystemsChange, error) {
	n.reloading.Lock()
	defer n.reloading.Unlock()
	cfg, err := host.Load(host.ConfigFile(n.host.Config))
	if err != nil {
		return admin.SystemsChange{}, err
	}
	c, err := n.applySystems(cfg, "")
	if err == nil {
		n.host.Log.Info("systems read again", "added", c.Added, "changed", c.Changed, "removed", c.Removed,
			"refused", c.Refused, "looser", c.Looser)
		err = n.host.ReplicateFiles()
	}
	return c, err
}

// applySystems puts a configuration's systems into effect. confirmed names a hold to end. The caller holds reloading.
func (n *Node) applySystems(cfg host.Config, confirmed string) (admin.SystemsChange, error) {
	filtered, err := n.restored.filter(cfg, confirmed)
	if err != nil {
		return admin.SystemsChange{}, err
	}
	next := filtered.Admitted
	subscribers, err := service.ReadWebhooks(cfg, next)
	if err != nil {
		return admin.SystemsChange{}, err
	}
	before := n.api.Systems()
	if err := n.api.Admit(next); err != nil {
		return admin.SystemsChange{}, err
	}
	n.restored.systems.Store(&filtered)
	if n.restored.config = cfg; n.restored.compared {
		n.systemLog.Note(filtered)
	}
	if err := n.restored.guard.Remember(filtered); err != nil { // that must not keep a stolen token in use
		n.host.Log.Warn("failed to note the calling systems in the records", "err", err)
	}
	subscribers = n.restored.holdSettings(cfg, subscribers, confirmed)
	c := compareSystems(before, next, cfg)
	for _, s := range next {
		listed := slices.Contains(c.Added, s.Name) || slices.Contains(c.Changed, s.Name)
		if !listed && n.domains.core.Events.Differs(s.Name, subscribers) {
			c.Changed = append(c.Changed, s.Name)
		}
	}
	if err := n.domains.core.Events.Admit(next, subscribers); err != nil {
		return admin.SystemsChange{}, err
	}
	c.File = host.ConfigFile(cfg)
	c.Holds = slices.Concat(filtered.Holds, n.restored.settings.Load().holds)
	c.Unsigned = filtered.Signed.Unsigned
	c.Withheld = filtered.Withheld
	if len(c.Unsigned) > 0 {
		n.host.Log.Warn("systems are refused or limited until they are signed: run xinqiao system sign",
			"systems", c.Unsigned)
	}
	return c, nil
}

func compareSystems(before, next []server.System, cfg host.Config) (c admin.SystemsChange) {
	find := func(list []server.System, name string) int {
		return slices.IndexFunc(list, func(s server.System) bool { return s.Name == name })
	}
	for _, s := range next {
		if i := find(before, s.Name); i < 0 {
			c.Added = append(c.Added, s.Name)
		} else if !reflect.DeepEqual(before[i], s) {
			c.Changed = append(c.Changed, s.Name)
			if before[i].NeedsBoth() && !s.NeedsBoth() {
				c.Looser = append(c.Looser, s.Name)
			}
		}
	}
	for _, s := range before {
		switch {
		case find(next, s.Name) >= 0:
		case slices.ContainsFunc(cfg.Systems, func(configured host.System) bool { return configured.Name == s.Name }):
			c.Refused = append(c.Refused, s.Name)
		default:
			c.Removed = append(c.Removed, s.Name)
		}
	}
	return c
}
