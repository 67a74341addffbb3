package health

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/replica"
)

// A city runs real monitors on a simulated network, in a synctest bubble. Raft is reduced to who leads: the failover
// trials run the monitors with real nodes.
type city struct {
	mu      sync.Mutex
	voters  []exchange.Dept
	members map[exchange.Dept]*member
	leader  exchange.Dept
	calls   int

	term      uint64
	cuts      map[cut]bool
	transfers []exchange.Dept // the successors
}

// A cut keeps one node from connecting to a port of another.
type cut struct {
	from, to exchange.Dept
	raft     bool // otherwise the peer port
}

type member struct {
	*Monitor
	city *city
	dept exchange.Dept

	writeTime  time.Duration
	latency    time.Duration
	skew       time.Duration
	noKeys     bool
	peerClosed bool
	raftClosed bool
	mute       bool   // its calls go nowhere
	lie        string // sent in place of its report
	busy       bool
	stuck      bool
	behind     bool
	isIdle     bool
	position   uint64

	resignations int
	abstains     bool
}

// startCity starts the voters aa, bb and cc, of which aa leads, and the non-voter dd.
func startCity(t *testing.T) *city {
	c := &city{voters: []exchange.Dept{"aa", "bb", "cc"}, members: map[exchange.Dept]*member{}, leader: "aa",
		term: 1, cuts: map[cut]bool{}}
	for _, dept := range []exchange.Dept{"aa", "bb", "cc", "dd"} {
		m := &member{city: c, dept: dept}
		m.Monitor = New(Config{Self: dept, Raft: m, Peers: m, Log: slog.New(slog.DiscardHandler),
			Clock: func() time.Time { return time.Now().Add(m.now().skew) },
			Idle:  func() bool { return m.now().isIdle },
			Probes: []Probe{
				{Disk, func(ctx context.Context) bool { return sleep(ctx, m.now().writeTime) == nil }},
				{Keys, func(context.Context) bool { return !m.now().noKeys }}}})
		c.members[dept] = m
	}
	for _, m := range c.members {
		go m.Run(t.Context())
		time.Sleep(330 * time.Millisecond) // real nodes' rounds do not coincide
	}
	time.Sleep(10 * time.Second)
	return c
}

func sleep(ctx context.Context, d time.Duration) error {
	// A timer that is already due runs in the goroutine that selects on it. All timers of a synctest bubble share one
	// context of the race detector, which can crash when two goroutines do that at once.
	if d <= 0 {
		return ctx.Err()
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

func (c *city) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *city) change(change func(*member), depts ...exchange.Dept) {
	for _, dept := range depts {
		c.locked(func() { change(c.members[dept]) })
	}
}

func (m *member) now() (state member) {
	m.city.locked(func() { state = *m })
	return state
}

func (m *member) Health(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error) {
	if dept == m.dept {
		return nil, &exchange.Error{Kind: exchange.Invalid} // no department has two hosts
	}
	m.city.locked(func() { m.city.calls++ })
	from := m.now()
	to := m.city.members[dept].now()
	if m.city.isCut(cut{m.dept, dept, false}) || to.peerClosed || from.mute {
		to.latency = time.Hour
	}
	if err := sleep(ctx, to.latency); err != nil {
		return nil, err
	}
	if to.lie != "" {
		return []byte(to.lie), nil
	}
	return to.Answer(ctx, m.dept, message)
}

func (m *member) Peers() (list []replica.Peer) {
	for _, dept := range m.city.voters {
		list = append(list, replica.Peer{Dept: dept, Voter: true})
	}
	return append(list, replica.Peer{Dept: "dd"})
}

func (m *member) Leader() (leader exchange.Dept) {
	m.city.locked(func() {
		if !m.raftClosed || m.city.leader == m.dept {
			leader = m.city.leader
		}
	})
	return leader
}

func (m *member) OtherLeader() exchange.Dept {
	if leader := m.Leader(); leader != m.dept {
		return leader
	}
	return ""
}

func (c *city) isCut(link cut) (broken bool) {
	c.locked(func() { broken = c.cuts[link] })
	return broken
}

func (m *member) ProbeMember(ctx context.Context, dept exchange.Dept) error {
	to := m.city.members[dept].now()
	if to.raftClosed || m.city.isCut(cut{m.dept, dept, true}) {
		to.latency = time.Hour
	}
	return sleep(ctx, to.latency)
}

func (m *member) TransferToMember(dept exchange.Dept) error {
	m.city.locked(func() {
		m.city.leader = dept
		m.city.term++
		m.city.transfers = append(m.city.transfers, dept)
	})
	return nil
}

func (m *member) Electable() bool { return !m.now().abstains }

func (m *member) IsLeader() bool { return m.Leader() == m.dept }

func (m *member) LeaderTerm() (term uint64) {
	m.city.locked(func() { term = m.city.term })
	return term
}

func (m *member) CommitIndex() uint64 {
	if m.now().behind {
		return 1
	}
	return 2
}

func (m *member) Progress(uint64) (position uint64, pending bool) {
	m.city.mu.Lock()
	defer m.city.mu.Unlock()
	if m.busy {
		m.position++
	}
	return m.position, m.busy || m.stuck && m.city.leader == m.dept
}

func (m *member) Resign(healthy func(exchange.Dept) bool) bool {
	m.city.mu.Lock()
	defer m.city.mu.Unlock()
	var able []exchange.Dept
	for _, dept := range m.city.voters {
		if dept != m.dept && healthy(dept) {
			able = append(able, dept)
		}
	}
	if m.city.leader != m.dept || len(able) < 2 {
		return false
	}
	m.city.leader = able[0]
	m.resignations++
	return true
}

func (m *member) Abstain(on bool) { m.city.locked(func() { m.abstains = on }) }
