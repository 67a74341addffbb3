//go:build e2e

package command

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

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
	form.Evidence = []string{fmt.Sprintf("%064x", i+1)} // a second call repeats the registration
	info, err := c.Client(demodata.Renshe).Register(t.Context(), fmt.Sprintf("consent-%d", i), form)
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
			before := len(access(t, c.Client(demodata.Gongan), exchange.Allowed))
			stop(t, c, dept)
			if err := c.Start(dept, "XINQIAO_CRASH_POINT="+point); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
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
			if got := len(access(t, c.Client(demodata.Gongan), exchange.Allowed)) - before; got != 1 {
				t.Errorf("the question left %d allowed accesses, want 1", got)
			}
		})
	}
	for _, point := range holder {
		crash(demodata.Shuiwu, point)
	}
	for _, point := range requester {
		crash(demodata.Renshe, point)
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
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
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
		a, err := c.Client(demodata.Renshe).Ask(try, key, q)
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
	gone := []exchange.Dept{demodata.Gongan, demodata.Minzheng}
	for _, dept := range gone {
		if err := c.Kill(ctx, dept); err != nil {
			t.Fatal(err)
		}
	}
	before := len(access(t, c.Client(demodata.Zhujian), exchange.Undecided))
	refused := func(key string) {
		try, cancel := context.WithTimeout(ctx, 25*time.Second)
		a, err := c.Client(demodata.Renshe).Once().Ask(try, key, q)
		cancel()
		code := exchange.AsError(err).Code
		if err == nil || !slices.Contains([]exchange.Code{exchange.CodeNoQuorum, exchange.CodeUnknownResult}, code) {
			t.Errorf("without a quorum: answer %v, error %v; want %s or %s", a.Outcome, err, exchange.CodeNoQuorum, exchange.CodeUnknownResult)
		}
	}
	refused("question-a") // if the remaining voter was the leader, its lease has ended by now
	listed := make(chan error, 1)
	go func() {
		_, _, err := c.Client(demodata.Zhujian).Once().Corrections(ctx, exchange.Page{})
		listed <- err
	}()
	refused("question-b")
	if err := <-listed; err == nil || exchange.AsError(err).Code != exchange.CodeNoQuorum {
		t.Errorf("corrections have values that may have been erased, and without a quorum their list gives %v", err)
	}
	if status, _, err := c.Get(ctx, demodata.Zhujian, "/livez"); err != nil || status != http.StatusOK {
		t.Errorf("livez without a quorum: %d, %v", status, err)
	}
	if after := len(access(t, c.Client(demodata.Zhujian), exchange.Undecided)); after != before {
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
