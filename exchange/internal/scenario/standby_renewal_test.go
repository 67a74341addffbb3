//go:build long

package scenario_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/renew"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

func (h pairHost) serves(t *testing.T) bool {
	pair, pairErr := admin.StandbyStatus().Call(t.Context(), h.socket, admin.None{})
	s, err := admin.Status().Call(t.Context(), h.socket, admin.None{})
	return pairErr == nil && err == nil && pair.This.State == admin.HostActive && s.Ready
}

// TestRenewalWaitsForStandby renews a department whose standby is down from before the request until after the reply.
func TestRenewalWaitsForStandby(t *testing.T) {
	t.Parallel()
	const dept = demodata.Minzheng
	c := nodetest.NewWorkday(t)
	c.Start(t, demodata.Gongan, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	first := serveHost(t, c, dept)
	first.await(t, admin.HostActive, "")
	c.Ready(t)
	other := must(c.AddStandby(t.Context(), dept))(t).Dept
	second := serveHost(t, c, other)
	second.await(t, admin.HostStandby, "")
	second.stop()

	reply := c.SignRenewal(t, c.RequestRenewal(t, dept))
	c.ConfirmRenewal(t, dept)
	parts := c.Nodes[demodata.Gongan].Components()
	courier := renew.Courier{Installer: renew.Installer{Host: parts.Host, Cluster: parts.Cluster}}
	if outcome := must(courier.Deliver(t.Context(), reply))(t); outcome != renewal.WaitingForStandby {
		t.Fatalf("the outcome is %q", outcome)
	}
	renewed := must(renewal.ReadReply(reply))(t)
	has := func(name exchange.Dept) bool {
		id := c.Identity(t, name)
		return bytes.Equal(id.Credentials.Load().Pair.Sign, renewed.Sign) && id.Web.Load().Leaf.Equal(renewed.Web)
	}
	first.stop()
	first = serveHost(t, c, dept)
	wait.Until(t, "the restarted host serves", func() bool { return first.serves(t) })
	if has(dept) {
		t.Fatal("the keys were switched without the standby")
	}

	second = serveHost(t, c, other)
	for _, name := range []exchange.Dept{dept, other} {
		wait.Until(t, string(name)+" has closed the renewal", func() bool {
			held, _ := parts.Host.Ledger.AppliedCerts(dept)
			_, err := os.Stat(host.RenewalFile(c.Config(t, name)))
			return bytes.Equal(held.Sign, renewed.Sign) && err != nil
		})
		if !has(name) {
			t.Fatalf("%s lacks the new certificates", name)
		}
	}
	second.await(t, admin.HostStandby, "")
	first.stop()
	wait.Until(t, "the standby has taken over", func() bool { return second.serves(t) })
	system := c.Clients[demodata.Zhujian]
	consent, question := must(demo.People())(t).Housing(0)
	question.Authority = must(system.Register(t.Context(), client.NewKey(), consent))(t).ID
	if a := must(system.Ask(t.Context(), client.NewKey(), question))(t); a.Outcome != exchange.Allowed {
		t.Errorf("after the takeover: %+v", a)
	}
	if !bytes.Equal(must(os.ReadFile(host.WebCAFile(c.Config(t, other))))(t), c.WebCA) {
		t.Error("the second host lacks the web CA, which its next renewal needs")
	}
	second.stop()
	renewsExpiredPair(t, c, other, dept)
}

// renewsExpiredPair lets the certificates of both hosts expire, so that neither can serve or reach the other.
func renewsExpiredPair(t *testing.T, c *nodetest.Cluster, active, standby exchange.Dept) {
	others := c.Running()
	c.Stop(t, others...)
	c.Skew.Add(int64(c.Identity(t, active).Credentials.Load().Sign.NotAfter.Sub(c.Now()) + time.Hour))
	c.Start(t, others...)
	first := serveHost(t, c, active)
	reply := c.SignRenewal(t, c.RequestRenewal(t, active))
	c.ConfirmRenewal(t, active)
	wait.Until(t, "the expired host runs", c.Config(t, active).Runs)
	if outcome := must(admin.InstallRenewal().Call(t.Context(), first.socket, reply))(t); outcome != renewal.Installed {
		t.Fatalf("the outcome is %q", outcome)
	}
	wait.Until(t, "the renewed host serves", func() bool { return first.serves(t) })
	for _, name := range []string{"keys.xq", "sign.pem", "enc.pem", "web.pem", "web.key"} {
		content := must(os.ReadFile(filepath.Join(c.NodeDir(active), name)))(t)
		must(0, os.WriteFile(filepath.Join(c.NodeDir(standby), name), content, 0o600))(t)
	}
	serveHost(t, c, standby).await(t, admin.HostStandby, "")
}
