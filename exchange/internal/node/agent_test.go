package node_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// hold serves a department's keyring from an agent until stop, and has its node
// use it.
func (n *network) hold(t *testing.T, dept exchange.Dept) (stop func()) {
	t.Helper()
	in := func(name string) string { return filepath.Join(n.NodeDir(dept), name) }
	l, err := keyring.Listen(in("agent/s"))
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(n.Site(dept).Config)
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.Replace(string(text), "keyring: keys.xq\npassphrase_file: passphrase\n", "keyring: unix:agent/s\n", 1)
	if err := os.WriteFile(n.Site(dept).Config, []byte(changed), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	agent := keyring.NewAgent(openRing(t, n.NodeDir(dept)), slog.New(slog.DiscardHandler))
	go func() { done <- agent.Serve(ctx, l) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}

// addKeys adds keys to a department's file that no certificate names.
func (n *network) addKeys(t *testing.T, dept exchange.Dept) {
	t.Helper()
	k := openRing(t, n.NodeDir(dept))
	_, errSign := k.AddSign(nodetest.Now())
	_, errEnc := k.AddEnc(nodetest.Now())
	if err := errors.Join(errSign, errEnc, k.AddLocal(nodetest.Now()), k.AddTag("2999-01",
		nodetest.Now())); err != nil {
		t.Fatal(err)
	}
}

// TestKeysInAnAgent runs holder and requester on agents whose files hold newer
// keys than the certificates name. While either agent is away its node says so and
// nothing is released; when it is back the same key is answered, with one entry.
func TestKeysInAnAgent(t *testing.T) {
	t.Parallel()
	n := foundGMTLS(t)
	stops := map[exchange.Dept]func(){}
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		n.addKeys(t, dept)
		stops[dept] = n.hold(t, dept)
	}
	n.Start(t, n.All()...)
	n.Ready(t)
	c := n.consent(t, form(demo.Wife(), "ZJ-AGENT", 9))
	q := question(demo.Wife(), "ZJ-AGENT", c.ID)
	if a := n.ask(t, demodata.Zhujian, q); a.Outcome != exchange.Allowed {
		t.Fatalf("outcome %s, want allowed", a.Outcome)
	}
	for _, away := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
		before := len(n.accesses(t, demodata.Minzheng, "ZJ-AGENT"))
		// A handshake needs the key too, and whether a request finds an idle connection is chance. So the holder's
		// agent stops once the request has arrived.
		stop := stops[away]
		onArrival := func(_ exchange.Dept, point string) {
			if point == "holder-after-receive" {
				stop()
			}
		}
		n.OnCrashPoint.Store(&onArrival)
		if away == demodata.Zhujian {
			stop()
		}
		key := client.NewKey()
		_, err := n.Clients[demodata.Zhujian].Once().Ask(soon(t), key, q)
		if e := exchange.AsError(err); err == nil || e.Kind != exchange.Unavailable || e.Code != exchange.CodeKeys {
			t.Errorf("%s without its agent: %v, want %s", away, err, exchange.CodeKeys)
		}
		if got := len(n.accesses(t, demodata.Minzheng, "ZJ-AGENT")); got != before {
			t.Errorf("%s without its agent: %d accesses were recorded", away, got-before)
		}
		status, err := admin.Status().Call(t.Context(), n.Admin(t, away), admin.None{})
		if err != nil || !slices.Contains(status.Problems, "the key agent or its device does not sign") {
			t.Errorf("%s without its agent reports %q, %v", away, status.Problems, err)
		}
		stops[away] = n.hold(t, away)
		var a exchange.Answer
		wait.Until(t, "an answer with the agent back", func() bool {
			a, err = n.Clients[demodata.Zhujian].Ask(soon(t), key, q)
			return err == nil
		})
		if a.Outcome != exchange.Allowed {
			t.Errorf("%s with its agent back: outcome %s, want allowed", away, a.Outcome)
		}
		if got := len(n.accesses(t, demodata.Minzheng, "ZJ-AGENT")); got != before+1 {
			t.Errorf("%s with its agent back: %d accesses, want 1", away, got-before)
		}
	}
	// A rotation beside a running agent arrives with the node's next look.
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		n.rotate(t, dept)
		if got := n.renew(t, dept, false); !got.Changed {
			t.Errorf("%s does not take its new keys from its agent: %+v", dept, got)
		}
	}
	wait.Until(t, "an answer under the new keys", func() bool {
		a, err := n.Clients[demodata.Zhujian].Ask(soon(t), client.NewKey(), q)
		return err == nil && a.Outcome == exchange.Allowed
	})
}
