package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// Options are the choices of a run.
type Options struct {
	Dir       string        // empty, and on the disk that is meant
	Exe       string        // the xinqiao binary that the nodes run
	For       time.Duration // of asking; starting the nodes and the prices come on top
	Clients   int           // that ask at once
	Mix       Mix           // of what they ask for
	Nodes     int           // 0 is the demo's six
	Witnesses int           // how many of the nodes cosign checkpoints; 0 is all
	Rate      float64       // exchanges per second; 0 is as many as the clients can make
	FileMiB   int           // of a file that is carried when that is done; 0 is none
	// Profiles is a directory for profiles of each node's process while many clients ask;
	// empty takes none.
	Profiles string
	// Progress is told what is being done; it may be nil.
	Progress func(format string, args ...any)
}

// NodeVerb is the subcommand of `xinqiao bench` that runs a node which is profiled.
const NodeVerb = "node"

// Report is what a run found; times are milliseconds.
type Report struct {
	// The contract of the command.
	ExchangesPerSecond float64 `json:"exchanges_per_second"`
	P50                float64 `json:"p50_ms"` // with all clients, from question to material
	P99                float64 `json:"p99_ms"`
	Errors             int     `json:"errors"`                // questions that did not end as the rules say
	CPUOverCrypto      float64 `json:"cpu_over_crypto_ratio"` // of all nodes, with all clients

	Nodes         int                `json:"nodes"`
	Witnesses     int                `json:"witnesses"`
	Rate          float64            `json:"rate"`                       // that was set; 0 is none
	Verifications float64            `json:"verifications_per_exchange"` // on all nodes, by both engines
	Profile       string             `json:"profile"`
	MemoryMiB     []int              `json:"memory_mib"` // of all nodes, at each quarter of the time
	OneP50        float64            `json:"one_client_p50_ms"`
	OneP99        float64            `json:"one_client_p99_ms"`
	OneAppend     float64            `json:"one_client_append_ms"` // of that, mean time until the entry stood at the holder
	Exchanges     int                `json:"exchanges"`
	Consents      int                `json:"consents"` // registered meanwhile
	CPUMillis     float64            `json:"cpu_ms_per_exchange"`
	CryptoMillis  float64            `json:"crypto_ms_per_exchange"`
	Operations    map[string]float64 `json:"operations_per_exchange"` // on all nodes; bytes where the name says so
	Prices        map[string]float64 `json:"prices_us"`               // of CPU, for one operation or byte
	Clients       int                `json:"clients"`
	Cores         int                `json:"cores"`
	FirstError    string             `json:"first_error,omitempty"`
	File          *File              `json:"file,omitempty"`
}

// Run founds the demo's departments, has one of them ask another, first one
// question after the other and then from many clients at once, and holds the CPU
// time of all nodes against the price of the cryptography that they did in it.
func Run(ctx context.Context, o Options) (r Report, err error) {
	if o.Progress == nil {
		o.Progress = func(string, ...any) {}
	}
	o.Nodes = cmp.Or(o.Nodes, len(demodata.Departments()))
	o.Progress("starting %d departments", o.Nodes)
	people, err := demo.People()
	if err != nil {
		return r, err
	}
	network, err := demo.SetupCity(o.Dir, "auto", time.Now(), people.Sized(o.Mix.texts()), o.Nodes, o.Witnesses)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, network.Close()) }()
	cluster, err := demo.NewCluster(network, o.Exe)
	if err != nil {
		return r, err
	}
	defer cluster.Stop()
	if o.Profiles != "" {
		cluster.Verb = []string{"bench", NodeVerb, "--pprof", o.Profiles}
	}
	if err := up(ctx, cluster); err != nil {
		return r, err
	}
	if bytes := o.Mix.file(); bytes > 0 {
		if err := issue(ctx, cluster.Client(demodata.Minzheng), int64(bytes)); err != nil {
			return r, err
		}
	}
	a := &asking{people: people, mix: o.Mix, rate: o.Rate, requester: cluster.Client(demodata.Zhujian)}
	if _, err := a.spell(ctx, o.Clients, o.For/10); err != nil { // connections and caches are no part of it
		return r, err
	}
	o.Progress("one client")
	alone, err := readFigures(ctx, cluster)
	if err != nil {
		return r, err
	}
	one, err := a.spell(ctx, 1, o.For/5)
	if err != nil {
		return r, err
	}
	o.Progress("%d clients", o.Clients)
	if o.Profiles != "" {
		for _, s := range cluster.Sites {
			if err := cluster.Signal(s.Dept, ProfileSignal); err != nil {
				return r, err
			}
		}
	}
	before, err := readFigures(ctx, cluster)
	if err != nil {
		return r, err
	}
	watched := watchMemory(ctx, cluster, o.For*7/40, all(cluster)...)
	many, err := a.spell(ctx, o.Clients, o.For*7/10)
	memory := watched()
	if err != nil {
		return r, err
	}
	after, err := readFigures(ctx, cluster)
	if err != nil {
		return r, err
	}
	var file *File
	if o.FileMiB > 0 {
		o.Progress("a file of %d MiB", o.FileMiB)
		if file, err = carry(ctx, cluster, people, o.FileMiB); err != nil {
			return r, err
		}
	}
	cluster.Stop() // the prices are taken on a machine that does nothing else
	o.Progress("the price of the cryptography alone")
	prices, err := measurePrices(runtime.NumCPU())
	if err != nil {
		return r, err
	}
	r = report(many, after.minus(before), prices)
	r.Profile, r.MemoryMiB, r.File = o.Mix.Name, memory, file
	r.OneP50, r.OneP99 = ms(one.quantile(0.5)), ms(one.quantile(0.99))
	alone = before.minus(alone)
	r.OneAppend = alone.wait / max(1, alone.made) * 1e3
	r.Errors += one.errors
	r.Clients, r.Cores, r.Nodes, r.Rate = o.Clients, runtime.NumCPU(), o.Nodes, o.Rate
	r.Witnesses = min(cmp.Or(o.Witnesses, o.Nodes), o.Nodes)
	if r.FirstError = one.first; r.FirstError == "" {
		r.FirstError = many.first
	}
	return r, nil
}

