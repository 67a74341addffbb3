//go:build long

package node_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/renew"
	"xinqiao/exchange/testkit/wait"
)

func (n *network) courier(dept exchange.Dept) renew.Courier {
	parts := n.Nodes[dept].Components()
	return renew.Courier{Installer: renew.Installer{Host: parts.Host, Cluster: parts.Cluster}}
}

// awaitRenewed waits until dept has closed its renewal, and checks that the ledger has the reply's certificates.
func (n *network) awaitRenewed(t *testing.T, dept exchange.Dept, reply []byte) {
	t.Helper()
	wait.Until(t, string(dept)+" has closed its renewal", func() bool {
		_, err := os.Stat(host.RenewalFile(n.Config(t, dept)))
		return errors.Is(err, fs.ErrNotExist)
	})
	requireInstalled(t, n.Cluster, dept, reply)
	held, _ := n.Nodes[dept].Components().Host.Ledger.AppliedCerts(dept)
	if !bytes.Equal(held.Sign, got(renewal.ReadReply(reply))(t).Sign) {
		t.Errorf("the ledger lacks the new certificate of %s", dept)
	}
}

// TestRenewalUnderLoad has all members install their replies at once, while no exchange may fail.
func TestRenewalUnderLoad(t *testing.T) {
	t.Parallel()
	n := foundGMTLS(t)
	n.Start(t, n.All()...)
	n.Ready(t)
	n.Skew.Add(int64(time.Second)) // a renewed certificate must begin later than the one before
	courier := n.courier(demodata.Weijian)
	var stop atomic.Bool
	answers := n.load(t, &stop)
	defer func() { stop.Store(true); answers() }()
	for _, dept := range n.All() {
		n.RequestRenewal(t, dept)
	}
	if n.renew(t, demodata.Minzheng, false).Changed {
		t.Error("a reload has put the requested keys in force")
	}
	if requests, _ := courier.Requests(t.Context()); len(requests) > 0 {
		t.Fatal("a request is offered before its confirmation")
	}
	for _, dept := range n.All() {
		n.ConfirmRenewal(t, dept)
	}
	var requests [][]byte
	wait.Until(t, "all requests are offered", func() bool {
		requests, _ = courier.Requests(t.Context())
		return len(requests) == len(n.All())
	})
	replies := map[exchange.Dept][]byte{}
	for _, file := range requests {
		r := got(renewal.ReadRequest(file))(t)
		held, _ := courier.Host.Ledger.AppliedCerts(r.Dept)
		got(0, r.Verify(courier.Host.ID.Anchors.Origin, held.Sign, n.Now()))(t)
		replies[r.Dept] = n.SignRenewal(t, file)
		reply := got(renewal.ReadReply(replies[r.Dept]))(t)
		withoutWeb := got(r.Reply(reply.Sign, reply.Enc, nil))(t)
		if _, err := courier.Deliver(t.Context(), withoutWeb); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("%s takes an altered reply: %v", r.Dept, err)
		}
	}
	for _, want := range []renewal.Outcome{renewal.Installed, renewal.AlreadyInstalled} {
		var delivering sync.WaitGroup
		for dept, reply := range replies {
			delivering.Go(func() {
				if outcome, err := courier.Deliver(t.Context(), reply); outcome != want || err != nil {
					t.Errorf("%s: got %q, %v; want %q", dept, outcome, err, want)
				}
			})
		}
		delivering.Wait()
	}
	for dept, reply := range replies {
		n.awaitRenewed(t, dept, reply)
	}
	size := courier.Host.Ledger.Size()
	wait.Until(t, "exchanges go on", func() bool { return courier.Host.Ledger.Size() > size+20 || t.Failed() })
	stop.Store(true)
	t.Logf("%d exchanges", len(answers()))

	n.Skew.Add(int64(time.Second))
	n.crashesWhileInstalling(t, demodata.Renshe, replies[demodata.Renshe])
	n.crashesAfterLedger(t, demodata.Minzheng)
	n.restoredWithOpenRequest(t, demodata.Shuiwu)
}

// crashesWhileInstalling starts a node whose HTTPS key is new, and whose other files are not.
func (n *network) crashesWhileInstalling(t *testing.T, dept exchange.Dept, earlier []byte) {
	cfg, courier := n.Config(t, dept), n.courier(demodata.Weijian)
	reply := n.SignRenewal(t, n.RequestRenewal(t, dept))
	n.ConfirmRenewal(t, dept)
	n.Stop(t, dept)
	if _, silent := courier.Requests(t.Context()); !slices.Contains(silent, dept) {
		t.Errorf("%s is stopped, but the silent members are %v", dept, silent)
	}
	got(renew.InstallStopped(t.Context(), cfg, n.Identity(t, dept), reply, n.Now()))(t)
	putFiles(t, map[string][]byte{cfg.Web.Key: []byte(got(renew.Read(cfg))(t).WebKey)})
	n.Start(t, dept)
	n.awaitRenewed(t, dept, reply)
	n.Ready(t)
	if _, err := courier.Deliver(t.Context(), earlier); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("the reply before the last one: %v", err)
	}
	requireInstalled(t, n.Cluster, dept, reply)
}

// crashesAfterLedger starts the holder with its old files, although the ledger has its new certificates.
func (n *network) crashesAfterLedger(t *testing.T, dept exchange.Dept) {
	cfg := n.Config(t, dept)
	reply := n.SignRenewal(t, n.RequestRenewal(t, dept))
	n.ConfirmRenewal(t, dept)
	var atCrash map[string][]byte
	n.OnCrashPoint.Store(new(func(_ exchange.Dept, point string) {
		if point == "renewal-after-ledger" {
			atCrash = credentialFiles(t, cfg)
		}
	}))
	got(n.courier(dept).Deliver(t.Context(), reply))(t)
	n.OnCrashPoint.Store(nil)
	if atCrash == nil {
		t.Fatal("the node has not passed the crash point")
	}
	n.Stop(t, dept)
	putFiles(t, atCrash)
	n.Start(t, dept)
	n.awaitRenewed(t, dept, reply)
	n.Ready(t)
	c := n.consent(t, form(demo.Wife(), "ZJ-RENEWED", 5))
	if a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-RENEWED", c.ID)); a.Outcome != exchange.Allowed {
		t.Errorf("afterwards: %s for %v", a.Outcome, a.Reasons)
	}
}

// restoredWithOpenRequest has the files that a restore leaves if the backup was made before the reply came: the
// ledger's two certificates, and the old one for HTTPS.
func (n *network) restoredWithOpenRequest(t *testing.T, dept exchange.Dept) {
	cfg := n.Config(t, dept)
	reply := n.SignRenewal(t, n.RequestRenewal(t, dept))
	n.ConfirmRenewal(t, dept)
	backup := credentialFiles(t, cfg)
	delete(backup, cfg.SignCert)
	delete(backup, cfg.EncCert)
	got(n.courier(dept).Deliver(t.Context(), reply))(t)
	n.Stop(t, dept)
	putFiles(t, backup)
	n.Start(t, dept)
	n.Ready(t)
	if request := got(n.courier(dept).Offer())(t); request != nil {
		t.Error("the answered request is offered again")
	}
	if outcome := got(n.courier(demodata.Weijian).Deliver(t.Context(), reply))(t); outcome != renewal.Installed {
		t.Errorf("the outcome is %q", outcome)
	}
	n.awaitRenewed(t, dept, reply)
}
