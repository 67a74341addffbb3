package standby

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/metrics"
	"xinqiao/ledger/buildinfo"
)

// A Role is an Active or a Passive.
type Role interface {
	// Status is what this host knows about itself.
	Status() admin.HostStatus
	// Answer is peer.ServerConfig.Standby.
	Answer(ctx context.Context, message []byte) ([]byte, error)
}

// A problem is the latest error of something that is retried.
type problem struct{ text atomic.Value }

// set reports whether err is a new problem.
func (p *problem) set(err error) bool {
	text := ""
	if err != nil {
		text = err.Error()
	}
	return p.text.Swap(text) != text && err != nil
}

func (p *problem) get() string {
	text, _ := p.text.Load().(string)
	return text
}

// Status implements Role.
func (a *Active) Status() admin.HostStatus {
	s := admin.HostStatus{State: admin.HostStarting, Version: buildinfo.Version, Problem: a.problem.get()}
	if a.ready() && !a.resigned.Load() {
		s.State = admin.HostActive
	}
	if session := a.session.Load(); session != nil {
		s.Problem = cmp.Or(s.Problem, session.config.invalid.get())
	}
	return s
}

// Answer implements Role.
func (a *Active) Answer(_ context.Context, message []byte) ([]byte, error) {
	return answer(message, func(req request) (response, error) {
		if req.Session != 0 {
			return response{}, errors.New("it is active")
		} else if req.Act != nil && a.ready() {
			return response{Stored: a.host.AdminLog.Put(req.Act) == nil}, nil
		}
		own, err := readPosition(a.host)
		return response{Status: a.Status(), Position: own}, err
	})
}

// Status implements Role.
func (p *Passive) Status() admin.HostStatus {
	own, _ := readPosition(p.host) // a failed store stops the node
	s := admin.HostStatus{State: admin.HostIncomplete, Version: buildinfo.Version, CompleteAt: own.At,
		Problem: cmp.Or(p.problem.get(), p.exports.problem.get())}
	switch roles := p.host.Roles(); {
	case !p.current.Load() || roles.Active == host.Number(p.host.Config):
		s.State = admin.HostStarting
	case p.complete(roles):
		s.State = admin.HostStandby
	case p.session.Load() != 0 && p.silence() < respondWithin:
		s.State = admin.HostCopying
	}
	return s
}

// Answer implements Role.
func (p *Passive) Answer(_ context.Context, message []byte) ([]byte, error) {
	return answer(message, func(req request) (response, error) {
		switch {
		case req.Session == 0:
			own, err := readPosition(p.host)
			return response{Indexing: p.exports.busy(), Status: p.Status(), Position: own}, err
		case !p.current.Load():
			return response{}, errors.New("it is catching up with the ledger")
		case req.Begin != nil:
			return response{}, p.begin(req.Session, *req.Begin)
		}
		return p.handle(req)
	})
}

func queryOther(ctx context.Context, h *host.Host) response {
	resp, err := call(ctx, h, 2*time.Second, request{})
	if err != nil {
		resp.Status = admin.HostStatus{State: admin.HostUnreachable, Problem: err.Error()}
	}
	return resp
}

// Report returns the status of this host and the other.
func Report(ctx context.Context, h *host.Host, role Role) admin.PairStatus {
	roles, me := h.Roles(), host.Number(h.Config)
	member, _ := h.Locate(h.Config.Department)
	s := admin.PairStatus{Active: roles.Active, Paired: roles.Paired(), Epoch: roles.Version, This: role.Status()}
	s.This.Host, s.This.Peer = me, member.Addresses(me).Peer
	if addr, signed := h.OtherHost(); signed {
		s.Other = new(queryOther(ctx, h).Status)
		s.Other.Host, s.Other.Peer = me.Other(), addr
	}
	return s
}

// Sample reports the pair's metrics, if the department has a second host.
func Sample(s metrics.Scrape, h *host.Host, role Role) {
	if _, signed := h.OtherHost(); !signed {
		return
	}
	roles, state := h.Roles(), role.Status().State
	s.Gauge("standby_active", "1 if this host serves its department.", metrics.Bool(state == admin.HostActive))
	s.Gauge("standby_paired", "1 if the standby has every write and would take over.",
		metrics.Bool(roles.Paired() && (state == admin.HostActive || state == admin.HostStandby)))
	s.Gauge("standby_active_host", "The number of the department's active host, 1 or 2.", float64(roles.Active))
	if p, passive := role.(*Passive); passive {
		s.Gauge("standby_exports_outdated",
			"Items whose export on this standby is missing or older than the active host's.",
			float64(p.exports.outdated.Load()))
	}
}
