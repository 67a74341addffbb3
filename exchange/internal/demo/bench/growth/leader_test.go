package growth

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
	"xinqiao/ledger/store"
)

var (
	leaderNodes = flag.Int("leader.nodes", cityMembers, "members whose nodes BenchmarkLeaderChange runs")
	leaderRate  = flag.Float64("leader.rate", 1, "exchanges a second, each with its own consent")
	leaderStops = flag.Int("leader.stops", 3, "how many times a leader is stopped on purpose")
	leaderPhase = flag.Duration("leader.phase", 15*time.Second, "least duration of each phase")
)

const (
	cityWitnesses  = 7
	termMetric     = "xinqiao_raft_term"
	haltedMetric   = "xinqiao_ledger_halted"
	cosignedMetric = "xinqiao_ledger_cosigned_entries"
)

// cityVoters excludes both parties, whose exchanges would stop with their own node.
func cityVoters() []exchange.Dept {
	return []exchange.Dept{demodata.Gongan, demodata.Renshe, demodata.Shuiwu}
}

// BenchmarkLeaderChange runs the reference city's members as processes under a steady load. It kills the leader and
// restarts it, then does the same with several clean stops. It fails if an exchange does not finish, a node ends or
// halts, an acknowledged entry is missing on any node, or roots differ. Run it on Linux with -benchtime 1x.
func BenchmarkLeaderChange(b *testing.B) {
	if *leaderNodes <= cityWitnesses || *leaderNodes > cityMembers || *leaderRate <= 0 {
		b.Fatalf("want %d to %d nodes and a positive rate", cityWitnesses+1, cityMembers)
	}
	program := buildProgram(b)
	b.Setenv("GOGC", "") // the nodes' default, whatever builds use
	r := &leaderRun{network: newCityNetwork(b, program)}
	b.Cleanup(func() { r.keepLogsOfFailure(b) })
	b.Cleanup(r.searching.Wait)
	r.startCity(b)
	r.load = startLoad(b, r.network, *leaderRate)
	r.phase(b, "steady", func() {})
	r.phase(b, "kill", func() { r.killLeader(b) })
	r.phase(b, "restart", func() { r.restart(b) })
	for i := 1; i <= *leaderStops; i++ {
		r.phase(b, fmt.Sprint("stop", i), func() { r.stopLeader(b, syscall.SIGTERM) })
		r.phase(b, fmt.Sprint("restart", i), func() { r.restart(b) })
	}
	receipts, err := r.load.finish()
	check(b, err)
	var size uint64
	for _, receipt := range receipts {
		size = max(size, receipt.Index+1)
	}
	r.awaitCheckpoint(b, size)
	for _, dept := range slices.Backward(r.depts) { // the voters last
		r.stopProcesses(b, dept)
	}
	root := r.storedRoot(b, holder, size, receipts)
	for _, dept := range r.depts {
		if got := r.storedRoot(b, dept, size, receipts); got != root {
			b.Errorf("%s has root %x at size %d, and %s has %x", dept, got, size, holder, root)
		}
	}
	b.ReportMetric(float64(len(r.depts)), "nodes")
	b.ReportMetric(float64(len(receipts)/2), "exchanges")
}

// leaderRun is the state of BenchmarkLeaderChange.
type leaderRun struct {
	*network
	load      *steadyLoad
	down      exchange.Dept // stopped on purpose, if any
	searching sync.WaitGroup
}

func (r *leaderRun) startCity(b *testing.B) {
	log.Print("writing the city's governance data")
	fillCity(b, r.network)
	for _, site := range r.Sites[len(r.depts):*leaderNodes] {
		r.copyLedger(b, bystander, site.Dept)
		r.depts = append(r.depts, site.Dept)
	}
	log.Print("starting the witnesses")
	r.startProcesses(b, r.depts[:cityWitnesses]...)
	r.awaitReady(b, r.depts[:cityWitnesses]...)
	log.Print("assigning the roles")
	r.assignRoles(b)
	log.Print("starting the other nodes")
	// In overlapping groups, because the handshakes of all nodes at once would time out on one machine.
	const starting = 12
	for i := cityWitnesses; i < len(r.depts); i++ {
		r.awaitReady(b, r.depts[max(0, i-starting)])
		r.startProcesses(b, r.depts[i])
	}
	r.awaitReady(b, r.depts...)
	log.Printf("all are ready; the last has used %.1f s of CPU", r.metric(b, r.depts[len(r.depts)-1], cpuMetric))
	index, err := r.exchange(b.Context(), 0)
	check(b, err)
	r.awaitCheckpoint(b, index+1)
}

