//go:build long && linux

package failover

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	nodehost "xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

// The three voters. The first two have a standby.
const (
	holder    = demodata.Minzheng
	requester = demodata.Zhujian
	observer  = demodata.Gongan
)

// A cluster is the demo's six departments as processes, and two standbys.
type cluster struct {
	*demo.Cluster
	bin               string // the directory with xinqiao and xqverify
	roots             *x509.CertPool
	people            *demo.Population
	holder, requester *pair
	observer, witness *host
	keyAgents         bool
	configure         func(*testing.T, *demo.Network) // optional: changes files before the first start
	serial            atomic.Int64                    // numbers cases, licences and subjects
	entries           []ledger.Recorded               // as far as readLedger has read
}

type pair struct {
	dept   exchange.Dept
	hosts  [2]*host
	link   *link
	target atomic.Pointer[host] // gets the next request, as from a balancer
}

type host struct {
	demo.Site
	cluster            *cluster
	other              *host
	dir                string
	listen, advertise  nodehost.Listen
	api                *client.Client // does not retry
	socket             *admin.Client
	raftPort, peerPort port
	agent              *os.Process // with cluster.keyAgents
	crashAt            string      // optional: "point" or "point:pass" for its next start, in place of setCrashPoint
}

// Suffixes of the files and directories beside a host's directory.
const (
	crashPoints  = ".crash"    // has a file for the point at which the host kills itself
	earlierLogs  = ".log"      // from its lost directories
	unpairedCopy = ".unpaired" // of host 1, from before the department had a standby
	activeCopy   = ".active"   // of host 1, from when it was first paired

	administrators = ".administrators" // their keyrings, which a standby lacks and a lost disk must not take
)

// withKeyAgents gives each host a key agent. Such a host cannot be restarted or replaced.
func withKeyAgents(c *cluster) { c.keyAgents = true }

func startCluster(t *testing.T, bin string, options ...func(*cluster)) *cluster {
	dir := must(os.MkdirTemp("", "failover"))(t)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("seed %d; the files are kept in %s", *seed, dir)
		} else {
			check(t, os.RemoveAll(dir))
		}
	})
	c := &cluster{bin: bin, roots: x509.NewCertPool(), people: must(demo.People())(t).Only(demo.Wife(), demo.Husband())}
	for _, option := range options {
		option(c)
	}
	n := must(demo.SetupFor(dir, "auto", time.Now(), c.people))(t)
	t.Cleanup(func() { check(t, n.Close()) })
	signMatter(t, n)
	if c.configure != nil {
		c.configure(t, n)
	}
	c.roots.AppendCertsFromPEM(n.WebCA)
	c.Cluster = must(demo.NewCluster(n, filepath.Join(bin, "xinqiao")))(t)
	t.Cleanup(c.Stop)
	c.holder, c.requester = c.startFirstHost(t, holder), c.startFirstHost(t, requester)
	c.observer = c.startHost(t, observer, &link{})
	c.witness = c.startHost(t, demodata.Weijian, &link{})
	for _, site := range n.Sites {
		if !c.Running(site.Dept) {
			check(t, c.Start(site.Dept))
		}
	}
	nodetest.Processes{Cluster: c.Cluster}.Ready(t)
	for _, p := range c.pairs() {
		c.startSecondHost(t, p)
	}
	return c
}

// signMatter takes the predicates out of the housing matter, because only a few cases may test one person's records.
func signMatter(t *testing.T, n *demo.Network) {
	file := filepath.Join(n.Dir, string(requester), "rules", "matters", "public-rental-housing.yaml")
	text := string(must(os.ReadFile(file))(t))
	replaceInFile(t, file, text[strings.Index(text, "- id: contributions"):strings.Index(text, "- id: homes")], "")
	replaceInFile(t, file, `, birth_date: {predicate: ["age>=18"]}`, "")
	check(t, n.Site(requester).SignMatters(governance.Snapshot{Origin: n.Origin, Rules: &governance.RuleSnapshot{}},
		time.Now()))
}

func (c *cluster) pairs() []*pair { return []*pair{c.holder, c.requester} }

func (c *cluster) otherPair(p *pair) *pair { return c.pairs()[1-slices.Index(c.pairs(), p)] }

func (c *cluster) startFirstHost(t *testing.T, dept exchange.Dept) *pair {
	certificate, _ := pem.Decode(must(os.ReadFile(filepath.Join(c.Dir, string(dept), "sign.pem")))(t))
	p := &pair{dept: dept, link: &link{certificate: certificate.Bytes}}
	p.hosts[0] = c.startHost(t, dept, p.link)
	p.target.Store(p.hosts[0])
	first := p.hosts[0].dir
	check(t, os.Mkdir(first+administrators, 0o700))
	for _, role := range []exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin} {
		run(t, "cp", "-a", filepath.Join(first, string(role)), first+administrators)
	}
	return p
}

