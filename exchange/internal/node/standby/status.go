package standby

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/ledger"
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
	session := a.session.Load()
	switch {
	case a.resigned.Load():
		s.State = admin.HostDeposed
	case a.ready() && (session == nil || !session.leaseExpired()):
		s.State = admin.HostActive
	}
	if fault := a.health().Fault; fault != "" {
		setProblem(&s, ownFault(a.host, fault))
	}
	if session != nil {
		s.Problem = cmp.Or(s.Problem, session.config.invalid.get())
	}
	if s.State == admin.HostActive {
		if items := a.InDoubt(); len(items) > 0 && a.health().Fault == "" {
			setProblem(&s, exchange.Errorf("exports that may have been replaced are not served; run xinqiao doctor: %s",
				strings.Join(items, ", ")))
		}
	}
	return s
}

// Answer implements Role.
func (a *Active) Answer(_ context.Context, message []byte) ([]byte, error) {
	return answer(message, func(req request) (response, error) {
		if req.Session != 0 {
			return response{}, errors.New("it has not become the standby yet")
		} else if req.Act != nil && a.ready() {
			return response{Stored: a.host.AdminLog.Put(req.Act) == nil}, nil
		}
		own, err := readPosition(a.host)
		return response{Status: a.Status(), Position: own, Roles: a.host.Roles()}, err
	})
}

// Status implements Role.
func (p *Passive) Status() admin.HostStatus {
	own, _ := readPosition(p.host) // a failed store stops the node
	s := admin.HostStatus{State: admin.HostIncomplete, Version: buildinfo.Version, CompleteAt: own.At,
		Problem: cmp.Or(p.problem.get(), p.exports.problem.get())}
	if err := p.checkFit(); err != nil {
		s.Unfit = true
		setProblem(&s, err)
	}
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
func (p *Passive) Answer(ctx context.Context, message []byte) ([]byte, error) {
	return answer(message, func(req request) (response, error) {
		switch {
		case req.Session == 0:
			own, err := readPosition(p.host)
			return response{Indexing: p.exports.busy(p.host), Status: p.Status(), Position: own,
				Roles: p.host.Roles()}, err
		case !p.current.Load():
			return response{}, errors.New("it is catching up with the ledger")
		case req.Begin != nil:
			if p.quarantine.holds(p.cluster.Health.Report()) {
				return response{}, errors.New("its disk or its keys have not worked for long enough")
			}
			return response{}, p.begin(req.Session, *req.Begin)
		case req.CountVoters:
			return response{VoteSpare: p.voteSpare(ctx)}, nil
		}
		resp, err := p.handle(req)
		if req.Heartbeat != nil {
			resp.Condition = p.condition()
		}
		return resp, err
	})
}

func setProblem(s *admin.HostStatus, err error) {
	s.Problem = err.Error()
	if m, ok := err.(*exchange.Message); ok {
		s.ProblemKey = &exchange.Message{Key: m.Key}
		for _, arg := range m.Args {
			s.ProblemKey.Args = append(s.ProblemKey.Args, fmt.Sprint(arg)) // gob carries no named type in an interface
		}
	}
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
	if h.Upgrade.Active() {
		s.This.UpgradeMode = true
		setProblem(&s.This, exchange.Errorf("this host is in upgrade mode; the hosts pair when that has ended"))
	}
	if addr, signed := h.OtherHost(); signed {
		other := queryOther(ctx, h)
		s.Other = &other.Status
		s.Other.Host, s.Other.Peer = me.Other(), addr
		markDeposed(&s, other.Roles)
		// A host that has yielded responds again only when its disk and keys let it reopen.
		a, active := role.(*Active)
		if active && a.yielded != "" && roles.Version == roles.Since && s.Other.State == admin.HostUnreachable {
			s.Other.State = admin.HostDeposed
			setProblem(s.Other, faultError(h, me.Other(), a.yielded))
		}
	}
	return s
}

// markDeposed corrects the state of a host whose ledger lacks the takeover. other is zero if the other host is
// unreachable.
func markDeposed(s *admin.PairStatus, other ledger.Roles) {
	bothClaim := s.Active == s.This.Host && (other.Active == s.Other.Host || s.Other.State == admin.HostActive)
	switch {
	case !bothClaim:
	case other.Version > s.Epoch:
		s.This.State = admin.HostDeposed
	default:
		s.Other.State = admin.HostDeposed
	}
}

// Sample reports the pair's metrics, if the department has a second host.
func Sample(s metrics.Scrape, h *host.Host, role Role) {
	if _, signed := h.OtherHost(); !signed {
		return
	}
	roles := h.Roles()
	own := role.Status()
	covered := own.State == admin.HostStandby && !own.Unfit
	if a, active := role.(*Active); active {
		session := a.session.Load()
		covered = own.State == admin.HostActive && session != nil && !session.unfit.Load()
	}
	s.Gauge("standby_active", "1 if this host serves its department.", metrics.Bool(own.State == admin.HostActive))
	s.Gauge("standby_paired", "1 if the standby has every write and would take over.",
		metrics.Bool(roles.Paired() && covered))
	s.Gauge("standby_active_host", "The number of the department's active host, 1 or 2.", float64(roles.Active))
	if p, passive := role.(*Passive); passive {
		s.Gauge("standby_exports_outdated",
			"Items whose export on this standby is missing or older than the active host's.",
			float64(p.exports.outdated.Load()))
	}
}