// copyLedger gives a node that has never run another's ledger without its private records, because the Raft log lacks
// the generated entries.
func (r *leaderRun) copyLedger(b *testing.B, from, to exchange.Dept) {
	cfg, err := r.config(to)
	check(b, err)
	_, err = maintain.Rejoin(cfg)
	check(b, err)
	check(b, exec.Command("cp", r.ledgerFile(from), r.ledgerFile(to)).Run())
	s, err := store.Open(r.ledgerFile(to), store.Options{Origin: r.Origin})
	check(b, err)
	var deletions []store.Record
	for _, kind := range store.Kinds() {
		check(b, s.Each(kind, func(key, _ []byte) error {
			deletions = append(deletions, store.Record{Kind: kind, Key: slices.Clone(key), Delete: true})
			return nil
		}))
	}
	check(b, cmp.Or(s.Update(deletions), s.Close()))
}

func (r *leaderRun) dataDir(dept exchange.Dept) string {
	return filepath.Join(r.Dir, string(dept), "data")
}

func (r *leaderRun) ledgerFile(dept exchange.Dept) string {
	return filepath.Join(r.dataDir(dept), "ledger.db")
}

// assignRoles names the witnesses and moves the votes to cityVoters, by an order of the sharing authority.
func (r *leaderRun) assignRoles(b *testing.B) {
	socket := admin.NewClient(r.dataDir(holder))
	snapshot, err := admin.Snapshot().Call(b.Context(), socket, admin.SnapshotQuery{})
	check(b, err)
	witnesses, err := snapshot.NameWitnesses(r.depts[:cityWitnesses])
	check(b, err)
	changes := []ledger.FactChange{witnesses}
	for _, m := range snapshot.Members {
		next := m.Member
		next.Voter = slices.Contains(cityVoters(), m.Department)
		if next.Voter != m.Voter {
			changes = append(changes, m.Become(next))
		}
	}
	order, err := snapshot.Order(gm.Emmansun(), openKeys(b, r.Dir, "authority"), r.now(), changes...)
	check(b, err)
	results, err := admin.SubmitOrder().Call(b.Context(), socket, order)
	check(b, err)
	for _, result := range results {
		if result.Result != ledger.Committed.String() {
			b.Fatalf("the order was refused: %+v", result)
		}
	}
	for _, name := range []string{"xinqiao_raft_unpromoted_voters", "xinqiao_raft_unsigned_voters"} {
		r.awaitMetric(b, holder, name, func(count float64) bool { return count == 0 })
	}
}

func (r *leaderRun) leader(b *testing.B) exchange.Dept {
	ctx, cancel := context.WithTimeout(b.Context(), stepTimeout)
	defer cancel()
	leader, err := r.Leader(ctx)
	check(b, err)
	return leader
}

func (r *leaderRun) stopLeader(b *testing.B, signal syscall.Signal) {
	ctx, cancel := context.WithTimeout(b.Context(), stepTimeout)
	defer cancel()
	r.down = r.leader(b)
	check(b, r.Signal(r.down, signal))
	check(b, r.Wait(ctx, r.down))
}

// killLeader kills the leader while it holds an access back from an idle member, whose search must still find it.
func (r *leaderRun) killLeader(b *testing.B) {
	index, err := r.load.exchange(b.Context())
	check(b, err)
	r.stopLeader(b, syscall.SIGKILL)
	idle := r.depts[len(r.depts)-1]
	r.searching.Go(func() { // beside the exchange that times the pause
		query := exchange.LedgerQuery{Kind: "access", Page: exchange.Page{Limit: 1}}
		rows, _, err := r.Client(idle).Once().Search(b.Context(), query)
		if err != nil || len(rows) == 0 || rows[0].Index < index {
			b.Errorf("a search at %s lacks entry %d: %v", idle, index, err)
		}
	})
}

func (r *leaderRun) restart(b *testing.B) {
	r.startProcesses(b, r.down)
	r.awaitReady(b, r.down)
	r.down = ""
}