// signers returns the site at which the administrators of a paired host's department sign.
func (c *cluster) signers(h *host) demo.Site {
	p := c.holder
	if !slices.Contains(p.hosts[:], h) {
		p = c.requester
	}
	return demo.Site{Dept: p.dept, Config: filepath.Join(p.hosts[0].dir+administrators, "node.yaml")}
}

func (c *cluster) startHost(t *testing.T, dept exchange.Dept, l *link) *host {
	h := c.newHost(t, c.Site(dept), l)
	replaceInFile(t, h.Config, h.advertise.Raft, h.listen.Raft)
	replaceInFile(t, h.Config, h.advertise.Peer, h.listen.Peer)
	replaceInFile(t, h.Config, "\nlisten:",
		fmt.Sprintf("\nadvertise:\n  raft: %s\n  peer: %s\nlisten:", h.advertise.Raft, h.advertise.Peer))
	if c.keyAgents {
		replaceInFile(t, h.Config, "keyring: keys.xq", "keyring: unix:"+agentSocket)
	}
	h.start(t)
	return h
}

func (c *cluster) startSecondHost(t *testing.T, p *pair) {
	first := p.hosts[0]
	if *full && !c.keyAgents {
		first.snapshot(t, unpairedCopy)
	}
	second := c.newHost(t, must(c.AddStandby(t.Context(), p.dept))(t), p.link)
	p.hosts[1], first.other, second.other = second, second, first
	check(t, os.RemoveAll(second.dir)) // its addresses do not go through the link
	second.replace(t)
}

// newHost puts proxies at a site's addresses. The peer port's is that of the link.
func (c *cluster) newHost(t *testing.T, site demo.Site, l *link) *host {
	cfg, port := must(nodehost.Load(site.Config))(t), must(loopback.Claim(2))(t)
	t.Cleanup(func() { check(t, port.Close()) })
	h := &host{Site: site, cluster: c, dir: filepath.Dir(site.Config), listen: cfg.Listen,
		api: client.New(site.URL, c.roots, site.Token).In("en").Once(), socket: admin.NewClient(cfg.Data)}
	h.advertise.Peer, h.listen.Peer = h.listen.Peer, port.Addrs[0]
	l.proxy(t, &h.peerPort, h.advertise.Peer, h.listen.Peer)
	h.advertise.Raft = h.listen.Raft
	h.listen.Raft = port.Addrs[1]
	new(link).proxy(t, &h.raftPort, h.advertise.Raft, h.listen.Raft)
	return h
}

func (h *host) start(t *testing.T) {
	if h.cluster.keyAgents {
		h.startAgent(t)
	}
	check(t, errors.Join(os.RemoveAll(h.dir+crashPoints), os.Mkdir(h.dir+crashPoints, 0o700)))
	check(t, h.cluster.Start(h.Dept, "XINQIAO_CRASH_POINT="+cmp.Or(h.crashAt, "@"+h.dir+crashPoints)))
	h.crashAt = ""
}

func (h *host) running() bool                         { return h.cluster.Running(h.Dept) }
func (h *host) kill(t *testing.T)                     { check(t, h.cluster.Kill(t.Context(), h.Dept)) }
func (h *host) signal(t *testing.T, s syscall.Signal) { check(t, h.cluster.Signal(h.Dept, s)) }

func (h *host) setCrashPoint(t *testing.T, point string) {
	check(t, os.WriteFile(filepath.Join(h.dir+crashPoints, point), nil, 0o600))
}

func (h *host) awaitExit(t *testing.T) {
	wait.Until(t, string(h.Dept)+" exits", func() bool { return !h.running() })
}

func (h *host) log(t *testing.T) string {
	return string(must(os.ReadFile(filepath.Join(h.dir, "node.log")))(t))
}

// loseDisk removes a stopped host's directory, with its keys and configuration.
func (h *host) loseDisk(t *testing.T) {
	h.cluster.checkForks(t)
	logs := must(os.OpenFile(h.dir+earlierLogs, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))(t)
	must(logs.WriteString(h.log(t)))(t)
	check(t, logs.Close())
	check(t, os.RemoveAll(h.dir))
}

// snapshot copies a running host's directory.
func (h *host) snapshot(t *testing.T, suffix string) {
	h.signal(t, syscall.SIGSTOP)
	run(t, "cp", "-a", h.dir, h.dir+suffix)
	h.signal(t, syscall.SIGCONT)
}

// replace sets a lost host up again from the other one, and starts it.
func (h *host) replace(t *testing.T) {
	must(standby.Seed(h.other.Config, h.dir, nodehost.Local{Listen: h.listen, Advertise: h.advertise}))(t)
	h.start(t)
}

