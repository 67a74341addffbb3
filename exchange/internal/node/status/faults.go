package status

import (
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
)

// symptomLasts is how long a symptom must last to count as a fault.
const symptomLasts = 5 * time.Second

// symptoms finds the fault that a member cannot see itself: its cosignatures do not reach the leader in time.
type symptoms struct {
	mu    sync.Mutex
	since map[exchange.Dept]time.Time // when each member stopped cosigning
}

// observe records whether a member cosigns, and returns a fault if it has not for symptomLasts.
func (s *symptoms) observe(m admin.MemberStatus, hasLeader, cosigns bool) health.Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cosigns || !hasLeader || !m.Reachable || m.Halted || m.CannotSign {
		delete(s.since, m.Department)
		return ""
	}
	since, seen := s.since[m.Department]
	if !seen {
		s.since[m.Department] = time.Now()
	} else if time.Since(since) >= symptomLasts {
		return health.Stalled
	}
	return ""
}

// A diagnosis tells the members that cause a fault from those that suffer from it.
type diagnosis struct {
	members []admin.MemberStatus
	leader  exchange.Dept
}

func (d diagnosis) member(dept exchange.Dept) admin.MemberStatus {
	if i := slices.IndexFunc(d.members, func(m admin.MemberStatus) bool { return m.Department == dept }); i >= 0 {
		return d.members[i]
	}
	return admin.MemberStatus{Department: dept}
}

func (d diagnosis) site(dept exchange.Dept) health.Site {
	m := d.member(dept)
	return health.Site{Member: dept, Raft: m.Raft, Peer: m.Peer, Leader: d.leader, LeaderPeer: d.member(d.leader).Peer}
}

// culprit returns the member whose own fault explains that of dept, or "". A follower depends on the leader, and the
// leader on a majority of the voters.
func (d diagnosis) culprit(dept exchange.Dept, fault health.Fault) (culprit exchange.Dept) {
	if fault != health.Stalled && fault != health.LeaderLink {
		return ""
	}
	margin := 0
	for _, m := range d.members {
		switch f := health.Fault(m.Fault); {
		case !m.Voter:
		case f == health.Disk, f == health.RaftPort:
			culprit = m.Department
			margin--
		case !m.Reachable:
			margin--
		default:
			margin++
		}
	}
	if margin <= 0 && culprit != "" {
		return culprit
	}
	blocking := []health.Fault{health.Disk, health.Stalled, health.PeerPort}
	if dept != d.leader && slices.Contains(blocking, health.Fault(d.member(d.leader).Fault)) {
		return d.leader
	}
	return ""
}

// refine blames the link, not the Raft port, if this node cannot call the leader either.
func (d diagnosis) refine(fault health.Fault) health.Fault {
	if fault == health.RaftPort && d.leader != "" && !d.member(d.leader).Reachable {
		return health.LeaderLink
	}
	return fault
}

// blameLeader records the fault of a leader that neither this node nor most voters can call, and so cannot report it.
func (d diagnosis) blameLeader() {
	margin := 0
	for _, m := range d.members {
		if m.Voter && m.Fault == string(health.LeaderLink) {
			margin++
		} else if m.Voter {
			margin--
		}
	}
	for i, m := range d.members {
		if margin > 0 && m.Department == d.leader && !m.Reachable && !m.LookupFailed && m.Fault == "" {
			d.members[i].Fault = string(health.PeerPort)
		}
	}
}

// describe returns the members with a description of each fault, and without the faults of victims.
func (d diagnosis) describe() []admin.MemberStatus {
	d.blameLeader()
	members := slices.Clone(d.members)
	for i := range members {
		m := &members[i]
		fault := health.Fault(m.Fault)
		if d.culprit(m.Department, fault) != "" {
			m.Fault = ""
		} else if fault != "" {
			m.ProblemKey = fault.Describe(d.site(m.Department))
			m.Problem = m.ProblemKey.Error()
		}
	}
	return members
}

// Fault returns why this host fails its health check, or nil. The fault is empty if another member is the cause.
// Fault never blocks.
func (m *Monitor) Fault() (health.Fault, *exchange.Message) {
	cfg := &m.host.Config
	d := m.latest.Load().diagnosis
	fault := d.refine(m.health.Report().Fault)
	if culprit := d.culprit(cfg.Department, fault); culprit != "" {
		return "", d.member(culprit).ProblemKey
	}
	if leader := d.member(d.leader); fault == health.LeaderLink && leader.LookupFailed {
		return fault, leader.ErrorKey
	}
	site := d.site(cfg.Department)
	site.Raft = cfg.Listen.Raft
	site.Peer = cfg.Listen.Peer
	site.Dirs = cfg.Data + ", " + cfg.Vault
	return fault, fault.Describe(site)
}

// Promptly returns the result of report. On a sick host, where any file or lock may block, it returns that of fallback
// after the timeout.
func Promptly[T any](m *Monitor, b *health.Breaker, timeout time.Duration, report, fallback func() T) T {
	if fault := m.health.Report().Fault; !fault.Local() || fault == health.Clock {
		return report()
	}
	if result, ok := health.Within(b, timeout, report); ok {
		return result
	}
	return fallback()
}
