package demo

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// Cluster is a network's nodes as processes: each is `xinqiao serve` with its
// own keys and directory.
type Cluster struct {
	*Network
	// Verb has exe run a node, before --config: serve, unless it is set before Start.
	Verb []string

	exe  string
	http *http.Client
	sdk  map[exchange.Dept]*client.Client

	mu    sync.Mutex
	procs map[exchange.Dept]*process // mu protects procs
}

type process struct {
	cmd  *exec.Cmd
	done chan struct{} // closed once the process has ended
}

// NewCluster prepares to run the network's nodes with the xinqiao binary exe.
func NewCluster(n *Network, exe string) (*Cluster, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(n.WebCA) {
		return nil, errors.New("the web CA certificate does not parse")
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: pool},
		MaxIdleConnsPerHost: 4, DisableCompression: true}
	c := &Cluster{Network: n, Verb: []string{"serve"}, exe: exe, procs: map[exchange.Dept]*process{}, sdk: map[exchange.Dept]*client.Client{},
		http: &http.Client{Transport: transport, Timeout: 5 * time.Second}}
	for _, s := range n.Sites {
		c.sdk[s.Dept] = client.New(s.URL, pool, s.Token)
	}
	return c, nil
}

// Start starts a department's node with extra environment variables. Its log
// goes to node.log in its directory.
func (c *Cluster) Start(dept exchange.Dept, env ...string) error {
	site := c.Site(dept)
	log, err := os.OpenFile(filepath.Join(filepath.Dir(site.Config), "node.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	cmd := exec.Command(c.exe, append(slices.Clone(c.Verb), "--config", site.Config)...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = childAttributes()
	if err := cmd.Start(); err != nil {
		return errors.Join(fmt.Errorf("start the node of %s: %w", dept, err), log.Close())
	}
	p := &process{cmd: cmd, done: make(chan struct{})}
	c.mu.Lock()
	c.procs[dept] = p
	c.mu.Unlock()
	go func() {
		_ = cmd.Wait() // how it ended is in its log
		_ = log.Close()
		close(p.done)
	}()
	return nil
}

// process returns nil if the department's node was never started.
func (c *Cluster) process(dept exchange.Dept) *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.procs[dept]
}

// Signal sends a signal to a department's node, by its own process id.
func (c *Cluster) Signal(dept exchange.Dept, s syscall.Signal) error {
	p := c.process(dept)
	if p == nil {
		return fmt.Errorf("%s is not running", dept)
	}
	return p.cmd.Process.Signal(s)
}

// Wait blocks until the department's process has ended.
func (c *Cluster) Wait(ctx context.Context, dept exchange.Dept) error {
	p := c.process(dept)
	if p == nil {
		return nil
	}
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for the node of %s to end: %w", dept, ctx.Err())
	}
}

// Kill sends SIGKILL and waits for the end.
func (c *Cluster) Kill(ctx context.Context, dept exchange.Dept) error {
	if err := c.Signal(dept, syscall.SIGKILL); err != nil {
		return err
	}
	return c.Wait(ctx, dept)
}

// Running reports whether the department's process runs.
func (c *Cluster) Running(dept exchange.Dept) bool {
	p := c.process(dept)
	if p == nil {
		return false
	}
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Memory returns the bytes of the department's process that are no file's, 0 when that cannot be
// told: the store's file is mapped, and its pages go when others need the room.
func (c *Cluster) Memory(dept exchange.Dept) int {
	p := c.process(dept)
	if p == nil {
		return 0
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(status), "\nRssAnon:")
	kib := 0
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		return 0
	}
	return kib << 10
}

// Stop ends every process: asked first, killed after a while.
func (c *Cluster) Stop() {
	var wg sync.WaitGroup
	for _, s := range slices.Concat(c.Sites, c.standbys) {
		if !c.Running(s.Dept) {
			continue
		}
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			defer cancel()
			_ = c.Signal(s.Dept, syscall.SIGTERM)
			_ = c.Signal(s.Dept, continueSignal)
			if c.Wait(ctx, s.Dept) != nil {
				_ = c.Signal(s.Dept, syscall.SIGKILL)
				_ = c.Wait(context.Background(), s.Dept)
			}
		})
	}
	wg.Wait()
	c.http.CloseIdleConnections()
}

// WaitReady blocks until the departments' nodes are ready.
func (c *Cluster) WaitReady(ctx context.Context, depts ...exchange.Dept) error {
	for _, dept := range depts {
		var state string
		err := poll(ctx, "the node of "+string(dept), func() (bool, error) {
			status, body, err := c.Get(ctx, dept, "/readyz")
			state = cmp.Or(strings.TrimSpace(body), state)
			if ready := err == nil && status == http.StatusOK; ready || c.Running(dept) {
				return ready, nil
			}
			return false, fmt.Errorf("the node of %s has ended", dept)
		})
		if err != nil {
			return fmt.Errorf("%w: %s\n%s", err, state, c.lastLog(dept))
		}
	}
	return nil
}

// poll calls done until it returns true or an error, or ctx ends.
func poll(ctx context.Context, goal string, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w", goal, ctx.Err())
		case <-time.After(30 * time.Millisecond):
		}
	}
}

func (c *Cluster) lastLog(dept exchange.Dept) string {
	b, err := os.ReadFile(filepath.Join(filepath.Dir(c.Site(dept).Config), "node.log"))
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	return strings.Join(lines[max(0, len(lines)-3):], "\n")
}

// Get reads a path of a department's HTTPS listener without credentials.
func (c *Cluster) Get(ctx context.Context, dept exchange.Dept, path string) (status int, body string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.Site(dept).URL+path, nil)
	if err != nil {
		return 0, "", err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	return resp.StatusCode, string(b), err
}

// Metric reads one figure from a department's metrics: name with its labels, as
// it is printed.
func (c *Cluster) Metric(ctx context.Context, dept exchange.Dept, name string) (string, error) {
	_, body, err := c.Get(ctx, dept, "/metrics")
	if err != nil {
		return "", err
	}
	lines := bufio.NewScanner(strings.NewReader(body))
	for lines.Scan() {
		if value, ok := strings.CutPrefix(lines.Text(), name+" "); ok {
			return value, nil
		}
	}
	return "", fmt.Errorf("%s has no metric %s", dept, name)
}

// Leader asks the nodes which of them leads.
func (c *Cluster) Leader(ctx context.Context) (leader exchange.Dept, err error) {
	err = poll(ctx, "a leader", func() (bool, error) {
		for _, s := range c.Sites {
			if !c.Running(s.Dept) {
				continue
			}
			if v, err := c.Metric(ctx, s.Dept, `xinqiao_raft_state{state="leader"}`); err == nil && v == "1" {
				leader = s.Dept
				break
			}
		}
		return leader != "", nil
	})
	return leader, err
}

// Client returns the SDK for a department's node, as its system "counter".
func (c *Cluster) Client(dept exchange.Dept) *client.Client { return c.sdk[dept] }