// replaceFromSnapshot is replace with a copy of the other host's data, so that its time does not grow with the run.
func (h *host) replaceFromSnapshot(t *testing.T) {
	must(standby.Seed(h.other.Config, h.dir, nodehost.Local{Listen: h.listen, Advertise: h.advertise}))(t)
	check(t, os.Mkdir(filepath.Join(h.dir, "data"), 0o700))
	h.other.signal(t, syscall.SIGSTOP)
	run(t, "cp", filepath.Join(h.other.dir, "data", "ledger.db"), filepath.Join(h.dir, "data"))
	run(t, "cp", "-al", filepath.Join(h.other.dir, "vault"), h.dir) // its files are never changed in place
	h.other.signal(t, syscall.SIGCONT)
	run(t, filepath.Join(h.cluster.bin, "xinqiao"), "rejoin", "--config", h.Config) // it has no Raft log
	h.start(t)
}

func (h *host) status(t *testing.T) (admin.PairStatus, error) {
	if !h.running() {
		t.Fatal(h.cluster.WaitReady(t.Context(), h.Dept)) // has the end of its log
	}
	return admin.StandbyStatus().Call(t.Context(), h.socket, admin.None{})
}

func (h *host) awaitState(t *testing.T, want admin.HostState) (s admin.PairStatus) {
	wait.For(t, fmt.Sprint(h.Dept, " is ", want), func() (err error) {
		if s, err = h.status(t); err == nil && s.This.State != want {
			err = fmt.Errorf("%+v", s.This)
		}
		return err
	})
	return s
}

// awaitReady waits until a host serves, and sends the pair's requests to it.
func (p *pair) awaitReady(t *testing.T, h *host) {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	check(t, h.cluster.WaitReady(ctx, h.Dept))
	p.target.Store(h)
}

// awaitPaired returns the active host once the pair and the ledger would both survive its loss.
func (c *cluster) awaitPaired(t *testing.T, p *pair) (active *host) {
	wait.For(t, string(p.dept)+" is paired", func() error {
		var states []admin.HostStatus
		for _, h := range p.hosts {
			s, err := h.status(t)
			if err != nil {
				return err
			}
			if s.Paired && s.This.State == admin.HostActive && s.Other.State == admin.HostStandby {
				active = h
				return nil
			}
			states = append(states, s.This)
		}
		return fmt.Errorf("%+v", states)
	})
	c.awaitVotes(t)
	return active
}

func (c *cluster) awaitVotes(t *testing.T) {
	wait.Until(t, "every active host has its vote", func() bool {
		return c.metric(t, observer, "raft_unpromoted_voters") == "0"
	})
}

// metric returns "" if the host does not respond.
func (c *cluster) metric(t *testing.T, host exchange.Dept, name string) string {
	value, _ := c.Metric(t.Context(), host, "xinqiao_"+name)
	return value
}

// leader returns the pair that has the Raft leader, or nil if the observer leads.
func (c *cluster) leader(t *testing.T) (found *pair) {
	leads := func(host exchange.Dept) bool { return c.metric(t, host, `raft_state{state="leader"}`) == "1" }
	wait.Until(t, "there is a leader", func() bool {
		for _, p := range c.pairs() {
			if leads(p.hosts[0].Dept) || leads(p.hosts[1].Dept) {
				found = p
			}
		}
		return found != nil || leads(observer)
	})
	return found
}

// readLedger appends an entry of the observer, and returns the ledger up to a checkpoint that covers it.
func (c *cluster) readLedger(t *testing.T) []ledger.Recorded {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	api := c.Client(observer)
	must(api.Find(ctx, exchange.LedgerQuery{Subject: c.newSubject().ID}))(t) // a search by person is recorded
	for size := must(strconv.Atoi(c.metric(t, observer, "ledger_verified_entries")))(t); len(c.entries) < size; {
		index := uint64(len(c.entries))
		leaf, entry, err := ledger.DecodeLeaf(must(api.Proof(ctx, index))(t).Leaf)
		check(t, err)
		c.entries = append(c.entries, ledger.Recorded{Index: index, Leaf: leaf, Entry: entry})
	}
	return c.entries
}

// build returns a directory with xinqiao and xqverify.
func build(t testing.TB, flags ...string) string {
	dir := t.TempDir()
	run(t, "go", slices.Concat([]string{"build", "-tags=testhooks", "-o", dir}, flags,
		[]string{"xinqiao/cmd/xinqiao", "xinqiao/cmd/xqverify"})...)
	return dir
}

func run(t testing.TB, program string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", program, args, err, out)
	}
	return string(out)
}

func replaceInFile(t testing.TB, path, old, replacement string) {
	t.Helper()
	text := string(must(os.ReadFile(path))(t))
	if strings.Count(text, old) != 1 {
		t.Fatalf("%s does not contain %q exactly once", path, old)
	}
	check(t, durable.WriteFile(path, []byte(strings.Replace(text, old, replacement, 1))))
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T { t.Helper(); check(t, err); return value }
}
