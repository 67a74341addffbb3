package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/nodetest"
)

// binaries builds both commands once for all end-to-end tests. They are not
// built with the race detector: six such processes would starve each other.
var binaries = sync.OnceValues(func() (dir string, err error) {
	dir = binariesDir()
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
		return "", err
	}
	build := exec.Command("go", "build", "-o", dir, "xinqiao/cmd/xinqiao", "xinqiao/cmd/xqverify")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as shipped, also in the race run
	out, err := build.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, out)
	}
	return dir, err
})

func binariesDir() string {
	return filepath.Join(os.TempDir(), fmt.Sprint("xinqiao-bin-", os.Getpid()))
}

func TestMain(m *testing.M) {
	code := m.Run()
	_ = os.RemoveAll(binariesDir()) // a temporary directory, and none where no test has needed them
	os.Exit(code)
}

func bin(t *testing.T, name string) string {
	t.Helper()
	dir, err := binaries()
	if err != nil {
		t.Fatalf("build the binaries: %v", err)
	}
	return filepath.Join(dir, name)
}

// verified runs xqverify and returns its exit code.
func verified(t *testing.T, file, trust string) (int, string) {
	t.Helper()
	return exits(t, "xqverify", file, "--trust", trust)
}

// exits runs one of the binaries and returns its exit code.
func exits(t *testing.T, name string, args ...string) (int, string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), bin(t, name), args...).CombinedOutput()
	exit := (*exec.ExitError)(nil)
	if errors.As(err, &exit) {
		return exit.ExitCode(), string(out)
	}
	if err != nil {
		t.Fatal(err)
	}
	return 0, string(out)
}

// TestSandbox: each question that it offers to integrators brings about what it says.
func TestSandbox(t *testing.T) {
	t.Parallel()
	nodetest.CountStart(t)
	if code, out := exits(t, "xinqiao", "sandbox", "--once", "--dir", filepath.Join(t.TempDir(), "s")); code != 0 {
		t.Errorf("it exits with %d\n%s", code, out)
	}
}

// TestDemoOnce is the promise of the README's first command.
func TestDemoOnce(t *testing.T) {
	t.Parallel()
	dir := demoOnce(t, "auto")
	t.Run("ledger scrub", func(t *testing.T) { scrubsLedger(t, dir) })
}

func TestDemoOnTjfoc(t *testing.T) {
	t.Parallel()
	demoOnce(t, "tjfoc")
}

// demoOnce runs the demo, checks its evidence and returns its directory.
func demoOnce(t *testing.T, engine string) string {
	nodetest.CountStart(t)
	dir := filepath.Join(t.TempDir(), "d")
	out, err := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "demo", "--once", "--dir", dir, "--engine", engine).CombinedOutput()
	if err != nil {
		t.Fatalf("demo --once: %v\n%s", err, out)
	}
	evidence, trust := filepath.Join(dir, "evidence.zip"), filepath.Join(dir, "trust.json")
	if code, text := verified(t, evidence, trust); code != 0 {
		t.Fatalf("xqverify exits with %d on the demo's evidence:\n%s", code, text)
	}
	if _, text := exits(t, "xqverify", evidence, "--trust", trust, "-o", "json"); strings.Count(text, `"judged": true`) != 2 {
		t.Errorf("the demo's two decisions were not made again:\n%s", text)
	}
	if code, text := verified(t, filepath.Join(dir, "my-accesses.zip"), trust); code != 0 {
		t.Errorf("xqverify exits with %d on the wife's list of accesses:\n%s", code, text)
	}
	raw, err := os.ReadFile(evidence)
	if err != nil {
		t.Fatal(err)
	}
	for at := 40; at < len(raw); at += max(1, len(raw)/12) {
		bad := bytes.Clone(raw)
		bad[at] ^= 0x20
		path := filepath.Join(t.TempDir(), "bad.zip")
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		if code, text := verified(t, path, trust); code != 3 {
			t.Errorf("byte %d changed: xqverify exits with %d, want 3:\n%s", at, code, text)
		}
	}
	return dir
}

// TestDemoTour: the further scenes end as they say, too.
func TestDemoTour(t *testing.T) {
	t.Parallel()
	nodetest.CountStart(t)
	dir := filepath.Join(t.TempDir(), "d")
	if out, err := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "demo", "--tour", "--once", "--dir", dir).CombinedOutput(); err != nil {
		t.Fatalf("demo --tour: %v\n%s", err, out)
	}
}

// cluster is a running network of six processes for one test.
func cluster(t *testing.T) nodetest.Processes {
	t.Helper()
	return nodetest.StartProcesses(t, nodetest.BootstrapTLS13(t), bin(t, "xinqiao"))
}

// subsidy is a question that renshe may ask shuiwu; neither of them votes.
func subsidy(t *testing.T, c nodetest.Processes, i int) exchange.Question {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	form, q := people.Subsidy(i)
	info, err := c.Client(demo.Renshe).Register(t.Context(), fmt.Sprintf("consent-%d", i), form)
	if err != nil {
		t.Fatal(err)
	}
	c.Sync(t, form.Provider)
	q.Authority = info.ID
	return q
}

// access returns the committed access entries with the given outcome, as dept's
// replica has them.
func access(t *testing.T, c *client.Client, outcome exchange.Outcome) []exchange.LedgerRow {
	t.Helper()
	var all []exchange.LedgerRow
	q := exchange.LedgerQuery{Kind: "access", Outcome: outcome, Page: exchange.Page{Limit: 200}}
	for {
		rows, next, err := c.Search(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, rows...)
		if next == "" {
			return all
		}
		q.Page.Cursor = next
	}
}

