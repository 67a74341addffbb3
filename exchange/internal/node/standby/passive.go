package standby

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/outage"
	"xinqiao/ledger/replica"
)

// awaitOtherFor is how long a restarted active host of a pair waits for the standby, whose records are never older.
const awaitOtherFor = 10 * time.Second

// Passive is the side of a host that does not serve. It ends with a RoleChange when the ledger makes it active.
type Passive struct {
	receiver
	cluster *cluster.Cluster
	current atomic.Bool // the ledger has caught up since the start
	problem problem
	exports exports

	quarantine quarantine

	changing  sync.Mutex // serializes changes of roles, and protects activated
	activated bool
}

// NewPassive returns the Passive of a host that replicates the ledger.
func NewPassive(h *host.Host, c *cluster.Cluster) *Passive {
	p := &Passive{receiver: receiver{host: h}, cluster: c}
	p.problem.set(errors.New("this host has not caught up with the ledger's leader, so it does not know its role"))
	return p
}

// Run follows the roles until ctx ends.
func (p *Passive) Run(ctx context.Context) {
	defer p.close()
	p.cluster.AwaitCurrent(ctx)
	waiting := outage.New(p.host.Log)
	for ctx.Err() == nil && p.cluster.SyncWithLeader(ctx) != nil {
		waiting.Failed(slog.LevelWarn, "leader", "this host waits for the ledger's leader to learn its role")
	}
	p.current.Store(ctx.Err() == nil)
	for began := time.Now(); ctx.Err() == nil; host.Sleep(ctx, 100*time.Millisecond) {
		if err := p.step(ctx, began); ctx.Err() == nil && p.problem.set(err) {
			p.host.Log.Warn("this host does not serve", "err", err)
		}
	}
}

// complete reports whether this host has every acknowledged write.
func (p *Passive) complete(roles ledger.Roles) bool {
	return roles.Paired() && roles.Session == p.session.Load()
}

func (p *Passive) step(ctx context.Context, began time.Time) error {
	p.changing.Lock()
	defer p.changing.Unlock()
	switch roles, me := p.host.Roles(), host.Number(p.host.Config); {
	case p.activated:
	case roles.Active == me && p.begun.Load(): // a switch, or a takeover that committed late
		return p.activate(ctx, roles)
	case roles.Active == me:
		return p.resume(ctx, roles, time.Since(began) < awaitOtherFor)
	case p.complete(roles) && p.silence() > takeOverAfter:
		p.host.Log.Warn("the active host is silent: taking over")
		p.host.Crash("takeover-before-append")
		return p.claim(ctx, roles)
	case p.complete(roles) && p.yielded.Load() != nil:
		p.host.Log.Warn("the active host is sick: taking over", "fault", string(*p.yielded.Load()))
		return p.claim(ctx, roles)
	default:
		return p.checkFit()
	}
	return nil
}

// resume lets a host that was active before it started serve again, unless its disk is out of date.
func (p *Passive) resume(ctx context.Context, roles ledger.Roles, patient bool) error {
	own, err := readPosition(p.host)
	if err != nil {
		return err
	}
	_, signed := p.host.OtherHost()
	other := queryOther(ctx, p.host)
	takesOver := other.Status.State == admin.HostStandby && (patient || !other.Status.Unfit)
	switch {
	case signed && roles.Paired() && (takesOver || patient && other.Status.State == admin.HostUnreachable):
		return errors.New("waiting for the standby to take over")
	case p.host.RolledBack() && !signed:
		err := cluster.ForgottenError(replica.ErrForgotten)
		p.host.Fail(err)
		return err
	case p.host.RolledBack(), own.behind(other.Position), signed && roles.Version > 0 && !own.exists():
		return errors.New("this host's data directory was rolled back or emptied: " +
			"run xinqiao standby promote on the host with the newer records")
	case roles.Version == 0 && !own.exists():
		return p.activate(ctx, roles)
	}
	return p.claim(ctx, roles) // a new version voids any change that the previous process left in flight
}

// claim makes this host active and unpaired.
func (p *Passive) claim(ctx context.Context, old ledger.Roles) error {
	deciding, cancel := context.WithTimeout(ctx, decideWithin)
	defer cancel()
	roles, err := ledger.SetRoles(deciding, p.host.Ledger, old, ledger.Roles{Active: host.Number(p.host.Config)})
	if err != nil {
		return exchange.Errorf("record this host as active: %w", err)
	}
	p.host.Crash("takeover-after-append")
	return p.activate(ctx, roles)
}

func (p *Passive) activate(ctx context.Context, roles ledger.Roles) error {
	l := p.host.Ledger
	if err := l.AwaitVerified(ctx, roles.Version); err != nil {
		return err
	}
	p.close()
	// All of the other host's cosignatures are below this entry, so it becomes this host's mark.
	root, err := l.Root(roles.Version)
	if err := errors.Join(err, p.compareHeads(nil), clearIncoming(p.host.Config)); err != nil {
		return err
	}
	if err := l.Remember(checkpoint.Checkpoint{Size: roles.Version, Root: root}); err != nil {
		return err
	}
	p.activated = true
	p.host.Log.Info("this host is active", "epoch", roles.Version)
	change := &RoleChange{Mode: host.Active, Roles: roles, DiskChecked: true}
	if fault := p.yielded.Load(); fault != nil {
		change.Yielded = *fault
	}
	p.host.Fail(change)
	return nil
}
