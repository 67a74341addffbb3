package growth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

var (
	takeoverExchanges = flag.Int("takeover.exchanges", 10_000, "size of the history that BenchmarkTakeover generates")
	takeoverDir       = flag.String("takeover.dir", "", "absolute path at which the history is kept and reused")
)

// BenchmarkStandbyLatency compares the median time of an exchange between processes with no standby, with one at the
// holder, and with one on both sides. Each iteration measures all three, by starting and stopping the standbys of one
// network, so that the leader stays the same. Run it with -benchtime 10x.
func BenchmarkStandbyLatency(b *testing.B) {
	const consents = 5 // for each setting in an iteration
	n, err := newNetwork(b.TempDir(), buildProgram(b), 1, 0)
	check(b, err)
	defer n.Close()
	defer n.Stop()
	n.startProcesses(b, allMembers()...)
	check(b, n.WaitReady(b.Context(), allMembers()...))
	sides := []exchange.Dept{holder, requester}
	for _, dept := range sides {
		_, err := n.AddStandby(b.Context(), dept)
		check(b, err)
	}
	var took [3][]time.Duration // by the number of standbys
	for b.Loop() {
		for standbys := range took {
			if standbys > 0 {
				n.startProcesses(b, secondHost(sides[standbys-1]))
				n.awaitPaired(b, secondHost(sides[standbys-1]), true)
			}
			n.timeRequest(b, n.newRequest(b)) // opens connections
			for range consents {
				q := n.newRequest(b)
				for range demo.ReadsPerConsent {
					took[standbys] = append(took[standbys], n.timeRequest(b, q))
				}
			}
		}
		for _, dept := range sides {
			n.stopProcesses(b, secondHost(dept))
			n.awaitPaired(b, dept, false)
		}
	}
	none := medianSeconds(took[0])
	b.ReportMetric(none*1000, "none-ms")
	b.ReportMetric(medianSeconds(took[1])/none, "holder/none")
	b.ReportMetric(medianSeconds(took[2])/none, "both/none")
}

// BenchmarkTakeover kills the holder's active host, and measures the time until the next exchange succeeds and until
// the new host can search. It then restarts the old host with its disk, and measures the time until the two are paired.
// Run it with -benchtime 3x -timeout 2h.
func BenchmarkTakeover(b *testing.B) {
	n, exchanges := openPairedHistory(b, cmp.Or(*takeoverDir, b.TempDir()), buildProgram(b))
	defer n.Stop()
	active, standby := holder, secondHost(holder)
	all := []exchange.Dept{bystander, requester, demodata.Renshe, active, standby}
	n.startProcesses(b, all...)
	n.awaitPaired(b, active, true)
	n.awaitPaired(b, standby, true)
	if value, _ := n.Metric(b.Context(), standby, "xinqiao_standby_active"); value == "1" {
		active, standby = standby, active
	}
	n.awaitIndexes(b, bystander, requester, demodata.Renshe, active)
	var pauses, searches, pairings []time.Duration
	for b.Loop() {
		q := n.newRequest(b)
		n.timeRequest(b, q)
		start := time.Now()
		check(b, n.Kill(b.Context(), active))
		check(b, n.retryRequest(b.Context(), q))
		pauses = append(pauses, time.Since(start))
		active, standby = standby, active
		n.awaitIndexes(b, active)
		searches, start = append(searches, time.Since(start)), time.Now()
		n.startProcesses(b, standby)
		n.awaitPaired(b, standby, true)
		pairings = append(pairings, time.Since(start))
		log.Printf("pauses %v, searches %v, pairings %v", pauses, searches, pairings)
	}
	b.ReportMetric(float64(exchanges), "exchanges")
	b.ReportMetric(medianSeconds(pauses), "pause-s")
	b.ReportMetric(slices.Max(pauses).Seconds(), "max-pause-s")
	b.ReportMetric(medianSeconds(searches), "search-s")
	b.ReportMetric(medianSeconds(pairings), "pairing-s")
	n.stopProcesses(b, all...)
}

// A savedHistory describes a directory that generatePairedHistory has completed.
type savedHistory struct {
	Exchanges int
	Network   *demo.Network // with the standby among its sites
}

// openPairedHistory returns the stopped network in dir and its number of exchanges. It generates one if there is none.
func openPairedHistory(b *testing.B, dir, program string) (*network, int) {
	path := filepath.Join(dir, "history.json")
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		raw, err = json.Marshal(generatePairedHistory(b, dir, program, *takeoverExchanges))
		check(b, os.WriteFile(path, raw, 0o600))
	}
	var saved savedHistory
	check(b, errors.Join(err, json.Unmarshal(raw, &saved)))
	people, err := demo.People()
	check(b, err)
	cluster, err := demo.NewCluster(saved.Network, program)
	check(b, err)
	return &network{Cluster: cluster, people: people}, saved.Exchanges
}

