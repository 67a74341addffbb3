package node

import (
	"context"
	"embed"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/agreed"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/internal/node/systemlog"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/lang"
)

const (
	remarkFor   = 30 * 24 * time.Hour // how long after a restore "not found" mentions it
	checkWithin = 3 * time.Second     // how long a request waits for the check at the start

	notCaughtUp = "it has not caught up with the other nodes"

	contractHold = "contract:" // followed by an item
	sourceHold   = "source:"   // followed by a source's name
)

// restored checks at every start whether the node has lost records. If so, it reconciles the node with the ledger, and
// keeps systems and administrators out until then.
type restored struct {
	node     *Node
	detector *rollback.Detector
	tracer   *rollback.Tracer
	state    atomic.Pointer[recovery.State] // as before the reconciliation
	guard    systemlog.Guard
	checked  chan struct{}                  // closed when blocked reflects the check
	done     chan struct{}                  // closed when the node may serve
	blocked  atomic.Pointer[exchange.Error] // why it may not yet
	systems  atomic.Pointer[systemlog.Filtered]
	history  *rollback.Settings
	trusted  map[string][]string // see trustedAtStart
	settings atomic.Pointer[heldSettings]

	// Node.reloading protects these.
	config   host.Config // whose systems were read last
	compared bool        // guard has the ledger's systems
}

func (r *restored) open(n *Node) (err error) {
	r.node, r.config, r.done = n, n.host.Config, make(chan struct{})
	r.checked = make(chan struct{})
	r.guard = systemlog.NewGuard(n.host, n.services.Member.DB)
	r.systems.Store(&systemlog.Filtered{})
	db := n.newDB()
	if r.detector, err = rollback.Open(n.host, db); err != nil {
		return err
	}
	r.tracer = rollback.NewTracer(n.host, db)
	if r.history, err = rollback.OpenSettings(n.host.ID.Engine, db, r.tracer.Mark); err != nil {
		return err
	}
	r.trusted = trustedAtStart(n.host)
	n.host.CheckHold = r.checkHold
	n.sources.Servers.History = r.history
	n.sources.Servers.AwaitCurrent = r.awaitReconciled
	n.host.BeforeAppend = r.detector.BeforeAppend
	n.services.Member.Trace = r.tracer.Trace
	n.services.Member.Mark = r.tracer.Mark
	n.services.Recovery.AwaitCheck = r.awaitCheck
	if host.RecordsLost(r.config) || n.cluster.Replica.Rejoins() {
		r.block(notCaughtUp)
	}
	return r.readState()
}

// readState blocks a node that is known to have lost records.
func (r *restored) readState() error {
	state, err := r.node.services.Recovery.State()
	if err != nil {
		return err
	}
	r.node.reloading.Lock()
	defer r.node.reloading.Unlock()
	r.state.Store(&state)
	r.compared = !state.Pending
	if state.Pending {
		r.block(notCaughtUp)
	}
	return nil
}

func (r *restored) isChecked() bool {
	select {
	case <-r.checked:
		return true
	default:
		return false
	}
}

func (r *restored) awaitCheck() error { return awaitStart(r.checked) }

func (r *restored) awaitReconciled() error { return awaitStart(r.done) }

func awaitStart(step <-chan struct{}) error {
	select {
	case <-step:
		return nil
	case <-time.After(checkWithin):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "node.Restore",
			Msg:  "this node has just started and has not compared its records with the ledger",
			Hint: "retry shortly; the node must be able to reach the other nodes"}
	}
}

// refusal returns why systems and administrators are refused now, or nil. An isolated node cannot check its records.
// Unless it has cause to doubt them, it stays open for inspection.
func (r *restored) refusal() *exchange.Error {
	if !r.isChecked() && r.blocked.Load() == nil && !r.node.cluster.Isolated(context.Background()) {
		if err := r.awaitCheck(); err != nil {
			return exchange.AsError(err)
		}
	}
	return r.blocked.Load()
}

// check catches up with the leader, and blocks the node if it has lost records.
func (r *restored) check(ctx context.Context) error {
	if err := r.node.cluster.SyncWithLeader(ctx); err != nil || r.isChecked() {
		return err
	}
	if err := errors.Join(r.detector.Check(ctx, r.node.services.Member), r.readState()); err != nil {
		return err
	}
	if err := (signedSystems{r.node}).apply(); err != nil { // the ledger may have been behind at the start
		return err
	}
	close(r.checked)
	return nil
}