// phase causes an event, makes one exchange at once, and waits until every running node has a checkpoint that covers
// it. The pause is the time of the phase's slowest exchange, with its consent and retries.
func (r *leaderRun) phase(b *testing.B, name string, event func()) {
	term := r.metric(b, holder, termMetric)
	usage := watchUsage(b, r.network, r.depts[:cityWitnesses+1])
	start := time.Now()
	event()
	index, err := r.load.exchange(b.Context())
	check(b, err)
	r.awaitCheckpoint(b, index+1)
	caughtUp := time.Since(start)
	time.Sleep(*leaderPhase - caughtUp)
	used := usage()
	took, failed, err := r.load.takeFigures()
	check(b, err)
	elections := r.metric(b, holder, termMetric) - term
	b.ReportMetric(slices.Max(took).Seconds(), name+"-pause-s")
	b.ReportMetric(caughtUp.Seconds(), name+"-caught-up-s")
	b.ReportMetric(float64(failed), name+"-failed-calls")
	b.ReportMetric(elections, name+"-elections")
	log.Printf("%s: %d exchanges, median %.2f s, slowest %.2f s; %d failed calls; %.0f elections; caught up in %.1f s",
		name, len(took), medianSeconds(took), slices.Max(took).Seconds(), failed, elections, caughtUp.Seconds())
	leader := r.leader(b)
	for i, u := range used {
		if dept := r.depts[i]; dept != r.down {
			log.Printf("  %-9s %-9s %s", r.role(dept, leader), dept, u)
		}
	}
}

func (r *leaderRun) role(dept, leader exchange.Dept) string {
	switch {
	case dept == leader:
		return "leader"
	case slices.Contains(cityVoters(), dept):
		return "voter"
	case dept == holder:
		return "holder"
	case dept == requester:
		return "largest"
	case slices.Contains(r.depts[:cityWitnesses], dept):
		return "witness"
	}
	return "bystander"
}

func (r *leaderRun) metric(b *testing.B, dept exchange.Dept, name string) float64 {
	m, err := r.metrics(b.Context(), dept, name)
	check(b, err)
	return m[name]
}

func (r *leaderRun) awaitReady(b *testing.B, depts ...exchange.Dept) {
	ctx, cancel := context.WithTimeout(b.Context(), stepTimeout)
	defer cancel()
	check(b, r.WaitReady(ctx, depts...))
}

// awaitCheckpoint waits until every node that should run has accepted a checkpoint of at least this size.
func (r *leaderRun) awaitCheckpoint(b *testing.B, size uint64) {
	for _, dept := range r.depts {
		if dept != r.down {
			r.awaitMetric(b, dept, cosignedMetric, func(value float64) bool { return value >= float64(size) })
		}
	}
}

// awaitMetric fails at once if the node has ended or halted.
func (r *leaderRun) awaitMetric(b *testing.B, dept exchange.Dept, name string, ok func(float64) bool) {
	ctx, cancel := context.WithTimeout(b.Context(), stepTimeout)
	defer cancel()
	err := poll(ctx, 100*time.Millisecond, func() (bool, error) {
		m, err := r.metrics(ctx, dept, name, haltedMetric)
		if m[haltedMetric] != 0 {
			b.Fatalf("%s has halted", dept)
		}
		return ok(m[name]), err
	})
	if err != nil {
		b.Fatalf("wait for %s at %s: %v", name, dept, err)
	}
}

// storedRoot checks the receipts against a stopped node's first entries, and returns the root over those.
func (r *leaderRun) storedRoot(b *testing.B, dept exchange.Dept, size uint64, receipts []exchange.Receipt) gm.Digest {
	s, err := store.Open(r.ledgerFile(dept), store.Options{Origin: r.Origin})
	check(b, err)
	defer func() { check(b, s.Close()) }()
	hashes := make([]gm.Digest, size)
	check(b, s.Leaves(0, size, func(index uint64, leaf []byte) error {
		hashes[index] = merkle.LeafHash(gm.Emmansun(), leaf)
		return nil
	}))
	for _, receipt := range receipts {
		if fmt.Sprintf("%x", hashes[receipt.Index]) != receipt.LeafHash {
			b.Errorf("%s lacks the acknowledged entry %d", dept, receipt.Index)
		}
	}
	return merkle.Root(gm.Emmansun(), hashes)
}

func (r *leaderRun) keepLogsOfFailure(b *testing.B) {
	if !b.Failed() {
		return
	}
	dir := r.Dir + ".logs"
	check(b, os.Mkdir(dir, 0o700))
	for _, dept := range r.depts { // a node that never started has none
		_ = os.Rename(filepath.Join(r.Dir, string(dept), "node.log"), filepath.Join(dir, string(dept)+".log"))
	}
	log.Print("the nodes' logs are in ", dir)
}
