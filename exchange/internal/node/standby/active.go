package standby

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// A RoleChange is the error with which a host asks to be stopped and opened again in another mode.
type RoleChange struct {
	Mode  host.Mode
	Roles ledger.Roles // under which it may serve, with host.Active

	DiskChecked bool         // see host.Host
	Yielded     health.Fault // for which the other host gave way, if it did
}

// Error implements error.
func (*RoleChange) Error() string { return "this host's role has changed" }

// Active is the side of the host that serves. Without a standby it passes writes through.
type Active struct {
	// InDoubt returns the items whose export this host does not serve. Set it before the node is ready.
	InDoubt func() []string

	host   *host.Host
	ready  func() bool
	health func() health.Report

	yielded  health.Fault // see RoleChange
	yielding yieldRule    // used only by heartbeats

	// Writers hold gate for reading, so that each write either precedes a session's copy or is sent in that session.
	gate     sync.RWMutex
	session  atomic.Pointer[session]
	resigned atomic.Bool // no write succeeds any more
	draining atomic.Bool
	writes   atomic.Uint64 // begun
	problem  problem

	changing sync.Mutex   // serializes changes of roles
	roles    ledger.Roles // the last that this host has written or was started with
}

// NewActive routes a host's vault and configuration through the result. Records go through Update.
func NewActive(h *host.Host, start RoleChange, ready func() bool, report func() health.Report) *Active {
	a := &Active{InDoubt: func() []string { return nil },
		host: h, roles: start.Roles, ready: ready, health: report, yielded: start.Yielded,
		yielding: yieldRule{began: time.Now(), inherited: start.Yielded}}
	h.ReplicateFiles = func() error {
		return a.write(func() error { return nil }, func(s *session) error { return s.settle(s.sendConfig()) })
	}
	h.RequireStandby = a.requireStandby
	h.ChangeVault = func(path, content string, change func() error) error {
		return a.write(change, func(s *session) error { return s.changeVault(path, content, change) })
	}
	return a
}

// requireStandby is host.Host.RequireStandby.
func (a *Active) requireStandby() error {
	if _, signed := a.host.OtherHost(); !signed {
		return nil
	}
	return a.write(notPaired, func(s *session) error {
		if !s.paired.Load() {
			return notPaired()
		}
		return s.sendConfig()
	})
}

// Update is store.Store.Update on both hosts.
func (a *Active) Update(records []store.Record) error {
	return a.write(func() error { return a.host.Store.Update(records) },
		func(s *session) error { return s.update(records) })
}

func (a *Active) write(alone func() error, replicated func(*session) error) error {
	a.gate.RLock()
	defer a.gate.RUnlock()
	a.writes.Add(1)
	switch s := a.session.Load(); { // before resigned, which is set before a session is removed
	case a.resigned.Load():
		return errResigned()
	case s == nil:
		return alone()
	default:
		return replicated(s)
	}
}

func errResigned() error {
	err := ledger.Fenced("standby.Write")
	err.Kind, err.Err = exchange.Undetermined, ledger.ErrFenced // the other host may have this write
	return err
}

// Unavailable returns why this host must admit no request now, or nil. A host that was frozen or cut off would
// otherwise answer reads from records that the other has changed since.
func (a *Active) Unavailable() *exchange.Error {
	if s := a.session.Load(); a.resigned.Load() || a.draining.Load() || s != nil && s.leaseExpired() {
		return ledger.Fenced("standby.Admit")
	}
	return nil
}

// Run pairs with the standby whenever there is one, until linked ends. It changes no roles once running has ended, so
// that a stopping node still replicates but does not wait for the ledger.
func (a *Active) Run(running, linked context.Context) {
	const maxPause = 30 * time.Second
	for pause, next := time.Second, time.Now(); running.Err() == nil && a.checkRoles(); {
		if _, signed := a.host.OtherHost(); !signed {
			a.forgetPair()
		} else if a.ready() && !time.Now().Before(next) {
			paired, err := a.replicate(running, linked)
			if running.Err() == nil && !a.resigned.Load() && a.problem.set(err) {
				a.host.Log.Warn("not paired: the loss of this host would lose data", "err", err)
			}
			if _, failed := errors.AsType[copyError](err); failed { // each attempt may pause writes
				next, pause = time.Now().Add(pause), min(2*pause, maxPause)
			} else if paired {
				pause = time.Second
			}
		}
		select {
		case <-running.Done():
		case <-jobs.Tick(time.Second):
		}
	}
}

// forgetPair lets a host whose standby was removed start at once again.
func (a *Active) forgetPair() {
	a.problem.set(nil)
	if p, _ := readPosition(a.host); p.exists() {
		_ = a.host.Store.Delete(store.KindStandby, []byte(positionKey)) // a failed write stops the node
	}
}

// A copyError ended a session before the hosts were paired.
type copyError struct{ error }

// replicate runs one session. Writes that the standby missed wait until it returns.
func (a *Active) replicate(running, linked context.Context) (paired bool, err error) {
	s, err := a.beginSession(linked)
	if err != nil {
		return false, err
	}
	a.problem.set(nil)
	a.host.Log.Info("copying to the standby")
	var workers sync.WaitGroup
	defer workers.Wait()
	defer close(s.released)
	defer a.session.Store(nil)
	copied := make(chan struct{})
	workers.Go(func() { s.end(a.heartbeats(s)) })
	workers.Go(func() { s.end(s.copyAndFollow(copied)) })
	select {
	case <-s.ctx.Done():
		return false, copyError{context.Cause(s.ctx)}
	case <-copied:
	}
	s.paired.Store(true)
	me := host.Number(a.host.Config)
	if err := a.setRoles(running, ledger.Roles{Active: me, Session: s.id}); err != nil {
		s.end(err)
		return false, err
	}
	a.host.Log.Info("paired: the standby has every write")
	<-s.ctx.Done()
	a.host.Crash("standby-before-unpair")
	return true, errors.Join(context.Cause(s.ctx), a.setRoles(running, ledger.Roles{Active: me}))
}

// setRoles changes the roles. Unless this host then knows that it is still active, it resigns.
func (a *Active) setRoles(ctx context.Context, next ledger.Roles) (err error) {
	a.changing.Lock()
	defer a.changing.Unlock()
	handover := next.Active != host.Number(a.host.Config)
	switch {
	case a.resigned.Load():
		return ledger.ErrFenced
	case handover && !a.roles.Paired():
		return notPaired()
	}
	deciding, cancel := context.WithTimeout(ctx, decideWithin)
	defer cancel()
	if a.roles, err = ledger.SetRoles(deciding, a.host.Ledger, a.roles, next); err != nil || handover {
		a.resign(err)
	}
	return err
}

// checkRoles resigns if somebody else has changed the roles, and reports whether this host goes on.
func (a *Active) checkRoles() bool {
	a.changing.Lock()
	defer a.changing.Unlock()
	if a.host.Roles() != a.roles {
		a.resign(ledger.ErrFenced)
	}
	return !a.resigned.Load()
}

func (a *Active) resign(cause error) {
	if !a.resigned.Swap(true) {
		a.reopen(cause)
	}
}

func (a *Active) reopen(cause error) {
	a.host.Log.Info("this host stops serving", "cause", cause)
	a.host.Fail(&RoleChange{Mode: host.Passive, DiskChecked: a.host.DiskChecked || a.ready()})
}

func notPaired() error {
	return refusal("the hosts are not paired", "wait until xinqiao standby status shows them as paired")
}

func refusal(msg, hint string) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStandby, Msg: msg, Hint: hint}
}
