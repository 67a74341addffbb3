// Package nodetest gives a test its own cluster of the demo's six departments.
//
// The nodes are real: they use Raft, bbolt and TLS over loopback. A Cluster runs them in the test's process, with
// a clock that the test can move. StartProcesses runs them as processes that the test can kill.
package nodetest

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/gm/gmtest"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

// Cases is the number of the demo's Subsidy cases whose subjects have records in a test's network.
const Cases = 24

// Bootstrap writes the keys, genesis and configuration of a new network, and removes them when the test ends.
// The vaults hold the demo's six named people and the subjects of Cases: the whole town would take longer to write
// than most tests take to run.
func Bootstrap(t testing.TB) *demo.Network {
	t.Helper()
	return bootstrap(t, demoMembers(), time.Now())
}

func demoMembers() int { return len(demodata.Departments()) }

// population is shared by all clusters, which only read it.
var population = sync.OnceValues(demo.People)

func bootstrap(t testing.TB, members int, now time.Time) *demo.Network {
	t.Helper()
	dir, err := os.MkdirTemp("", "xq") // t.TempDir can be too long for the path of the admin socket
	check(t, err)
	t.Cleanup(func() { check(t, os.RemoveAll(dir)) })
	people, err := population()
	check(t, err)
	subjects := []exchange.Subject{
		demo.Wife(), demo.Husband(), demo.Child(), demo.Unmarried(), demo.Elder(), demo.Widow(), demo.Newborn(),
	}
	for i := range Cases {
		consent, _ := people.Subsidy(i)
		subjects = append(subjects, consent.Subject)
	}
	n, err := demo.SetupCity(dir, "auto", now, people.Only(subjects...), members, demoMembers())
	check(t, err)
	t.Cleanup(func() { check(t, n.Close()) })
	return n
}

// BootstrapTLS13 is Bootstrap with TLS 1.3 between the nodes, whose handshakes cost a fraction of GM TLS's.
func BootstrapTLS13(t testing.TB) *demo.Network {
	t.Helper()
	n := Bootstrap(t)
	useTLS13(t, n)
	return n
}

func useTLS13(t testing.TB, n *demo.Network) {
	t.Helper()
	for _, s := range n.Sites {
		text, err := os.ReadFile(s.Config)
		check(t, err)
		before, after, found := strings.Cut(string(text), "\nchannel: \"\"\n")
		if !found {
			t.Fatalf("%s has no empty channel setting", s.Config)
		}
		check(t, os.WriteFile(s.Config, []byte(before+"\nchannel: tls13\n"+after), 0o600))
	}
}

// A Cluster runs nodes in the test's process. Only the test's own goroutine may start and stop them.
type Cluster struct {
	*demo.Network
	Nodes   map[exchange.Dept]*node.Node     // the running nodes
	Clients map[exchange.Dept]*client.Client // each department's system
	HTTP    *http.Client                     // trusts the nodes and follows no redirects
	Log     Log

	// Skew is added to every node's clock, in nanoseconds.
	Skew atomic.Int64
	// OnCrashPoint is called when a node passes a named crash point.
	OnCrashPoint atomic.Pointer[func(dept exchange.Dept, point string)]

	// Configure, ShardLeaves and KeepLog apply to the nodes that start afterwards. See node.Options.
	Configure            func(*host.Config)
	ShardLeaves, KeepLog uint64
	// Tune, if set, changes the options of the nodes that start afterwards.
	Tune func(exchange.Dept, *host.Options)

	offset time.Duration // of the nodes' clock from the real one, without Skew
	engine gm.Engine     // shared, so that each engine verifies a signature once; nil in benchmarks
	second gm.Engine     // likewise
	root   *cert.Root    // likewise for certificates
}

// New bootstraps a cluster and starts no node. The test fails if a node logs an error or asks to be stopped.
func New(t testing.TB) *Cluster {
	t.Helper()
	return newCluster(t, Bootstrap(t))
}

// NewTLS13 is New with BootstrapTLS13.
func NewTLS13(t testing.TB) *Cluster {
	t.Helper()
	return newCluster(t, BootstrapTLS13(t))
}

// NewCity is New with more members. The demo's six come first, and are the witnesses.
func NewCity(t testing.TB, members int) *Cluster {
	t.Helper()
	return newCluster(t, bootstrap(t, members, time.Now()))
}

func newCluster(t testing.TB, n *demo.Network) *Cluster {
	t.Helper()
	c := &Cluster{
		Network: n,
		Nodes:   map[exchange.Dept]*node.Node{},
		Clients: map[exchange.Dept]*client.Client{},
	}
	if _, benchmark := t.(*testing.B); !benchmark {
		c.engine, c.second = gmtest.Memoize(gm.Emmansun()), gmtest.Memoize(gm.Tjfoc())
		c.root = readRoot(t, c.Config(t, n.Sites[0].Dept).Genesis)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(c.WebCA) {
		t.Fatal("cannot parse the web CA")
	}
	c.HTTP = &http.Client{
		Timeout:       wait.Timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			TLSClientConfig:    &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: roots},
			DisableCompression: true,
		},
	}
	for _, s := range c.Sites {
		c.Clients[s.Dept] = client.New(s.URL, roots, s.Token)
	}
	t.Cleanup(func() {
		c.HTTP.CloseIdleConnections()
		c.Stop(t, c.Running()...)
		c.Log.report(t)
	})
	return c
}

