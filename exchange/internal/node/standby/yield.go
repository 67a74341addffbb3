package standby

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

const (
	// yieldAfter is for how many heartbeats only the active host must be sick. The hosts notice the start and the end of
	// a shared fault up to one probe apart.
	yieldAfter = 8
	// probation is how long a new active host needs to notice a fault that has come with the role.
	probation = 20 * time.Second
	// recoverFor is how long a standby's disk and keys must have worked before it pairs again.
	recoverFor = 10 * time.Second
)

// A condition is the standby's response to a heartbeat.
type condition struct {
	Fault health.Fault
	Unfit bool // see admin.HostStatus
	Ready bool // it is complete and suspects no fault
}

// A yieldRule decides when a sick active host gives way.
type yieldRule struct {
	began     time.Time
	inherited health.Fault // for which the other host yielded, until this one has proved free of it
	beats     int
	called    atomic.Bool // by another voter, so the peer port was open after the takeover
}

// NoteCaller records that a member has connected to this host's peer port.
func (a *Active) NoteCaller(dept exchange.Dept) {
	if a.yielded != health.PeerPort || a.yielding.called.Load() || dept == a.host.Config.Department {
		return
	}
	if member, _ := a.host.Ledger.AppliedMember(dept); member.Voter {
		a.yielding.called.Store(true)
	}
}

// due takes both hosts' health at a heartbeat, and reports whether to yield.
func (y *yieldRule) due(own health.Report, standby condition) bool {
	if y.called.Load() || own.Suspected == "" && own.Fault == "" && time.Since(y.began) > probation {
		y.inherited = ""
	}
	// A standby gets no calls from members and does less work, so it may have these faults without knowing.
	shared := own.Fault == y.inherited && (own.Fault == health.PeerPort || own.Fault == health.Stalled)
	y.beats++
	if own.Fault == "" || shared || !standby.Ready {
		y.beats = 0
	}
	return y.beats > yieldAfter
}

// heartbeats runs until the session ends, or returns why it must. It neither logs nor writes while this host serves.
func (a *Active) heartbeats(s *session) error {
	for ; s.ctx.Err() == nil; host.Sleep(s.ctx, heartbeatEvery) {
		standby, err := s.heartbeat()
		if err != nil {
			return err
		}
		own := a.health()
		if began := s.committing.Load(); began != nil && time.Since(*began) > stallWithin {
			own.Fault = cmp.Or(own.Fault, health.Stalled) // the monitor does not watch the records
		}
		if standby.Fault == health.Disk && own.Suspected != health.Disk {
			return errors.New("the standby's disk hangs, fails or is too slow")
		}
		if a.yielding.due(own, standby) && s.mayReopen(own.Fault) {
			a.yield(s, own.Fault)
		}
	}
	return nil
}

// mayReopen reports whether the ledger keeps its quorum if this host reopens with a fault. Without its disk or its keys,
// it would not come back to vote. The standby finds out, because this host may be unable to connect.
func (s *session) mayReopen(f health.Fault) bool {
	if f != health.Disk && f != health.Keys {
		return true
	}
	resp, _ := s.call(respondWithin, request{CountVoters: true}) // an error ends the session
	return resp.VoteSpare
}

// yield resigns first, so that this host can no longer unpair or answer. If the standby misses the message, it takes
// over after the usual silence.
func (a *Active) yield(s *session, f health.Fault) {
	first := !a.resigned.Swap(true)
	_ = s.send(request{Yield: f})
	cause := ownFault(a.host, f)
	s.end(cause)
	if first {
		a.reopen(cause)
	}
}

// voteSpare reports whether the voters that respond are a quorum without the active host.
func (p *Passive) voteSpare(ctx context.Context) bool {
	self := p.host.Config.Department
	if p.cluster.Replica.VotingHost(self) != p.host.Roles().Active {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, respondWithin/2)
	defer cancel()
	var voters int32
	var responding atomic.Int32
	var queries sync.WaitGroup
	for _, member := range p.cluster.Replica.Peers() {
		if !member.Voter {
			continue
		}
		voters++
		if member.Dept == self {
			continue
		}
		queries.Go(func() {
			if r, err := health.Query(ctx, p.host.Peers, member.Dept); err == nil && !r.Fault.Local() {
				responding.Add(1)
			}
		})
	}
	queries.Wait()
	return responding.Load() > voters/2
}

func (p *Passive) condition() condition {
	report := p.cluster.Health.Report()
	unfit := p.checkFit() != nil
	return condition{Fault: report.Fault, Unfit: unfit,
		Ready: !unfit && report.Suspected == "" && p.complete(p.host.Roles())}
}

// checkFit returns why this host could not take over even with every write, or nil.
func (p *Passive) checkFit() error {
	if f := p.cluster.Health.Report().Fault; f != "" {
		return ownFault(p.host, f)
	}
	if p.cluster.Replica.Leader() == "" && p.cluster.Replica.Rejoins() {
		return errors.New("this host lacks entries, and cannot vote until the other voters have elected a leader")
	}
	if p.current.Load() && (p.cluster.Replica.Leader() == "" || p.host.Ledger.Halted() != nil) {
		return errors.New("the standby does not follow the ledger, so it cannot take over")
	}
	return nil
}

// A quarantine keeps a standby out of sessions while the active host's writes would wait for it.
type quarantine struct {
	mu    sync.Mutex
	until time.Time
}

// holds takes this host's health, and reports whether it must begin no session.
func (q *quarantine) holds(r health.Report) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	confined := time.Now().Before(q.until)
	failing := r.Suspected == health.Disk || r.Suspected == health.Keys
	if failing && (confined || r.Fault == r.Suspected) {
		q.until = time.Now().Add(recoverFor)
	}
	return confined || failing
}

// faultError describes the fault of one of this department's hosts.
func faultError(h *host.Host, number ledger.Host, f health.Fault) error {
	member, _ := h.Locate(h.Config.Department)
	at := member.Addresses(number)
	return f.Describe(health.Site{Member: h.Config.Department, Raft: at.Raft, Peer: at.Peer})
}

func ownFault(h *host.Host, f health.Fault) error { return faultError(h, host.Number(h.Config), f) }
