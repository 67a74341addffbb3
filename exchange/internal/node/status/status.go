// Package status reports the cluster as this node sees it, for xinqiao status and the metrics. It reads local state
// and asks each peer directly, so it needs no quorum.
package status

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/upgrade"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// surveyEvery is the interval of the background survey. It adds to the time until an alert names a dead peer.
const surveyEvery = 10 * time.Second

// surveySoon is the first interval after a change or a start. It grows up to surveyEvery, or up to surveyTimeout
// while this node's readiness depends on the next survey.
const surveySoon = 100 * time.Millisecond

// Monitor observes the cluster from a running node.
type Monitor struct {
	host     *host.Host
	replica  *replica.Replica
	health   *health.Monitor
	symptoms symptoms
	self     func() peer.Status
	problems func() []string
	expiries *expiry.Inventory
	latest   atomic.Pointer[surveyResult] // of the watched members
	everyone atomic.Pointer[surveyResult] // nil until somebody asks
	requests chan chan struct{}           // for a survey of everyone; each is closed when it is done

	lastComplete time.Time   // when Run last surveyed all watched members
	polled       atomic.Bool // see NotePoll
}

type surveyResult struct {
	began time.Time
	diagnosis
}

// New returns a monitor. problems returns why this node is not ready.
func New(h *host.Host, c *cluster.Cluster, problems func() []string, expiries *expiry.Inventory) *Monitor {
	m := &Monitor{host: h, replica: c.Replica, health: c.Health, self: c.PeerConfig().Status, problems: problems,
		expiries: expiries, symptoms: symptoms{since: map[exchange.Dept]time.Time{}},
		requests: make(chan chan struct{}, 1)}
	members := m.watched()
	survey(context.Background(), members, func(_ context.Context, dept exchange.Dept) (response, error) {
		if dept != h.Config.Department {
			return response{}, errors.New("not surveyed yet")
		}
		return response{Status: m.self()}, nil
	})
	m.latest.Store(&surveyResult{h.Clock(), diagnosis{members: members}})
	return m
}

// Report surveys the members now. It returns within surveyTimeout.
func (m *Monitor) Report(ctx context.Context) (admin.ClusterStatus, error) {
	custody := make(chan admin.Custody, 1)
	go func() { custody <- m.host.Custody(surveyTimeout) }()
	members := m.surveyAll(ctx)
	for i := range members {
		members[i].CertificateExpires = m.certificateExpiry(members[i].Department)
	}
	self, raft := m.self(), m.replica.Stats()
	s, _ := m.quorums(members)
	s.Department, s.Origin, s.Entries, s.Cosigned = self.Dept, self.Origin, self.Size, self.Cosigned
	s.Leader, s.Term, s.Members, s.Problems = raft.Leader, raft.Term, members, m.problems()
	s.Ready, s.WebCertificateExpires = len(s.Problems) == 0, m.host.ID.Web.Load().Leaf.NotAfter
	s.Expiries, s.ProblemKeys, s.Custody = m.expiries.List(ctx), m.problemKeys(s.Problems), <-custody
	fault, _ := m.Fault()
	s.Fault = string(fault)
	s.KeysInForce = m.host.KeysInForce()
	for _, lines := range m.host.LogDropped() {
		s.LogDropped += lines
	}
	if at := m.LastBackup(); !at.IsZero() {
		s.LastBackup = &at
	}
	return s, nil
}

// FaultReport is the report of a host whose fault blocks Report.
func (m *Monitor) FaultReport() admin.ClusterStatus {
	fault, problem := m.Fault()
	s := admin.ClusterStatus{Department: m.host.Config.Department, Fault: string(fault)}
	if problem != nil {
		s.Problems = []string{problem.Error()}
		s.ProblemKeys = map[int]*exchange.Message{0: problem}
	}
	return s
}

func (m *Monitor) surveyAll(ctx context.Context) []admin.MemberStatus {
	began := m.host.Clock()
	all := m.survey(ctx, m.members(slices.Collect(maps.Keys(m.host.Members()))))
	watched := append(m.host.Contacts(), m.host.Config.Department)
	m.everyone.Store(&surveyResult{began, all})
	members := slices.DeleteFunc(slices.Clone(all.members),
		func(member admin.MemberStatus) bool { return !slices.Contains(watched, member.Department) })
	m.latest.Store(&surveyResult{began, diagnosis{members, all.leader}})
	return slices.Clone(all.members)
}

// ReportWithPair is Report with the state of the department's hosts, if it has two.
func (m *Monitor) ReportWithPair(ctx context.Context, pair admin.PairStatus) (admin.ClusterStatus, error) {
	s, err := m.Report(ctx)
	if pair.Other == nil && m.host.Mode != host.Passive {
		return s, err
	}
	if s.Standby = &pair; pair.Redundant() && pair.This.State == admin.HostStandby {
		s.Problems = slices.DeleteFunc(s.Problems, func(p string) bool { return p == ledger.ErrFenced.Error() })
		s.ProblemKeys = m.problemKeys(s.Problems)
	}
	if m.health.Report().Suspected == health.Disk { // the next check writes
		return s, err
	}
	if err := maintain.CheckConfigWritable(m.host.Config); err != nil {
		s.ConfigWriteError = err.Error()
	}
	return s, err
}