// upWithin is the time for each node to start. It is patient with a machine that is slow.
const upWithin = 10 * time.Second

func up(ctx context.Context, c *demo.Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(len(c.Sites))*upWithin)
	defer cancel()
	// In groups, because the handshakes of many nodes at once would time out on one machine.
	for group := range slices.Chunk(all(c), len(demodata.Departments())) {
		for _, dept := range group {
			if err := c.Start(dept); err != nil {
				return err
			}
		}
		if err := c.WaitReady(ctx, group...); err != nil {
			return err
		}
	}
	return nil
}

func all(c *demo.Cluster) (depts []exchange.Dept) {
	for _, s := range c.Sites {
		depts = append(depts, s.Dept)
	}
	return depts
}

// asking is housing's systems, which ask civil affairs for marriage records.
type asking struct {
	people    *demo.Population
	mix       Mix
	rate      float64
	requester *client.Client
	cases     atomic.Int64
	asked     atomic.Int64
}

// load is what one spell of asking came to.
type load struct {
	took      time.Duration
	latencies []time.Duration
	consents  int
	errors    int
	first     string // of the errors
}

// quantile of the latencies, which it sorts; zero of none.
func (l *load) quantile(q float64) time.Duration {
	if len(l.latencies) == 0 {
		return 0
	}
	slices.Sort(l.latencies)
	return l.latencies[min(int(q*float64(len(l.latencies))), len(l.latencies)-1)]
}

// spell has clients work through cases for d, or until each has asked once: a
// consent, and as many questions under it as it allows.
func (a *asking) spell(ctx context.Context, clients int, d time.Duration) (load, error) {
	var total load
	var mu sync.Mutex
	var wg sync.WaitGroup
	started := time.Now()
	due := &schedule{start: started, end: d, rate: a.rate}
	for range clients {
		wg.Go(func() {
			own := a.work(ctx, func(asked int) bool { return due.next(ctx, asked) })
			mu.Lock()
			defer mu.Unlock()
			total.latencies = append(total.latencies, own.latencies...)
			total.consents += own.consents
			total.errors += own.errors
			if total.first == "" {
				total.first = own.first
			}
		})
	}
	wg.Wait()
	total.took = time.Since(started)
	if err := ctx.Err(); err != nil {
		return total, err
	}
	if len(total.latencies) == 0 {
		return total, fmt.Errorf("no exchange succeeded in %v: %s", d, total.first)
	}
	return total, nil
}

// work is one client's: for each size of material it has a case, and a new one when the consent to
// that is used up. To register it is no part of an exchange's time.
func (a *asking) work(ctx context.Context, more func(asked int) bool) (l load) {
	fail := func(err error) {
		l.errors++
		if l.first == "" {
			l.first = err.Error()
		}
	}
	open := make([]struct {
		q    exchange.Question
		left int
	}, len(a.mix.sizes))
	for more(len(l.latencies) + l.errors) {
		size := a.mix.of(int(a.asked.Add(1)))
		c := &open[size]
		if c.left == 0 {
			var err error
			if c.q, err = a.register(ctx, size); err != nil {
				fail(err)
				return l
			}
			l.consents++
			c.left = a.mix.reads
		}
		c.left--
		began := time.Now()
		answer, err := a.requester.Ask(ctx, client.NewKey(), c.q)
		if err == nil && answer.Outcome == exchange.Allowed && a.mix.sizes[size].file {
			err = a.fetch(ctx, answer, a.mix.sizes[size].bytes)
		}
		switch {
		case err != nil:
			fail(err)
		case answer.Outcome != exchange.Allowed || len(answer.Fields) != len(c.q.Views):
			fail(fmt.Errorf("outcome %s with %d fields for %v", answer.Outcome, len(answer.Fields), answer.Reasons))
		default:
			l.latencies = append(l.latencies, time.Since(began))
		}
	}
	return l
}

// fetch takes the file that an answer names, which comes with a note for whom it is.
func (a *asking) fetch(ctx context.Context, answer exchange.Answer, bytes int) error {
	n, err := a.requester.File(ctx, answer.ID, scan, 0, io.Discard)
	if err == nil && n < int64(bytes) {
		err = fmt.Errorf("%d bytes came of a file of %d", n, bytes)
	}
	return err
}

// register opens a new case by the person's consent and returns the question under it.
func (a *asking) register(ctx context.Context, size int) (exchange.Question, error) {
	i := int(a.cases.Add(1))
	form, q := a.people.Housing(i)
	switch s := a.mix.sizes[size]; {
	case s.file:
		form, q = aboutFile(a.people, i)
	case s.bytes > 0:
		form, q = a.people.HousingAbout(size, i)
	}
	info, err := a.requester.Register(ctx, client.NewKey(), form)
	if err != nil {
		return q, fmt.Errorf("register a consent: %w", err)
	}
	q.Authority = info.ID
	return q, nil
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1e3 }
