//go:build long && linux

package failover

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// frozen is the holder that stops responding. No workflow needs it.
const frozen = demodata.Shuiwu

// askFrozen sends a request that the frozen holder would deny, since it has no legal basis.
func askFrozen(ctx context.Context, api *client.Client) error {
	_, err := api.Ask(ctx, client.NewKey(), exchange.Question{Holder: frozen, Item: demodata.IncomeCertificate,
		Subject: demo.Wife(), Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: "FROZEN-1",
		Operator:  officer,
		Authority: strings.Repeat("0", 32), Views: []exchange.View{{Field: "name", Mode: exchange.Value}}})
	return err
}

// sendToFrozen sends 20 requests a second without waiting for any, until stop is called.
func sendToFrozen(ctx context.Context, api *client.Client) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var senders sync.WaitGroup
	senders.Go(func() {
		for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
			senders.Go(func() { _ = askFrozen(ctx, api) })
		}
	})
	return func() {
		cancel()
		senders.Wait()
	}
}

// freezeHolder has the requester's system go on calling a frozen holder, which must cost it none of its other work.
func (s *suite) freezeHolder(t *testing.T, p *pair) {
	h := s.awaitPaired(t, p)
	isSilent := func() bool {
		status, metrics, _ := s.Get(t.Context(), h.Dept, "/metrics")
		return status == http.StatusOK &&
			strings.Contains(metrics, `xinqiao_limit_reached{limit="holder-silent",name="`+string(frozen)+`"} 1`)
	}
	busy := func() (n int) {
		s.locked(func() { n = s.retried[exchange.CodeBusy] })
		return n
	}
	before := busy()
	check(t, s.Signal(frozen, syscall.SIGSTOP))
	defer s.Signal(frozen, syscall.SIGCONT)
	stop := sendToFrozen(t.Context(), h.api)
	defer stop()
	wait.Until(t, "the requester names the frozen holder", isSilent)
	if err := askFrozen(t.Context(), h.api); err == nil || !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("a call to the frozen holder is sent: %v", err)
	}
	check(t, s.exchangeOnce())
	check(t, s.exerciseRights())
	if refused := busy() - before; refused > 0 {
		t.Errorf("%d other calls were refused as busy", refused)
	}
	stop()
	check(t, s.Signal(frozen, syscall.SIGCONT))
	wait.Until(t, "the requester calls the holder again", func() bool { return !isSilent() })
	if err := askFrozen(t.Context(), h.api); err != nil && !overQuota(err) {
		t.Errorf("after the holder has resumed: %v", err)
	}
}
