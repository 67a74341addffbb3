package scenario_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/loopback"
	"xinqiao/exchange/node"
)

// gatedWriter blocks while its gate is locked.
type gatedWriter struct {
	to   io.Writer
	gate *sync.RWMutex
}

func (w gatedWriter) Write(b []byte) (int, error) {
	w.gate.RLock()
	defer w.gate.RUnlock()
	return w.to.Write(b)
}

func relay(l net.Listener, target string, gate *sync.RWMutex) {
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(gatedWriter{to, gate}, from)
		_ = to.Close()
	}
	for in, err := l.Accept(); err == nil; in, err = l.Accept() {
		if out, err := net.Dial("tcp", target); err != nil {
			_ = in.Close()
		} else {
			go pipe(out, in)
			go pipe(in, out)
		}
	}
}

// holderBehind stalls a holder's Raft port while its peer port stays up.
func (c counter) holderBehind(t *testing.T) {
	ports := must(loopback.Claim(1))(t)
	defer ports.Close()
	c.Stop(t, demo.Shuiwu)
	var gate sync.RWMutex
	l := must(net.Listen("tcp", c.Config(t, demo.Shuiwu).Listen.Raft))(t)
	go relay(l, ports.Addrs[0], &gate)
	c.Configure = func(cfg *node.Config) { cfg.Listen.Raft = ports.Addrs[0] }
	c.Start(t, demo.Shuiwu)
	c.Configure = nil
	defer func() {
		_ = l.Close()
		c.Stop(t, demo.Shuiwu)
		c.Start(t, demo.Shuiwu)
		c.Ready(t)
	}()
	c.Ready(t)

	gate.Lock()
	resume := sync.OnceFunc(gate.Unlock)
	defer resume()
	checkRenewal := resubmitRenewal(t, c.Cluster, demo.Shuiwu)
	draft := c.alone(t, "ZJ-CASE-34", onPaper("marriage", "contributions"))
	got := must(c.SubmitCase(t.Context(), demo.SignOnPaper(draft)))(t)
	wantNeed(t, got, "applicant", "income", cases.Waiting, "holder-unavailable")
	entry := fmt.Sprint("/api/v1/ledger/entries/", needOf(t, got, "applicant", "household").Answer.Receipt.Index)
	if status, body := c.Call(t, demo.Shuiwu, http.MethodGet, entry, "", nil); status != http.StatusServiceUnavailable {
		t.Errorf("an entry that the node has not received: %d %s", status, body)
	}
	resume()
	checkRenewal()
	c.await(t, got.ID, "the retry succeeds", func(got cases.Case) bool { return got.Ready })
	if rows := accessesIn(t, c.Cluster, demo.Shuiwu, got.Case); len(rows) != 1 || rows[0].Outcome != exchange.Allowed {
		t.Errorf("the holder's entries: %+v", rows)
	}
}
