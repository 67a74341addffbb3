package scenario_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/policy/authority"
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
	c.Stop(t, demodata.Shuiwu)
	var gate sync.RWMutex
	l := must(net.Listen("tcp", c.Config(t, demodata.Shuiwu).Listen.Raft))(t)
	go relay(l, ports.Addrs[0], &gate)
	c.Configure = func(cfg *host.Config) { cfg.Listen.Raft = ports.Addrs[0] }
	c.Start(t, demodata.Shuiwu)
	c.Configure = nil
	defer func() {
		_ = l.Close()
		c.Stop(t, demodata.Shuiwu)
		c.Start(t, demodata.Shuiwu)
		c.Ready(t)
	}()
	c.Ready(t)

	gate.Lock()
	resume := sync.OnceFunc(gate.Unlock)
	defer resume()
	checkRenewal := resubmitRenewal(t, c.Cluster, demodata.Shuiwu)
	checkAnswers := c.answerUnseen(t, demodata.Shuiwu)
	draft := c.alone(t, "ZJ-CASE-34", onPaper("marriage", "contributions"))
	got := must(c.SubmitCase(t.Context(), demo.SignOnPaper(draft)))(t)
	wantNeed(t, got, "applicant", "income", cases.Waiting, "holder-unavailable")
	entry := fmt.Sprint("/api/v1/ledger/entries/", needOf(t, got, "applicant", "household").Answer.Receipt.Index)
	if status, body := c.Call(t, demodata.Shuiwu, http.MethodGet, entry, "",
		nil); status != http.StatusServiceUnavailable {
		t.Errorf("an entry that the node has not received: %d %s", status, body)
	}
	resume()
	checkRenewal()
	checkAnswers()
	c.await(t, got.ID, "the retry succeeds", func(got cases.Case) bool { return got.Ready })
	if rows := accessesIn(t, c.Cluster, demodata.Shuiwu, got.Case); len(rows) != 1 ||
		rows[0].Outcome != exchange.Allowed {
		t.Errorf("the holder's entries: %+v", rows)
	}
}

// answerUnseen has a stalled node answer a share request that it has not received, and review an emergency. It must not
// claim that they do not exist. Call check after the stall.
func (c counter) answerUnseen(t *testing.T, stalled exchange.Dept) (check func()) {
	t.Helper()
	wanted := governance.CharterGrant{Provider: stalled, Requester: demodata.Zhujian, Item: demodata.IncomeCertificate,
		Views: []string{"taxable_income:value"}, Purposes: []exchange.Purpose{demodata.StoryPurpose}, Scenario: "资格审核",
		Basis: "社会救助暂行办法 第五十八条", From: c.Now(), To: c.Now().AddDate(1, 0, 0)}
	request := must(c.Nodes[demodata.Zhujian].Components().Publisher.Share(t.Context(),
		governance.ShareAct{Kind: "request", Document: "函〔2026〕12号", Wanted: &wanted}))(t)
	refusal := governance.ShareAct{Kind: "refuse", Request: request.ID, Text: "超出履职所需",
		Article: "政务数据共享条例 第二十一条"}
	review := governance.ReviewAct{Emergency: request.ID}
	behind := c.Nodes[stalled]

	impatient, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := behind.Components().Publisher.Share(impatient, refusal); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("an answer to a request that the node has not received: %v", err)
	}
	impatient, cancel = context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := behind.Components().Publisher.Review(impatient, review); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("a review of an emergency that the node may not have received: %v", err)
	}
	return func() {
		if got, err := behind.Components().Publisher.Share(t.Context(), refusal); err != nil ||
			got.State != authority.ShareRefused {
			t.Errorf("the same answer after the stall: state %q, %v", got.State, err)
		}
		if _, err := behind.Components().Publisher.Review(t.Context(), review); !errors.Is(err, authority.ErrReview) {
			t.Errorf("a review of an emergency that does not exist: %v", err)
		}
	}
}