// TestCrashAtEveryPoint kills holder and requester at each named point of an
// exchange. The caller's retry with the same key ends well, what was answered
// has its entry, and a question has one committed access that lets an answer out.
func TestCrashAtEveryPoint(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	holder := []string{"holder-after-fetch", "holder-before-outbox", "holder-after-outbox", "append-before-propose",
		"holder-after-append", "holder-before-reply", "ledger-before-flush", "ledger-after-flush",
		"cosign-before-persist", "cosign-after-persist"}
	requester := []string{"requester-before-send", "requester-after-reply", "requester-before-store", "requester-after-store"}
	i := 0
	crash := func(dept exchange.Dept, point string) {
		t.Run(string(dept)+"/"+strings.ReplaceAll(point, ":", "-"), func(t *testing.T) {
			i++
			q := subsidy(t, c, i)
			before := len(access(t, c.Client(demo.Gongan), exchange.Allowed))
			stop(t, c, dept)
			if err := c.Start(dept, "XINQIAO_CRASH_POINT="+point); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
			defer cancel()
			asked := make(chan exchange.Answer, 1)
			go func() { asked <- askUntil(ctx, t, c, fmt.Sprintf("crash-question-%d", i), q) }()
			if err := c.Wait(ctx, dept); err != nil {
				t.Fatalf("the node never came to the point %s: %v", point, err)
			}
			if err := c.Start(dept); err != nil {
				t.Fatal(err)
			}
			a := <-asked
			if a.Outcome != exchange.Allowed || len(a.Fields) != 1 {
				t.Fatalf("after the crash: outcome %s with %d fields, want allowed with 1", a.Outcome, len(a.Fields))
			}
			c.Ready(t)
			for _, s := range c.Sites {
				row, err := rowAt(t, c, s.Dept, a.Receipt.Index)
				if err != nil || row.Entry != a.Receipt.Entry || row.Outcome != exchange.Allowed {
					t.Errorf("%s: entry #%d is %+v, %v; want the receipt's", s.Dept, a.Receipt.Index, row, err)
				}
			}
			if got := len(access(t, c.Client(demo.Gongan), exchange.Allowed)) - before; got != 1 {
				t.Errorf("the question left %d allowed accesses, want 1", got)
			}
		})
	}
	for _, point := range holder {
		crash(demo.Shuiwu, point)
	}
	for _, point := range requester {
		crash(demo.Renshe, point)
	}
}

// rowAt reads an entry at a node once that node has caught up.
func rowAt(t *testing.T, c nodetest.Processes, dept exchange.Dept, index uint64) (exchange.LedgerRow, error) {
	t.Helper()
	c.Sync(t, dept)
	return c.Client(dept).Row(t.Context(), index)
}

func stop(t *testing.T, c nodetest.Processes, dept exchange.Dept) {
	t.Helper()
	if err := c.Signal(dept, syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := c.Wait(ctx, dept); err != nil {
		t.Fatal(err)
	}
}

// askUntil asks with the same key until there is an answer, through restarts of
// its own node.
func askUntil(ctx context.Context, t *testing.T, c nodetest.Processes, key string, q exchange.Question) exchange.Answer {
	for ctx.Err() == nil {
		try, cancel := context.WithTimeout(ctx, 15*time.Second)
		a, err := c.Client(demo.Renshe).Ask(try, key, q)
		cancel()
		switch kind := exchange.KindOf(err); {
		case err == nil:
			return a
		case kind != exchange.Unavailable && kind != exchange.Undetermined:
			t.Errorf("a retry with the same key: %v", err)
			return exchange.Answer{}
		}
		time.Sleep(50 * time.Millisecond)
	}
	return exchange.Answer{}
}

// TestNoQuorumReleasesNothing kills two of three voters: questions are refused
// with a code, and after the voters are back the same key is answered.
func TestNoQuorumReleasesNothing(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	q := subsidy(t, c, 1)
	ctx, cancel := context.WithTimeout(t.Context(), 120*time.Second)
	defer cancel()
	gone := []exchange.Dept{demo.Gongan, demo.Minzheng}
	for _, dept := range gone {
		if err := c.Kill(ctx, dept); err != nil {
			t.Fatal(err)
		}
	}
	before := len(access(t, c.Client(demo.Zhujian), exchange.Undecided))
	for _, key := range []string{"question-a", "question-b"} {
		try, cancel := context.WithTimeout(ctx, 25*time.Second)
		a, err := c.Client(demo.Renshe).Once().Ask(try, key, q)
		cancel()
		code := exchange.AsError(err).Code
		if err == nil || !slices.Contains([]exchange.Code{exchange.CodeNoQuorum, exchange.CodeUnknownResult}, code) {
			t.Errorf("without a quorum: answer %v, error %v; want %s or %s", a.Outcome, err, exchange.CodeNoQuorum, exchange.CodeUnknownResult)
		}
	}
	if status, _, err := c.Get(ctx, demo.Zhujian, "/livez"); err != nil || status != http.StatusOK {
		t.Errorf("livez without a quorum: %d, %v", status, err)
	}
	if after := len(access(t, c.Client(demo.Zhujian), exchange.Undecided)); after != before {
		t.Errorf("%d entries appeared without a quorum", after-before)
	}
	for _, dept := range gone {
		if err := c.Start(dept); err != nil {
			t.Fatal(err)
		}
	}
	if a := askUntil(ctx, t, c, "question-a", q); a.Outcome != exchange.Allowed {
		t.Errorf("with the quorum back: outcome %s for %v, want allowed", a.Outcome, a.Reasons)
	}
}
