package standby

import (
	"context"
	"strings"
	"sync/atomic"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
)

// exports keeps a standby's exports indexed, and compares them with the active host's.
type exports struct {
	checked  atomic.Pointer[stamps] // of the files that the results below are about
	loads    atomic.Value           // their sources.LoadsRevision
	outdated atomic.Int64
	problem  problem
}

// busy reports whether the files or the loads in force have changed since the last check.
func (x *exports) busy(h *host.Host) bool {
	checked := x.checked.Load()
	return checked == nil || checked.changed() || x.loads.Load() != sources.LoadsRevision(h)
}

// WatchExports checks the exports whenever they or the configuration change, until ctx ends.
func (p *Passive) WatchExports(ctx context.Context) {
	installed := sources.Installed{}
	for ; ctx.Err() == nil; host.Sleep(ctx, heartbeatEvery) {
		if p.begun.Load() && p.exports.busy(p.host) {
			p.exports.check(ctx, p.host, installed)
		}
	}
}

func (x *exports) check(ctx context.Context, h *host.Host, installed sources.Installed) {
	files := stamps{}
	defer x.loads.Store(sources.LoadsRevision(h))
	defer x.checked.Store(&files)
	files.add(host.ConfigFile(h.Config), host.ExportsFile(h.Config))
	c, err := host.Load(host.ConfigFile(h.Config))
	files.add(c.Catalogue)
	for _, path := range sources.ExportPaths(c) {
		files.add(path, path+".sm3")
	}
	var outdated []string
	if err == nil {
		outdated, err = sources.Prepare(ctx, h, c)
		if err := installed.DeleteUnread(h, c); err != nil {
			h.Log.Warn("failed to delete the copy of an export that is no longer read; delete it by hand", "err", err)
		}
	}
	if x.outdated.Store(int64(len(outdated))); len(outdated) > 0 {
		err = exchange.Errorf("the standby's exports are missing or older than the active host's: %s",
			strings.Join(outdated, ", "))
	}
	if ctx.Err() == nil && x.problem.set(err) {
		h.Log.Warn("some items would be unavailable after a takeover", "err", err)
	}
}
