package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/systemlog"
)

// remarkFor is how long after a restore "not found" mentions it.
const remarkFor = 30 * 24 * time.Hour

// restored reconciles a restored node with the ledger, and keeps systems and administrators out until then.
type restored struct {
	node    *Node
	state   recovery.State // as at the start
	guard   systemlog.Guard
	done    chan struct{}                  // closed when the node may serve
	blocked atomic.Pointer[exchange.Error] // why it may not yet
	systems atomic.Pointer[systemlog.Filtered]

	// Node.reloading protects these.
	config   host.Config // whose systems were read last
	compared bool        // guard has the ledger's systems
}

func (r *restored) open(n *Node) (err error) {
	r.node, r.config, r.done = n, n.host.Config, make(chan struct{})
	r.guard = systemlog.NewGuard(n.host, n.broker.Party().DB)
	r.systems.Store(&systemlog.Filtered{})
	if r.state, err = n.broker.Recovery().State(); r.state.Pending {
		r.block("it has not caught up with the other nodes")
	} else {
		r.compared = true
		close(r.done)
	}
	return err
}

func (r *restored) block(cause string) {
	r.blocked.Store(&exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRestored, Op: "node.Restore",
		Msg:  "this node was restored from a backup and has not reconciled with the ledger: " + cause,
		Hint: "retry shortly with the same idempotency key; see xinqiao manual operate/backup"})
}

// await reports whether the node has reconciled before ctx ended.
func (r *restored) await(ctx context.Context) bool {
	select {
	case <-r.done:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// run returns when the node has reconciled or ctx has ended.
func (r *restored) run(ctx context.Context) {
	h := r.node.host
	for last := ""; r.state.Pending && ctx.Err() == nil; host.Sleep(ctx, time.Second) {
		r.node.cluster.AwaitCurrent(ctx)
		err := r.reconcile(ctx)
		if err == nil {
			r.blocked.Store(nil)
			close(r.done)
			break
		}
		if ctx.Err() == nil && err.Error() != last {
			last = err.Error()
			h.Log.Warn("failed to reconcile the restored node with the ledger; retrying", "err", err)
		}
		if errors.Is(err, host.ErrOlderKeys) { // other causes are not for unauthenticated callers
			r.block(last)
		}
	}
	if holds, _ := r.holds(ctx); len(holds) > 0 { // it fails if the node is stopping
		h.Log.Warn("holds after a restore await action: run xinqiao hold list", "holds", holds)
	}
}

// reconcile can be repeated after a failure or a crash.
func (r *restored) reconcile(ctx context.Context) error {
	n, h := r.node, r.node.host
	if err := n.cluster.SyncWithLeader(ctx); err != nil {
		return err
	}
	if held, ok := h.Ledger.AppliedCerts(h.Config.Department); ok {
		if _, err := h.ID.Superseded(held); err != nil {
			return err
		}
	}
	items, unidentified, err := n.broker.Licences().Lost(ctx, r.state.Entries, r.state.VaultLost)
	if err := errors.Join(err, r.reconcileSystems(ctx), n.domains.supply.Deposits.Reconcile(ctx),
		n.domains.supply.Watches.MarkRestored(), n.broker.Recovery().Announce(ctx, r.state)); err != nil {
		return err
	}
	return n.broker.Recovery().Update(func(s *recovery.State) {
		for _, item := range items {
			s.Holds = append(s.Holds, recovery.HoldItem+string(item))
		}
		if s.Pending = false; unidentified {
			s.Holds = append(s.Holds, recovery.HoldIssuing)
		}
	})
}

func (r *restored) reconcileSystems(ctx context.Context) error {
	r.node.reloading.Lock()
	defer r.node.reloading.Unlock()
	if err := r.guard.Reconcile(ctx, r.node.systemLog); err != nil {
		return err
	}
	r.compared = true
	_, err := r.node.applySystems(r.config, "")
	return err
}

// filter reads the systems of a configuration that may call. Before the guard can tell, nobody is authenticated.
func (r *restored) filter(c host.Config, confirmed string) (systemlog.Filtered, error) {
	systems, err := host.ReadSystems(c)
	if err != nil || !r.compared || r.state.RestoredAt == 0 {
		return systemlog.Filtered{Admitted: systems}, err
	}
	return r.guard.Filter(systems, confirmed)
}

func (r *restored) holds(context.Context) ([]admin.RestoreHold, error) {
	if err := r.blocked.Load(); err != nil {
		return nil, err
	}
	state, err := r.node.broker.Recovery().State()
	list := append([]admin.RestoreHold{}, r.systems.Load().Holds...)
	for _, name := range state.Holds {
		kind, _, _ := strings.Cut(name, ":")
		list = append(list, admin.RestoreHold{Name: name, Reason: admin.HoldReason(kind)})
	}
	return list, err
}

func (r *restored) confirm(ctx context.Context, by admin.Principal, name string) ([]admin.RestoreHold, error) {
	r.node.reloading.Lock()
	defer r.node.reloading.Unlock()
	list, err := r.holds(ctx)
	switch i := slices.IndexFunc(list, func(h admin.RestoreHold) bool { return h.Name == name }); {
	case err != nil:
	case i < 0:
		err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "there is no such hold", Hint: "see xinqiao hold list"}
	case list[i].Reason == admin.HoldReplaced || list[i].Reason == admin.HoldRemoved:
		err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRestored,
			Msg:  "the ledger shows that this system's credentials were revoked",
			Hint: "configure its current or new credentials, or delete it, and run xinqiao system reload"}
	case strings.HasPrefix(name, systemlog.HoldPrefix):
		_, err = r.node.applySystems(r.config, name)
	default:
		err = r.node.broker.Recovery().Update(func(s *recovery.State) {
			s.Holds = slices.DeleteFunc(s.Holds, func(held string) bool { return held == name })
		})
	}
	if err != nil {
		return nil, err
	}
	r.node.host.Log.Info("hold after a restore confirmed", "hold", name, "by", by.Name)
	return r.holds(ctx)
}

// checkPerson is broker.Config.PersonRevoked.
func (r *restored) checkPerson(chain []byte, relied time.Time) error {
	if err := r.node.broker.Recovery().CheckHold(recovery.HoldPersonCRL); err != nil {
		return err
	}
	return r.node.people.Check(chain, relied)
}

// remark is api.Config.Remark. The node cannot tell a lost record or credential from one that never existed.
func (r *restored) remark(code exchange.Code, language string) string {
	recent := r.node.host.Clock().Sub(time.UnixMilli(r.state.RestoredAt)) < remarkFor
	switch {
	case code == exchange.CodeNotFound && recent:
		text := lang.Text{ZH: "；本节点已从 %s 的备份恢复，此后至恢复前的记录已丢失",
			EN: "; this node was restored from a backup of %s and lost the records made in between"}
		return fmt.Sprintf(text.In(lang.Of(language)), time.UnixMilli(r.state.BackupAt).UTC().Format(time.RFC3339))
	case code == exchange.CodeCredentials && len(r.systems.Load().Holds) > 0:
		return lang.Text{ZH: "；本节点已从备份恢复，部分系统须由管理员重新配置",
			EN: "; this node was restored from a backup, and some systems await its administrator"}.In(lang.Of(language))
	}
	return ""
}
