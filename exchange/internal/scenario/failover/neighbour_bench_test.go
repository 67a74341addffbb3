//go:build long && linux

package failover

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	nodehost "xinqiao/exchange/internal/node/host"
)

const neighbourToken = "the-token-of-the-neighbour"

// A neighbourhood is the demo's nodes as processes, with a second system at the requester.
type neighbourhood struct {
	*demo.Cluster
	webCA           []byte
	roots           *x509.CertPool
	site            demo.Site
	good, neighbour *client.Client
	people          *demo.Population
	cases           atomic.Int64
}

// BenchmarkNeighbour measures what one system gets while another misbehaves. Each round measures that system alone, and
// then beside the fault. It reports the share of its calls that were answered, and the ratio of the median latencies.
func BenchmarkNeighbour(b *testing.B) {
	n := startNeighbourhood(b)
	for _, fault := range []struct {
		name  string
		start func(*testing.B) (stop func())
	}{
		{"frozen-holder", n.freezeHolder}, {"stalled-bodies", n.stallBodies},
		{"slow-readers", n.readNothing}, {"400-threads", n.flood},
	} {
		b.Run(fault.name, func(b *testing.B) {
			var alone, beside []time.Duration
			sent := 0
			for b.Loop() {
				answered, _ := n.measure(b)
				alone = append(alone, answered...)
				stop := fault.start(b)
				answered, calls := n.measure(b)
				stop()
				beside = append(beside, answered...)
				sent += calls
			}
			b.ReportMetric(100*float64(len(beside))/float64(sent), "%answered")
			b.ReportMetric(median(alone), "alone-ms")
			b.ReportMetric(median(beside)/median(alone), "beside/alone")
		})
	}
}

func median(times []time.Duration) (ms float64) {
	slices.Sort(times)
	return times[len(times)/2].Seconds() * 1000
}

func startNeighbourhood(b *testing.B) *neighbourhood {
	people := must(demo.People())(b)
	network := must(demo.SetupFor(b.TempDir(), "auto", time.Now(), people))(b)
	b.Cleanup(func() { check(b, network.Close()) })
	n := &neighbourhood{webCA: network.WebCA, roots: x509.NewCertPool(), site: network.Site(requester), people: people}
	n.roots.AppendCertsFromPEM(network.WebCA)
	replaceInFile(b, n.site.Config, "\nsystems:\n", fmt.Sprintf(
		"\nsystems:\n- {name: neighbour, token_sm3: %x, scopes: [exchange, consent, catalogue], expires: %q}\n",
		gm.Emmansun().Sum([]byte(neighbourToken)), must(nodehost.Load(n.site.Config))(b).Systems[0].Expires))
	n.Cluster = must(demo.NewCluster(network, filepath.Join(build(b), "xinqiao")))(b)
	b.Cleanup(n.Stop)
	for _, site := range network.Sites {
		check(b, n.Start(site.Dept))
	}
	for _, site := range network.Sites {
		check(b, n.WaitReady(b.Context(), site.Dept))
	}
	n.good = client.New(n.site.URL, n.roots, n.site.Token).Once()
	n.neighbour = client.New(n.site.URL, n.roots, neighbourToken).Once()
	return n
}

// exchange registers a consent, and makes a request under it.
func (n *neighbourhood) exchange(ctx context.Context, api *client.Client) error {
	form, q := n.people.Housing(int(n.cases.Add(1)))
	consent, err := api.Register(ctx, client.NewKey(), form)
	if err != nil {
		return err
	}
	q.Authority = consent.ID
	a, err := api.Ask(ctx, client.NewKey(), q)
	return expect("outcome", a.Outcome, exchange.Allowed, err)
}