func readRoot(t testing.TB, genesisFile string) *cert.Root {
	t.Helper()
	anchors, err := governance.ReadAnchors(genesisFile, time.Now())
	check(t, err)
	return anchors.ParsedRoot()
}

// Now returns the time on the nodes' clock.
func (c *Cluster) Now() time.Time { return time.Now().Add(c.offset + time.Duration(c.Skew.Load())) }

// AvoidMidnight moves the nodes' clock to the next day if the day in China is about to end. A test that counts by day
// or month calls it before Start, unless its cluster is from NewWorkday.
func (c *Cluster) AvoidMidnight() {
	now := c.Now().In(exchange.Zone())
	midnight := time.Date(now.Year(), now.Month(), now.Day()+1, 0, 0, 0, 0, now.Location())
	if left := midnight.Sub(now); left < 9*time.Minute {
		c.Skew.Add(int64(left))
	}
}

// All returns every department.
func (c *Cluster) All() []exchange.Dept { return departments(c.Network) }

// Running returns the departments whose nodes run.
func (c *Cluster) Running() []exchange.Dept {
	return slices.DeleteFunc(c.All(), func(d exchange.Dept) bool { return c.Nodes[d] == nil })
}

// NodeDir returns the directory of dept's configuration.
func (c *Cluster) NodeDir(dept exchange.Dept) string { return filepath.Dir(c.Site(dept).Config) }

// Config returns the configuration with which Start runs dept's node.
func (c *Cluster) Config(t testing.TB, dept exchange.Dept) host.Config {
	t.Helper()
	cfg, err := host.Load(c.Site(dept).Config)
	check(t, err)
	if c.Configure != nil {
		c.Configure(&cfg)
	}
	return cfg
}

// Options returns the options with which Start runs dept's node.
func (c *Cluster) Options(dept exchange.Dept) host.Options {
	log := slog.New(slog.NewJSONHandler(&c.Log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	options := host.Options{
		Engine:      c.engine,
		Second:      c.second,
		Root:        c.root,
		Log:         log.With("department", string(dept)),
		Clock:       c.Now,
		ShardLeaves: c.ShardLeaves,
		KeepLog:     c.KeepLog,
		Heartbeat:   heartbeat,
		Crash: func(point string) {
			if fn := c.OnCrashPoint.Load(); fn != nil {
				(*fn)(dept, point)
			}
		},
	}
	if c.Tune != nil {
		c.Tune(dept, &options)
	}
	return options
}

// Start starts nodes and does not wait until they are ready.
func (c *Cluster) Start(t testing.TB, depts ...exchange.Dept) {
	t.Helper()
	for _, dept := range depts {
		n, err := node.Start(t.Context(), c.Config(t, dept), c.Options(dept))
		if err != nil {
			t.Fatalf("start %s: %v", dept, err)
		}
		c.Nodes[dept] = n
	}
}

// Stop stops nodes, and fails the test unless they stop cleanly.
func (c *Cluster) Stop(t testing.TB, depts ...exchange.Dept) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout) // t's context has ended in a cleanup
	defer cancel()
	var wg sync.WaitGroup
	for _, dept := range depts {
		n := c.Nodes[dept]
		delete(c.Nodes, dept)
		wg.Go(func() {
			if err := n.Stop(ctx); err != nil {
				t.Errorf("stop %s: %v", dept, err)
			}
			select {
			case err := <-n.Fatal():
				t.Errorf("%s failed: %v", dept, err)
			default:
			}
		})
	}
	wg.Wait()
}

// Ready waits until every running node is ready and has the rules and catalogues that the others published.
func (c *Cluster) Ready(t testing.TB) {
	t.Helper()
	for dept, n := range c.Nodes {
		wait.For(t, string(dept)+" is ready", func() error {
			if len(n.Fatal()) > 0 {
				t.Fatalf("%s failed: %v", dept, <-n.Fatal())
			}
			_, err := getter(c.get).page(t.Context(), dept, "/readyz")
			return err
		})
	}
	c.Sync(t, c.Running()...)
}

// Sync waits until depts have verified and indexed every entry that any running node has applied. Call it between
// a write at one node and a read at another. Without depts, it waits for every running node.
func (c *Cluster) Sync(t testing.TB, depts ...exchange.Dept) {
	t.Helper()
	progress := func(dept exchange.Dept) (applied, indexed uint64) { return c.Nodes[dept].Progress() }
	awaitEntries(t, progress, c.Running(), depts)
}

func (c *Cluster) get(ctx context.Context, dept exchange.Dept, path string) (int, string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.Site(dept).URL+path, nil)
	if err != nil {
		return 0, "", err
	}
	status, body, err := c.send(req)
	return status, string(body), err
}

// Call sends a request as dept's system, and returns the status and body. key is the idempotency key, if any.
// header alternates names and values.
func (c *Cluster) Call(
	t testing.TB, dept exchange.Dept, method, path, key string, body []byte, header ...string,
) (int, []byte) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, c.Site(dept).URL+path, bytes.NewReader(body))
	check(t, err)
	req.Header.Set("Authorization", "Bearer "+c.Site(dept).Token)
	req.Header.Set("Content-Type", "application/json")
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	for pair := range slices.Chunk(header, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	status, body, err := c.send(req)
	check(t, err)
	return status, body
}

func (c *Cluster) send(req *http.Request) (int, []byte, error) {
	resp, err := c.HTTP.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return resp.StatusCode, body, err
}

func departments(n *demo.Network) (depts []exchange.Dept) {
	for _, s := range n.Sites {
		depts = append(depts, s.Dept)
	}
	return depts
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