// generatePairedHistory gives four members a history with its index. The holder's standby gets a copy of the holder's
// data, because the Raft log lacks the generated entries.
func generatePairedHistory(b *testing.B, dir, program string, exchanges int) savedHistory {
	ctx := b.Context()
	n, err := newNetwork(dir, program, 1, -time.Duration(exchanges)*exchangeInterval-time.Hour)
	check(b, err)
	b.Cleanup(func() { _ = n.Close() })
	defer n.Stop()
	check(b, n.run(ctx, func() error { return n.exchanges(ctx, 0, 1) }))
	_, _, err = generate(ctx, n, plan{exchanges, n.depts, distinctSubjects}, log.Printf)
	check(b, err)
	log.Print("building the indexes")
	n.startProcesses(b, n.depts...)
	n.awaitIndexes(b, n.depts...)
	second, err := n.AddStandby(ctx, holder)
	check(b, err)
	n.stopProcesses(b, n.depts...)
	log.Print("copying the holder's data")
	data := filepath.Join(filepath.Dir(second.Config), "data")
	check(b, exec.Command("cp", "-a", filepath.Join(dir, string(holder), "data"), data).Run())
	check(b, errors.Join(os.RemoveAll(filepath.Join(data, "raft")), exec.Command("sync").Run()))
	check(b, exec.Command(program, "rejoin", "--config", second.Config).Run())
	files := *n.Network
	files.Sites = append(slices.Clone(files.Sites), second)
	return savedHistory{exchanges, &files}
}

func secondHost(dept exchange.Dept) exchange.Dept { return dept + "-2" }

func (n *network) startProcesses(b *testing.B, hosts ...exchange.Dept) {
	for _, host := range hosts {
		check(b, n.Start(host))
	}
}

// stopProcesses is unlike Stop, which kills a slow node.
func (n *network) stopProcesses(b *testing.B, hosts ...exchange.Dept) {
	for _, host := range hosts {
		check(b, n.Signal(host, syscall.SIGTERM))
		check(b, n.Wait(b.Context(), host))
	}
}

// await polls until done returns true. It fails, with the host's log, if the process ends.
func (n *network) await(b *testing.B, host exchange.Dept, done func() bool) {
	ctx, cancel := context.WithTimeout(b.Context(), startTimeout)
	defer cancel()
	check(b, poll(ctx, 200*time.Millisecond, func() (bool, error) {
		if !n.Running(host) {
			return false, n.WaitReady(ctx, host)
		}
		return done(), nil
	}))
}

func (n *network) awaitPaired(b *testing.B, host exchange.Dept, want bool) {
	n.await(b, host, func() bool {
		value, err := n.Metric(b.Context(), host, "xinqiao_standby_paired")
		return err == nil && (value == "1") == want
	})
}

func (n *network) awaitIndexes(b *testing.B, hosts ...exchange.Dept) {
	for _, host := range hosts {
		n.await(b, host, func() bool {
			_, _, err := n.Client(host).Once().Search(b.Context(), exchange.LedgerQuery{Page: exchange.Page{Limit: 1}})
			return err == nil
		})
	}
	check(b, n.WaitReady(b.Context(), hosts...))
}

// newRequest registers a consent for a new case.
func (n *network) newRequest(b *testing.B) exchange.Question {
	form, q := n.people.HousingAbout(0, int(time.Now().UnixMilli()))
	consent, err := n.Client(requester).Register(b.Context(), client.NewKey(), form)
	check(b, err)
	q.Authority = consent.ID
	return q
}

func (n *network) timeRequest(b *testing.B, q exchange.Question) time.Duration {
	start := time.Now()
	check(b, requireAllowed(n.Client(requester).Ask(b.Context(), client.NewKey(), q)))
	return time.Since(start)
}

// retryRequest retries at a fixed interval, because the SDK's backoff would add to the pause.
func (n *network) retryRequest(ctx context.Context, q exchange.Question) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	key := client.NewKey()
	return poll(ctx, 100*time.Millisecond, func() (bool, error) {
		err := requireAllowed(n.Client(requester).Once().Ask(ctx, key, q))
		if exchange.Is(err, exchange.Unavailable) || exchange.Is(err, exchange.Undetermined) {
			return false, nil
		}
		return true, err
	})
}

func requireAllowed(a exchange.Answer, err error) error {
	if err == nil && a.Outcome != exchange.Allowed {
		return fmt.Errorf("outcome %s: %v", a.Outcome, a.Reasons)
	}
	return err
}

func buildProgram(b *testing.B) string {
	path := filepath.Join(b.TempDir(), "xinqiao")
	if out, err := exec.Command("go", "build", "-o", path, "xinqiao/cmd/xinqiao").CombinedOutput(); err != nil {
		b.Fatalf("build: %v\n%s", err, out)
	}
	return path
}

func medianSeconds(took []time.Duration) float64 {
	return slices.Sorted(slices.Values(took))[len(took)/2].Seconds()
}

func check(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