// measure starts exchanges at fixed times, so that a slow one does not hide the next. It returns the latencies of those
// that were answered.
func (n *neighbourhood) measure(b *testing.B) (answered []time.Duration, sent int) {
	const calls, interval = 100, 137 * time.Millisecond // which is out of step with every timer of a node
	var mu sync.Mutex
	var all sync.WaitGroup
	tick := time.Tick(interval)
	for range calls {
		<-tick
		all.Go(func() {
			start := time.Now()
			err := n.exchange(b.Context(), n.good)
			took := time.Since(start)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				b.Log(err)
				return
			}
			answered = append(answered, took)
		})
	}
	all.Wait()
	return answered, calls
}

func (n *neighbourhood) freezeHolder(b *testing.B) (stop func()) {
	check(b, n.Signal(frozen, syscall.SIGSTOP))
	stopSending := sendToFrozen(b.Context(), n.neighbour)
	return func() {
		stopSending()
		check(b, n.Signal(frozen, syscall.SIGCONT))
		check(b, n.WaitReady(b.Context(), frozen))
	}
}

func (n *neighbourhood) stallBodies(b *testing.B) (stop func()) {
	return n.connect(b, 256, "POST /api/v1/exchanges", "Idempotency-Key: a-stalled-request\r\n"+
		"Content-Type: application/json\r\nContent-Length: 300\r\n\r\n{", 1)
}

func (n *neighbourhood) readNothing(b *testing.B) (stop func()) {
	return n.connect(b, 260, "GET /api/v1/catalogue", "\r\n", 200)
}

// connect opens connections, sends a request repeatedly on each, and reads nothing.
func (n *neighbourhood) connect(b *testing.B, connections int, target, rest string, repeat int) (stop func()) {
	addr := strings.TrimPrefix(n.site.URL, "https://")
	request := fmt.Sprintf("%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n%s",
		target, addr, neighbourToken, rest)
	dialer := &net.Dialer{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 4096)
		})
	}}
	var open []*tls.Conn
	for range connections {
		open = append(open, must(tls.DialWithDialer(dialer, "tcp", addr, &tls.Config{RootCAs: n.roots}))(b))
	}
	for _, conn := range open {
		must(conn.Write([]byte(strings.Repeat(request, repeat))))(b)
	}
	return func() {
		for _, conn := range open {
			_ = conn.NetConn().Close()
		}
	}
}

// flood starts a process that sends from 400 threads. In this process, they would hold up the measured system's client.
func (n *neighbourhood) flood(b *testing.B) (stop func()) {
	const casesOfFlood = 50_000
	last := n.cases.Add(casesOfFlood)
	order := must(json.Marshal(floodOrder{URL: n.site.URL, WebCA: n.webCA, AfterCase: last - casesOfFlood}))(b)
	process := exec.CommandContext(b.Context(), must(os.Executable())(b))
	process.Env = append(os.Environ(), floodVariable+"="+string(order))
	started := must(process.StdoutPipe())(b)
	check(b, process.Start())
	must(started.Read(make([]byte, 1)))(b)
	return func() {
		check(b, process.Process.Kill())
		_ = process.Wait() // it reports the signal
	}
}

// floodVariable holds the floodOrder of a process that runs no tests.
const floodVariable = "XINQIAO_TEST_FLOOD"

type floodOrder struct {
	URL       string
	WebCA     []byte
	AfterCase int64
}

func TestMain(m *testing.M) {
	if order := os.Getenv(floodVariable); order != "" {
		log.Fatal(floodForever(order))
	}
	m.Run()
}

func floodForever(encoded string) error {
	var order floodOrder
	people, err := demo.People()
	if err = cmp.Or(err, json.Unmarshal([]byte(encoded), &order)); err != nil {
		return err
	}
	n := &neighbourhood{roots: x509.NewCertPool(), people: people}
	n.roots.AppendCertsFromPEM(order.WebCA)
	n.cases.Store(order.AfterCase)
	api := client.New(order.URL, n.roots, neighbourToken).Once()
	fmt.Println("started")
	for range 400 {
		go func() {
			for {
				_ = n.exchange(context.Background(), api) // a refusal is repeated at once
			}
		}()
	}
	select {}
}
