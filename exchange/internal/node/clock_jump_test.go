package node_test

import (
	"bytes"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

func TestClockThatJumpsAloneDeletesNothing(t *testing.T) {
	t.Parallel()
	const jump = 40 * 24 * time.Hour // a denial is kept for 14 days after its legal basis
	n := &network{nodetest.New(t)}
	var ahead atomic.Int64
	n.Tune = func(dept exchange.Dept, o *host.Options) {
		if dept == demodata.Zhujian {
			o.Clock = func() time.Time { return n.Now().Add(time.Duration(ahead.Load())) }
		}
	}
	n.Start(t, n.All()...)
	n.Ready(t)
	q := question(demo.Wife(), "ZJ-CLOCK", n.consent(t, form(demo.Wife(), "ZJ-CLOCK", 1)).ID)
	q.Operator = reviewer
	denial := n.ask(t, demodata.Zhujian, q)
	isKept := func() bool {
		_, err := n.Clients[demodata.Zhujian].Answer(soon(t), denial.ID)
		return !exchange.Is(err, exchange.NotFound)
	}

	ahead.Store(int64(jump))
	wait.Until(t, "the node notices the jump",
		func() bool { return bytes.Contains(n.Log.Bytes(), []byte("clock is ahead")) })
	<-jobs.Tick(5 * time.Second) // the turn of the expiry, whose ticks are the same
	<-jobs.Tick(time.Second)
	ahead.Store(0)
	if !isKept() {
		t.Fatal("the denial was deleted by a clock that nobody shared")
	}

	n.Skew.Add(int64(jump))
	wait.Until(t, "the denial expires once all clocks have moved", func() bool { return !isKept() })
}
