package metrics

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"xinqiao/exchange"
)

const (
	// maxPeers is how many departments get series of their own. The reference states the resulting number of series.
	maxPeers = 100
	// other is the label of everything beyond a bound. No department or item can have this name.
	other = "(other)"

	asRequester = "requester"
	asHolder    = "holder"
)

// Peers measures exchanges by the other department.
type Peers struct {
	Day Day // all departments together

	members   func() []exchange.Dept
	exchanges *prometheus.CounterVec
	seconds   *prometheus.HistogramVec

	mu    sync.Mutex
	named map[exchange.Dept]bool // never shrinks, so that a counter keeps its meaning
}

// MeasurePeers adds the metrics by peer. members lists the departments that may appear in a label.
func (m *Registry) MeasurePeers(members func() []exchange.Dept) *Peers {
	p := &Peers{members: members, named: map[exchange.Dept]bool{},
		exchanges: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "xinqiao_peer_exchanges_total",
			Help: "Exchanges with another department, by this node's role. A denial or no record is a success."},
			[]string{"role", "peer", "result"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "xinqiao_peer_exchange_seconds",
			Help:    "Duration of exchanges with another department, by this node's role.",
			Buckets: []float64{.01, .05, .1, .25, .5, 1, 2.5, 10}}, []string{"role", "peer"}),
	}
	p.startCounters(other)
	p.seconds.WithLabelValues(asRequester, other)
	p.seconds.WithLabelValues(asHolder, other)
	m.registry.MustRegister(p.exchanges, p.seconds)
	m.Peers = p
	return p
}

// Asked counts an exchange in which this node was the requester.
func (p *Peers) Asked(holder exchange.Dept, succeeded bool, took time.Duration) {
	p.Day.count(requesterRole, succeeded)
	p.observe(asRequester, holder, succeeded, took)
}

// Answered counts an exchange in which this node was the holder.
func (p *Peers) Answered(requester exchange.Dept, succeeded bool, took time.Duration) {
	p.Day.count(holderRole, succeeded)
	p.observe(asHolder, requester, succeeded, took)
}

func (p *Peers) observe(role string, peer exchange.Dept, succeeded bool, took time.Duration) {
	if !p.isNamed(peer) {
		p.NameMembers()
	}
	label := other
	if p.isNamed(peer) {
		label = string(peer)
	}
	result := "failure"
	if succeeded {
		result = "success"
	}
	p.exchanges.WithLabelValues(role, label, result).Inc()
	p.seconds.WithLabelValues(role, label).Observe(took.Seconds())
}

func (p *Peers) isNamed(peer exchange.Dept) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.named[peer]
}

// NameMembers gives new members their series, while there is room.
func (p *Peers) NameMembers() {
	members := p.members()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, dept := range members {
		if !p.named[dept] && len(p.named) < maxPeers {
			p.named[dept] = true
			p.startCounters(string(dept))
		}
	}
}

// startCounters exports zeros, because Prometheus sees no increase in the first sample of a series.
func (p *Peers) startCounters(peer string) {
	for _, role := range []string{asRequester, asHolder} {
		p.exchanges.WithLabelValues(role, peer, "success")
		p.exchanges.WithLabelValues(role, peer, "failure")
	}
}
