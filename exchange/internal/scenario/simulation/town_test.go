//go:build long && !race

package simulation

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// A town runs the hosts. The simulation reaches them only as their users do.
type town struct {
	*nodetest.Cluster
	t       *testing.T
	ctx     context.Context // of the current step
	outside string          // a directory for exports and personal keys
	keys    map[string]*keyring.Keyring
	called  map[string]bool // routes and admin operations
	logRead int             // the bytes of the log whose calls are in called

	active          map[string]string // each department's serving host
	paired, standby string            // the department with two hosts, and the one that does not serve
	absent          string            // the member that is down
	rejoining       int               // if a voter rejoins, the length of the log before it started
	votingHost      string            // of the paired department, when awaitMovedVote last looked
	running         map[string]func() error
	takeovers       int
	backups         map[string]backup
	snapshots       map[string]int // the step of each
}

func newTown(t *testing.T) *town {
	w := &town{Cluster: nodetest.NewWorkday(t), t: t, ctx: t.Context(), outside: t.TempDir(),
		keys: map[string]*keyring.Keyring{}, called: map[string]bool{}, active: map[string]string{},
		running: map[string]func() error{}, backups: map[string]backup{}, snapshots: map[string]int{}}
	w.ShardLeaves = shardLeaves
	for _, dept := range w.All() {
		w.active[string(dept)] = string(dept)
	}
	w.Log.Expect("its data directory is an older copy", "has cosigned a head and had forgotten it")
	t.Cleanup(func() {
		w.HTTP.CloseIdleConnections()
		stopped := make(chan error)
		for _, stop := range w.running {
			go func() { stopped <- stop() }()
		}
		for range w.running {
			if err := <-stopped; err != nil {
				t.Error(err)
			}
		}
		for _, keys := range w.keys {
			check(keys.Close())
		}
	})
	return w
}

func (w *town) site(dept string) demo.Site { return w.Site(exchange.Dept(w.active[dept])) }

func (w *town) config(dept string) host.Config { return must(host.Load(w.site(dept).Config)) }

func (w *town) singleHosts() []string {
	return filter(voters(), func(dept string) bool { return dept != w.paired })
}

// present returns those of the departments that are up.
func (w *town) present(depts ...string) []string {
	return filter(depts, func(dept string) bool { return dept != w.absent })
}

func (w *town) start(host string) {
	ctx, cancel := context.WithCancel(context.Background())
	cfg := w.Config(w.t, exchange.Dept(host))
	done := make(chan error, 1)
	go func() {
		noSignals := func(func(context.Context)) func() { return func() {} }
		done <- node.Serve(ctx, cfg, w.Options(exchange.Dept(host)), noSignals)
	}()
	w.running[host] = func() error {
		cancel()
		return <-done
	}
}

func (w *town) stop(host string) {
	w.awaitVote()
	w.HTTP.CloseIdleConnections()
	if err := w.running[host](); err != nil {
		w.t.Errorf("%s: %v", host, err)
	}
	delete(w.running, host)
}

// awaitVote waits for the log line that the manual names after a restore. Until then, no other host may fail.
func (w *town) awaitVote() {
	if w.rejoining == 0 {
		return
	}
	wait.Until(w.t, "the restored host votes again", func() bool {
		return bytes.Contains(w.Log.Bytes()[w.rejoining:], []byte("takes part in elections again"))
	})
	w.rejoining = 0
}

func (w *town) addStandby(dept string) {
	site := must(w.AddStandby(w.ctx, exchange.Dept(dept)))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(w.WebCA)
	w.Clients[site.Dept] = client.New(site.URL, roots, site.Token)
	w.paired = dept
	w.standby = string(site.Dept)
	w.mountExports(w.standby)
	check(exec.Command("cp", "-a", w.exportsDir(dept)+"/.", w.exportsDir(w.standby)).Run()) // with their times
	w.start(w.standby)
	w.awaitReady()
}

// system returns the client of a department's main system, whose token never changes.
func (w *town) system(dept string) *client.Client {
	return w.Clients[exchange.Dept(w.active[dept])].In("en")
}

// call runs an operation on a department's admin socket.
func call[In, Out any](w *town, dept string, op func() admin.Operation[In, Out], in In) (Out, error) {
	w.called[filepath.Base(runtime.FuncForPC(reflect.ValueOf(op).Pointer()).Name())] = true
	return op().Call(w.ctx, w.socket(dept), in)
}

func (w *town) socket(dept string) *admin.Client {
	return admin.NewClient(filepath.Join(filepath.Dir(w.site(dept).Config), "data"))
}

