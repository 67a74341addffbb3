// Package health finds out whether a running node does its work, and keeps a sick node from leading. Each node judges
// only itself and its own links, so no member can depose another. See DESIGN.md.
package health

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/ledger/replica"
)

// Durations are counted in ticks of the monitor's loop. Ticks slow down with the probes when the process is starved of
// CPU or paused, so neither looks like a fault.
const (
	tickEvery = 250 * time.Millisecond
	second    = int(time.Second / tickEvery)

	roundTicks = 2 * second // between two probes or polls
	slowTicks  = second     // a probe that takes this long has failed
	// restTicks is how long a node abstains after it has resigned. Its fault may show only while it leads.
	restTicks = 15 * second
	// lastResortTicks is how long the others have to elect a leader. Then a sick node stands too: its log may be needed.
	lastResortTicks = 8 * second
	// idleTickEvery replaces tickEvery while a node is idle and has no doubt about its health.
	idleTickEvery = time.Second
)

// confirmTicks returns how long a suspicion must last to become a fault.
func confirmTicks(f Fault) int {
	switch f {
	case PeerPort: // it has taken closedAfter rounds already
		return second / 2
	case RaftPort, Stalled:
		return 6 * second
	}
	return 4 * second
}

// Raft is the part of *replica.Replica that a Monitor uses. No method that its loop calls waits for a disk.
type Raft interface {
	Peers() []replica.Peer
	Leader() exchange.Dept
	OtherLeader() exchange.Dept
	CommitIndex() uint64
	Progress(leaderCommit uint64) (position uint64, pending bool)
	Resign(healthy func(exchange.Dept) bool) bool
	Abstain(bool)
	Electable() bool
	IsLeader() bool
	LeaderTerm() uint64
	// ProbeMember and TransferToMember address a department's active host. They may block.
	ProbeMember(context.Context, exchange.Dept) error
	TransferToMember(exchange.Dept) error
}

// Config is what a Monitor needs.
type Config struct {
	Self    exchange.Dept
	Passive bool // the other members call the department's other host
	Raft    Raft
	Peers   Peers
	Dirs    []string // whose disks are probed
	Probes  []Probe  // besides those of the disks and Raft
	// Idle reports whether nothing depends on this node at present. It may block, and may be nil.
	Idle  func() bool
	Clock func() time.Time
	Log   *slog.Logger
	// Waiting reports whether this node refuses to vote until it has caught up. It may be nil.
	Waiting func() bool
	// LinkRound is the time between the leader's probes of a member that it misses; five seconds if zero.
	LinkRound time.Duration
}

// Monitor checks one node. Its loop takes no lock of the ledger and writes no log, because a hung disk can block both.
type Monitor struct {
	cfg     Config
	links   links
	history history
	latest  atomic.Pointer[Report]
	idle    atomic.Bool // as of the latest round

	handingOver atomic.Bool // tells Run that this node must rest

	// Only Run uses the rest.
	background sync.WaitGroup
	probes     []*probeRun
	suspected  map[Fault]int // for how many ticks
	leaderless int           // ticks
	resting    int           // ticks left
}

// New returns a monitor that reports no fault until it runs.
func New(cfg Config) *Monitor {
	m := &Monitor{cfg: cfg, suspected: map[Fault]int{}, links: links{peers: cfg.Peers, clock: cfg.Clock,
		polled: map[exchange.Dept]*link{}, callBacks: map[exchange.Dept]bool{}}}
	m.history.clock = cfg.Clock
	m.links.history = &m.history
	m.latest.Store(&Report{})
	return m
}

// Report returns this node's health. It never blocks.
func (m *Monitor) Report() Report {
	r := *m.latest.Load()
	r.Leader = m.cfg.Raft.Leader()
	r.Committed = m.cfg.Raft.CommitIndex()
	r.Time = m.cfg.Clock()
	return r
}

// Answer is peer.ServerConfig.Health.
func (m *Monitor) Answer(ctx context.Context, from exchange.Dept, message []byte) ([]byte, error) {
	var req request
	if err := json.Unmarshal(message, &req); err != nil {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
			Msg: "the request body is invalid for this route", Err: err}
	}
	m.links.received(from, req)
	var reach Reach
	if from == m.cfg.Raft.OtherLeader() {
		m.history.merge(req.Handovers)
		if len(req.Reach) > 0 {
			reach = m.prove(ctx, req.Reach)
		}
	}
	report := m.Report()
	report.Waiting = m.cfg.Waiting != nil && m.cfg.Waiting()
	report.Reach = reach
	report.Handovers = m.history.recent()
	return json.Marshal(report)
}

// Run checks the node until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	probes := append(slices.Clone(m.cfg.Probes), Progress(m.raftProgress), Probe{Stalled, m.noteIdle})
	for _, dir := range m.cfg.Dirs {
		disk := &diskProbe{dir: dir}
		defer disk.close()
		probes = append(probes, Probe{Disk, disk.passes})
	}
	for _, p := range probes {
		m.probes = append(m.probes, &probeRun{Probe: p})
	}
	defer m.background.Wait()
	m.background.Go(func() { m.watchLinks(ctx) })
	for tick := 1; ; tick++ {
		select {
		case <-ctx.Done():
			return
		case <-m.nextTick():
		}
		runtime.Gosched() // a timer jumps the scheduler's queue, in which a probe waits after a system call
		m.step(ctx, tick%roundTicks == 0)
	}
}

