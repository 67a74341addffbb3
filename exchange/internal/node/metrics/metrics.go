// Package metrics exports a node's Prometheus metrics. Their names are a public interface, listed in
// deploy/docs/reference/metrics.md. They need no login, so no label may name a person, operator, system or case.
package metrics

import (
	"log/slog"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"xinqiao/exchange"
	"xinqiao/ledger/buildinfo"
)

// Registry has one node's metrics. Several nodes can run in one process.
type Registry struct {
	Peers *Peers // set by MeasurePeers; a standby has none

	registry  *prometheus.Registry
	exchanges *prometheus.CounterVec
	decide    batchedHistogram
	record    prometheus.Histogram
	requests  *prometheus.CounterVec
	seconds   *prometheus.HistogramVec
}

// New returns a registry that calls sample for each scrape, so that no figure is older than the scrape.
func New(engine string, sample func(Scrape)) *Registry {
	buckets := []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10}
	m := &Registry{registry: prometheus.NewRegistry(),
		exchanges: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "xinqiao_exchanges_total",
			Help: "Exchanges that this node decided as holder, by the policy's verdict."}, []string{"outcome"}),
		record: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "xinqiao_ledger_append_seconds",
			Help: "Time from the prepared response until its entry is committed, " +
				"applied and verified on this node.", Buckets: buckets}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "xinqiao_api_requests_total",
			Help: "Requests to the exchange API, by route pattern and status."}, []string{"route", "status"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "xinqiao_api_request_seconds",
			Help: "Time to serve requests to the exchange API.", Buckets: buckets}, []string{"route"}),
	}
	m.decide.histogram = prometheus.NewHistogram(prometheus.HistogramOpts{Name: "xinqiao_exchange_decision_seconds",
		Help: "Time to decide an exchange and prepare its response.", Buckets: buckets})
	for _, o := range []exchange.Outcome{exchange.Allowed, exchange.Refused} {
		m.exchanges.WithLabelValues(o.String())
	}
	info := prometheus.NewGauge(prometheus.GaugeOpts{Name: "xinqiao_build_info",
		Help: "Always 1; the labels describe this build.",
		ConstLabels: prometheus.Labels{"go": runtime.Version(), "engine": engine,
			"version": buildinfo.Version, "commit": buildinfo.Commit()}})
	info.Set(1)
	m.registry.MustRegister(m.exchanges, m.decide.histogram, m.record, m.requests, m.seconds, info, sampler(sample),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// Handler serves /metrics.
func (m *Registry) Handler(log *slog.Logger) http.Handler {
	errorLog := slog.NewLogLogger(log.Handler(), slog.LevelWarn)
	return promhttp.HandlerFor(rounded{m.registry}, promhttp.HandlerOpts{ErrorLog: errorLog})
}

// ObserveExchange counts an exchange at its holder. It does not learn what the source had.
func (m *Registry) ObserveExchange(permitted bool, decide, record time.Duration) {
	outcome := exchange.Refused
	if permitted {
		outcome = exchange.Allowed
	}
	m.exchanges.WithLabelValues(outcome.String()).Inc()
	m.decide.observe(decide)
	m.record.Observe(record.Seconds())
}

// ObserveRequest counts an HTTP request.
func (m *Registry) ObserveRequest(route string, status int, seconds float64) {
	m.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
	m.seconds.WithLabelValues(route).Observe(seconds)
}

// sampler is an unchecked collector: its metrics are validated when they are gathered.
type sampler func(Scrape)

func (sampler) Describe(chan<- *prometheus.Desc) {}

func (sample sampler) Collect(out chan<- prometheus.Metric) {
	for _, m := range Record(sample) {
		out <- m
	}
}

// A Scrape receives current values. Names get the prefix "xinqiao_", and labels are pairs of name and value.
type Scrape struct{ out *Recording }

// A Recording holds sampled values.
type Recording []prometheus.Metric

// Record returns what sample reports.
func Record(sample func(Scrape)) (r Recording) {
	sample(Scrape{&r})
	return r
}

// Replay reports recorded values.
func (s Scrape) Replay(r Recording) { *s.out = append(*s.out, r...) }

// Gauge reports a value that can fall.
func (s Scrape) Gauge(name, help string, value float64, labels ...string) {
	s.add(prometheus.GaugeValue, name, help, value, labels)
}

// Counter reports a total since the node's start.
func (s Scrape) Counter(name, help string, value float64, labels ...string) {
	s.add(prometheus.CounterValue, name, help, value, labels)
}

func (s Scrape) add(kind prometheus.ValueType, name, help string, value float64, pairs []string) {
	labels := prometheus.Labels{}
	for pair := range slices.Chunk(pairs, 2) {
		labels[pair[0]] = pair[1]
	}
	desc := prometheus.NewDesc("xinqiao_"+name, help, nil, labels)
	*s.out = append(*s.out, prometheus.MustNewConstMetric(desc, kind, value))
}

// Unix is t in seconds, 0 for the zero time.
func Unix(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.UnixMilli()) / 1000
}

// Bool is 1 for true and 0 for false.
func Bool(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