// LastBackup returns the time of the last successful backup, or the zero time.
func (m *Monitor) LastBackup() time.Time {
	at, err := maintain.LastBackup(m.host.Config)
	if err != nil {
		m.host.Log.Warn("failed to read the time of the last backup; the next backup replaces it", "err", err)
	}
	return at
}

// Run surveys the members periodically until ctx ends, so that a scrape neither waits for peers nor causes traffic.
func (m *Monitor) Run(ctx context.Context) {
	pause, before := surveySoon, 0
	for ; ctx.Err() == nil; m.pause(ctx, pause) {
		m.latest.Store(&surveyResult{m.host.Clock(), m.surveyDue(ctx)})
		switch tolerance, _ := m.Cosigning(); {
		case tolerance != before:
			pause, before = surveySoon, tolerance
		case tolerance < 0 || m.health.Report().Suspected != "" || m.host.CheckKeys() != nil:
			pause = min(pause+surveySoon, surveyTimeout)
		default:
			pause = min(2*pause, surveyEvery)
		}
	}
}

// Latest returns the result of Run's last survey. Before the first, only this node counts as reachable.
func (m *Monitor) Latest() []admin.MemberStatus { return m.latest.Load().members }

func (m *Monitor) survey(ctx context.Context, members []admin.MemberStatus) diagnosis {
	awaitVotes := m.surveyVotes(ctx, members)
	responses := survey(ctx, members, m.query)
	awaitVotes()
	d := diagnosis{members, m.replica.Leader()}
	for _, r := range responses {
		d.leader = cmp.Or(d.leader, r.health.Leader)
	}
	var notCosigning []exchange.Dept
	if m.replica.IsLeader() { // only the leader sees the cosignatures that come too late for a checkpoint
		notCosigning = m.host.Ledger.Stats().Lagging
	}
	for i, member := range members {
		cosigns := !slices.Contains(notCosigning, member.Department)
		fault := cmp.Or(responses[i].health.Fault, m.symptoms.observe(member, d.leader != "", cosigns))
		if member.Department == m.host.Config.Department {
			fault = d.refine(fault)
		}
		members[i].Fault = string(fault)
	}
	d.members = d.describe()
	return d
}

func (m *Monitor) query(ctx context.Context, dept exchange.Dept) (r response, err error) {
	if dept == m.host.Config.Department {
		if m.health.Report().Suspected != health.Keys {
			m.host.ProbeKeys(ctx)
		}
		if m.host.Roles().Active == host.Number(m.host.Config) { // a standby asks the active host
			return response{m.self(), m.health.Report()}, nil
		}
	}
	if r.health, err = health.Query(ctx, m.host.Peers, dept); err != nil {
		return r, err
	}
	r.Status, err = m.host.Peers.Status(ctx, dept)
	return r, err
}

// watched returns the members of the background survey: this node and its contacts.
func (m *Monitor) watched() []admin.MemberStatus {
	return m.members(append(m.host.Contacts(), m.host.Config.Department))
}

// members returns what the ledger and the Raft configuration say about those of depts that are members.
func (m *Monitor) members(depts []exchange.Dept) []admin.MemberStatus {
	votes := map[exchange.Dept]bool{}
	for _, p := range m.replica.Peers() {
		votes[p.Dept] = p.Voter
	}
	admitted := m.host.Members()
	var list []admin.MemberStatus
	for _, dept := range slices.Sorted(slices.Values(depts)) {
		if _, ok := admitted[dept]; !ok {
			continue
		}
		at := admitted[dept].Addresses(m.host.ActiveHost(dept))
		list = append(list, admin.MemberStatus{Department: dept, Voter: votes[dept],
			Raft: at.Raft, Peer: at.Peer, CannotSign: m.host.Ledger.CheckSigner(dept) != nil})
	}
	return list
}

func (m *Monitor) certificateExpiry(dept exchange.Dept) (first time.Time) {
	certs, _ := m.host.Ledger.AppliedCerts(dept)
	if m.host.Ledger.Size() == 0 {
		certs = m.host.ID.Anchors.Certs[dept]
	}
	for _, der := range [][]byte{certs.Sign, certs.Enc} {
		if id, err := cert.Inspect(cert.Leaf(der)); err == nil && (first.IsZero() || id.NotAfter.Before(first)) {
			first = id.NotAfter
		}
	}
	return first
}

// problemKeys returns the translatable form of the problems that have arguments.
func (m *Monitor) problemKeys(problems []string) map[int]*exchange.Message {
	keys := map[int]*exchange.Message{}
	_, cosigning := m.cosigning()
	_, fault := m.Fault()
	upgrading := upgrade.Error()
	known := []*exchange.Message{cosigning, fault, m.host.DeletedData(), {Key: upgrading.Msg + ": " + upgrading.Hint}}
	if e, ok := errors.AsType[*exchange.Error](m.host.CheckKeys()); ok && e.Key != nil {
		known = append(known, &exchange.Message{Key: e.Key.Key + ": " + e.Hint, Args: e.Key.Args})
	}
	for _, key := range known {
		if i := slices.IndexFunc(problems, func(p string) bool { return key != nil && p == key.Error() }); i >= 0 {
			keys[i] = key
		}
	}
	return keys
}