// noteIdle runs as a probe, because Config.Idle takes a lock of the ledger.
func (m *Monitor) noteIdle(context.Context) bool {
	m.idle.Store(m.cfg.Idle != nil && m.cfg.Idle())
	return true
}

func (m *Monitor) nextTick() <-chan time.Time {
	slow := slices.ContainsFunc(m.probes, func(p *probeRun) bool { return p.age > 0 })
	unanswered := m.links.view().count(func(l link) bool { return l.failed || l.skewed || l.oneSided >= doubtAfter })
	if !m.idle.Load() || slow || unanswered > 0 || len(m.suspected) > 0 || m.leaderless > 0 {
		return time.After(tickEvery)
	}
	return jobs.Tick(idleTickEvery)
}

func (m *Monitor) raftProgress() (position uint64, pending bool) {
	return m.cfg.Raft.Progress(m.links.view()[m.cfg.Raft.OtherLeader()].report.Committed)
}

func (m *Monitor) step(ctx context.Context, round bool) {
	voters := m.links.view()
	failing := m.networkFaults(voters)
	for _, p := range m.probes {
		if p.tick(round) {
			m.background.Go(func() { p.call(ctx) })
		}
		failing[p.Fault] = failing[p.Fault] || p.failing
	}
	m.restrictLeadership(m.confirm(failing), failing[RaftPort], voters)
	m.links.callBack(ctx, &m.background)
	if round {
		m.links.poll(ctx, &m.background, m.targets(voters), !m.cfg.Passive)
	}
}

// networkFaults returns what the voters' responses suggest now.
func (m *Monitor) networkFaults(voters view) map[Fault]bool {
	failing := map[Fault]bool{
		// A voter without its keys cannot open a connection.
		PeerPort: voters.most(func(l link) bool { return l.oneSided >= closedAfter && l.report.Suspected != Keys }),
		Clock:    voters.most(func(l link) bool { return l.skewed }),
	}
	if m.cfg.Raft.Leader() == "" {
		hasLeader := func(l link) bool { return l.report.Leader != "" }
		failing[RaftPort] = voters.most(hasLeader)
		failing[LeaderLink] = voters.count(hasLeader) > 0
		return failing
	}
	leader := voters[m.cfg.Raft.OtherLeader()]
	failing[LeaderLink] = leader.failed || leader.report.Fault == Disk || leader.report.Fault == Stalled
	return failing
}

// targets returns the voters to poll. A follower whose link to the leader is sound needs no second opinion, so a city
// makes about one call per member and second.
func (m *Monitor) targets(voters view) (depts []exchange.Dept) {
	leader := m.cfg.Raft.OtherLeader()
	l := voters[leader]
	if leader != "" && !l.failed && !l.skewed && l.oneSided < doubtAfter && m.latest.Load().Suspected == "" {
		return []exchange.Dept{leader}
	}
	substitutes := []exchange.Dept{m.cfg.Self} // the other host, if there is one
	responding := 0
	for _, p := range m.cfg.Raft.Peers() {
		switch {
		case p.Dept == leader, p.Voter && (p.Dept != m.cfg.Self || m.cfg.Passive):
			depts = append(depts, p.Dept)
			if !voters[p.Dept].failed {
				responding++
			}
		case p.Dept != m.cfg.Self && len(substitutes) < maxSubstitutes:
			substitutes = append(substitutes, p.Dept)
		}
	}
	if responding < minOpinions {
		return append(depts, substitutes...)
	}
	return depts
}

// confirm updates the report, and returns its fault.
func (m *Monitor) confirm(failing map[Fault]bool) Fault {
	var r Report
	for _, f := range Faults() {
		if !failing[f] {
			delete(m.suspected, f)
			continue
		}
		m.suspected[f]++
		r.Suspected = cmp.Or(r.Suspected, f)
		if m.suspected[f] >= confirmTicks(f) {
			r.Fault = cmp.Or(r.Fault, f)
		}
	}
	switch previous := m.latest.Swap(&r); r.Fault {
	case previous.Fault:
	case "":
		m.log(slog.LevelInfo, "the health check passes again", previous.Fault)
	default:
		m.log(slog.LevelWarn, "the health check fails; see xinqiao status", r.Fault)
	}
	return r.Fault
}

// restrictLeadership makes a sick leader resign, and keeps a sick node out of elections while the others can do without
// it. A voter counts as healthy only if it suspects nothing: when all share a slow disk, an election helps nobody.
func (m *Monitor) restrictLeadership(fault Fault, othersHaveLeader bool, voters view) {
	m.resting = max(m.resting-1, 0)
	healthy := func(dept exchange.Dept) bool { return !voters[dept].report.Suspected.Local() }
	if fault.Local() && m.cfg.Raft.Resign(healthy) {
		m.resting = restTicks
		m.log(slog.LevelWarn, "this node is sick and gives up the leadership", fault)
	}
	if m.handingOver.Swap(false) {
		m.resting = restTicks
	}
	m.leaderless++
	if othersHaveLeader || m.cfg.Raft.Leader() != "" {
		m.leaderless = 0
	}
	m.cfg.Raft.Abstain((fault.Local() || m.resting > 0) && m.leaderless < lastResortTicks)
}

func (m *Monitor) log(level slog.Level, msg string, fault Fault) {
	m.background.Go(func() { m.cfg.Log.Log(context.Background(), level, msg, "fault", string(fault)) })
}