func (r *restored) advance(ctx context.Context) {
	jobs.Every(ctx, r.node.host.Log, time.Minute, "failed to note that the records are current", r.detector.Advance)
}

// expire deletes expired records until ctx ends, while the other members agree with this node's clock. Most owners
// wait for the reconciliation first.
func (r *restored) expire(ctx context.Context) {
	h := r.node.host
	ctx = agreed.With(ctx, r.node.cluster.Clock.Agreed)
	r.node.services.Member.Lifecycle.ExpireLoop(ctx, h.Log, h.Clock, r.await)
}

func (r *restored) block(cause string) {
	r.blocked.Store(&exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRestored, Op: "node.Restore",
		Msg:  "this node was restored or rolled back and has not reconciled with the ledger: " + cause,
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
	for last := ""; ctx.Err() == nil; host.Sleep(ctx, time.Second) {
		r.node.cluster.AwaitCurrent(ctx)
		err := r.reconcile(ctx)
		if err == nil {
			err = r.tracer.Begin()
		}
		if err == nil {
			r.node.sources.Servers.Note()
			r.blocked.Store(nil)
			close(r.done)
			break
		}
		if ctx.Err() == nil && err.Error() != last {
			last = err.Error()
			h.Log.Warn("failed to reconcile the records with the ledger; retrying", "err", err)
		}
		if errors.Is(err, host.ErrOlderKeys) { // other causes are not for unauthenticated callers
			r.block(last)
		}
	}
	if ctx.Err() != nil {
		return
	}
	if holds, _ := r.holds(ctx); len(holds) > 0 { // it fails if the node is stopping
		h.Log.Warn("holds await action: run xinqiao hold list", "holds", holds)
	}
}

// reconcile can be repeated after a failure or a crash.
func (r *restored) reconcile(ctx context.Context) error {
	n, h := r.node, r.node.host
	if err := r.check(ctx); err != nil {
		return err
	}
	state := *r.state.Load()
	if !state.Pending {
		return nil
	}
	if held, ok := h.Ledger.AppliedCerts(h.Config.Department); ok {
		if _, err := h.ID.Superseded(held); err != nil {
			return err
		}
	}
	restore := lifecycle.Restore{Entries: state.Entries, VaultLost: state.VaultLost}
	if err := r.tracer.ReadMarks(ctx, n.services.Member, &restore); err != nil {
		return err
	}
	holds, err := n.services.Member.Lifecycle.Reconcile(ctx, restore)
	if err != nil {
		return err
	}
	err = n.services.Recovery.Update(func(s *recovery.State) {
		s.Holds = append(s.Holds, holds...)
		s.Pending = false
	})
	if err != nil {
		return err
	}
	// The lost records may have begun a later epoch, whose backup must also notice the licences from now on.
	return licence.BeginBackup(n.services.Member.DB, h.Clock())
}

func (r *restored) reconcileSystems(ctx context.Context, restore lifecycle.Restore) error {
	r.node.reloading.Lock()
	defer r.node.reloading.Unlock()
	if err := errors.Join(r.guard.Reconcile(ctx, r.node.systemLog), r.history.Reconcile(restore)); err != nil {
		return err
	}
	r.compared = true
	_, err := r.node.applySystems(r.config, "")
	return err
}

// filter reads the systems of a configuration that may call. Before the guard can tell, nobody is authenticated.
func (r *restored) filter(c host.Config, confirmed string) (systemlog.Filtered, error) {
	systems, err := host.ReadSystems(c)
	if err == nil {
		err = r.node.api.CheckSystems(systems) // first, or a mistyped scope would count as a removed one
	}
	filtered := systemlog.Filtered{Admitted: systems}
	if err == nil && r.compared && r.state.Load().RestoredAt != 0 {
		filtered, err = r.guard.Filter(systems, confirmed)
	}
	if err == nil && r.compared {
		filtered, err = r.holdFormer(filtered, confirmed)
	}
	if err != nil {
		return filtered, err
	}
	return r.node.systemLog.Limit(filtered)
}

// holdFormer is Guard.HoldFormer. If that fails in a running node, as without its key agent, a stolen token must still
// end. The node then refuses every system that has changed.
func (r *restored) holdFormer(in systemlog.Filtered, confirmed string) (systemlog.Filtered, error) {
	out, err := r.guard.HoldFormer(r.node.systemLog, in, confirmed)
	inEffect := r.node.api.Systems()
	if err == nil || len(inEffect) == 0 {
		return out, err
	}
	r.node.host.Log.Warn("failed to compare the calling systems with earlier ones; "+
		"new and changed systems are refused until the next reload", "err", err)
	return in.Unchanged(inEffect), nil
}

func (r *restored) holds(ctx context.Context) ([]admin.RestoreHold, error) {
	if err := r.refusal(); err != nil {
		return nil, err
	}
	state, err := r.node.services.Recovery.State()
	list := append([]admin.RestoreHold{}, r.systems.Load().Holds...)
	list = append(list, r.settings.Load().holds...)
	if r.holdsAuthority(false) {
		list = append(list, admin.RestoreHold{Name: host.TimestampsHold, Reason: admin.HoldSetting})
	}
	for _, name := range r.node.sources.Servers.Held() {
		list = append(list, admin.RestoreHold{Name: sourceHold + name, Reason: admin.HoldSource})
	}
	for _, name := range state.Holds {
		kind, _, _ := strings.Cut(name, ":")
		if reason := admin.HoldReason(kind); reason != admin.HoldWithdrawn { // 0.5.0 stored those too
			list = append(list, admin.RestoreHold{Name: name, Reason: reason})
		}
	}
	withdrawn, unknown := r.node.publisher.Withdrawals.Held(ctx)
	for _, name := range withdrawn {
		list = append(list, admin.RestoreHold{Name: publish.WithdrawnHold + name, Reason: admin.HoldWithdrawn})
	}
	items, unread := r.node.sources.HeldContracts(ctx)
	for _, item := range items {
		settings, _ := r.node.sources.Loads.BringsBack(item, r.node.sources.Contract(item)) // the hold stands anyway
		list = append(list, admin.RestoreHold{Name: contractHold + string(item), Reason: admin.HoldContract,
			Undoes: strings.Join(settings, ", ")})
	}
	return list, errors.Join(err, unknown, unread)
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
	case list[i].Reason == admin.HoldContract:
		err = r.node.sources.ConfirmContract(ctx, exchange.Item(strings.TrimPrefix(name, contractHold)), by.Name)
	case list[i].Reason == admin.HoldSource:
		err = r.node.sources.Servers.Confirm(strings.TrimPrefix(name, sourceHold))
	case name == host.TimestampsHold:
		r.holdsAuthority(true)
	case list[i].Reason == admin.HoldWithdrawn:
		err = r.node.publisher.Withdrawals.Confirm(ctx, strings.TrimPrefix(name, publish.WithdrawnHold))
	case strings.HasPrefix(name, systemlog.HoldPrefix) || list[i].Reason == admin.HoldSetting:
		_, err = r.node.applySystems(r.config, name)
	default:
		err = r.node.services.Recovery.Update(func(s *recovery.State) {
			s.Holds = slices.DeleteFunc(s.Holds, func(held string) bool { return held == name })
		})
	}
	if err != nil {
		return nil, err
	}
	r.node.host.Log.Info("hold confirmed", "hold", name, "by", by.Name)
	return r.holds(ctx)
}

// checkPerson is broker.Config.PersonRevoked.
func (r *restored) checkPerson(chain []byte, relied time.Time) error {
	if err := r.node.services.Recovery.CheckHold(recovery.HoldPersonCRL); err != nil {
		return err
	}
	return r.node.people.Check(chain, relied)
}

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// remark is api.Config.Remark. The node cannot tell a lost record or credential from one that never existed.
func (r *restored) remark(code exchange.Code, language string) string {
	state := r.state.Load()
	recent := r.node.host.Clock().Sub(time.UnixMilli(state.RestoredAt)) < remarkFor
	switch {
	case code == exchange.CodeNotFound && recent:
		return messages.Format(lang.Of(language),
			"; this node was restored from a backup of %s and lost the records made in between",
			time.UnixMilli(state.BackupAt).UTC().Format(time.RFC3339))
	case code == exchange.CodeCredentials && state.RestoredAt != 0 && len(r.systems.Load().Holds) > 0:
		return messages.Format(lang.Of(language),
			"; this node was restored from a backup, and some systems await its administrator")
	}
	return ""
}