// keysOf returns the keys of an operator, of a department's administrator in a role or, without a name, of its node.
func (w *town) keysOf(dept, name string) *keyring.Keyring {
	if keys := w.keys[name]; keys != nil {
		return keys
	}
	dir := filepath.Join(w.Dir, dept, name)
	if w.keys[dir] == nil {
		passphrase := must(os.ReadFile(filepath.Join(dir, "passphrase")))
		w.keys[dir] = must(keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun()))
	}
	return w.keys[dir]
}

func (w *town) probe(host, path string) (string, error) {
	w.called["GET "+path] = true
	p, err := readPage(w.HTTP.Get(w.Site(exchange.Dept(host)).URL + path))
	if err == nil && p.status != http.StatusOK {
		err = p
	}
	return p.body, err
}

func (w *town) awaitHost(host string) {
	wait.For(w.t, host+" is ready", func() error {
		_, err := w.probe(host, "/readyz")
		return err
	})
}

// awaitReady waits until every department that is up serves, and the standby could take over.
func (w *town) awaitReady() {
	for dept, host := range w.active {
		if dept != w.absent {
			w.awaitHost(host)
		}
	}
	if w.paired != "" {
		wait.For(w.t, "the hosts are paired", func() error {
			pair, err := call(w, w.paired, admin.StandbyStatus, admin.None{})
			if !pair.Paired || pair.Other.State != admin.HostStandby || pair.Other.Problem != "" {
				return errors.Join(err, fmt.Errorf("%+v, %+v", pair.This, pair.Other))
			}
			return nil
		})
		w.awaitMovedVote()
	}
	w.sync()
}

// awaitMovedVote waits until the vote has followed a takeover. Between the move's two steps only two members vote, and
// the ledger would not survive the loss of one's disk. The vote stays where it is while a voter is down.
func (w *town) awaitMovedVote() {
	if w.votingHost == w.active[w.paired] || w.absent != "" && w.absent != centre {
		return
	}
	const voters = 3
	await := func(dept string) (status admin.ClusterStatus) {
		wait.For(w.t, dept+" sees the vote at the active host", func() (err error) {
			status, err = admin.Status().Call(w.ctx, w.socket(dept), admin.None{})
			standbyVotes := slices.ContainsFunc(status.Members, func(m admin.MemberStatus) bool { return m.Vote.Standby })
			if err == nil && (status.Voters != voters || standbyVotes) {
				err = fmt.Errorf("%+v", status.Members)
			}
			return err
		})
		return status
	}
	for _, m := range await(w.paired).Members {
		if m.Voter {
			await(string(m.Department))
		}
	}
	w.votingHost = w.active[w.paired]
}

var ledgerGauge = regexp.MustCompile(`\nxinqiao_ledger_(entries|verified_entries|index_lag_entries) (\d+)`)

// sync waits until the voters and the centre have indexed what any of them has applied.
func (w *town) sync() {
	progress := func(dept string) (applied, indexed int) {
		gauges := map[string]int{}
		for _, m := range ledgerGauge.FindAllStringSubmatch(must(w.probe(w.active[dept], "/metrics")), -1) {
			gauges[m[1]] = must(strconv.Atoi(m[2]))
		}
		return gauges["entries"], gauges["verified_entries"] - gauges["index_lag_entries"]
	}
	target := 0
	reached := map[string]int{}
	for _, dept := range w.present(append(voters(), centre)...) {
		applied, indexed := progress(dept)
		target = max(target, applied)
		reached[dept] = indexed
	}
	for dept, indexed := range reached {
		wait.Until(w.t, dept+" has caught up", func() bool {
			if indexed < target {
				_, indexed = progress(dept)
			}
			return indexed >= target
		})
	}
}

// RoundTrip sends a browser's request, and notes it if it succeeds.
func (w *town) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := w.HTTP.Transport.RoundTrip(r)
	if err != nil || resp.StatusCode >= http.StatusBadRequest {
		return resp, err
	}
	if path, ok := strings.CutPrefix(r.URL.String(), w.Portal+"/api/v1"); ok {
		w.called["portal "+r.Method+" "+path] = true
	} else {
		w.called[r.Method+" "+r.URL.Path] = true
	}
	return resp, nil
}

// symptoms returns the holds and failures that doctor finds at a department.
func (w *town) symptoms(dept string) (names []string) {
	for _, f := range maintain.Doctor(w.t.Context(), w.site(dept).Config, w.Options(w.site(dept).Dept)) {
		if f.State == maintain.FindingFail || f.Reason == maintain.ReasonRestoreHold {
			names = append(names, f.Value)
		}
	}
	return names
}
