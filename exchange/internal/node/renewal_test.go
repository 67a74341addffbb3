package node_test

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/renew"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// credentialFiles returns the content of the files that a renewal changes, by path.
func credentialFiles(t *testing.T, c host.Config) map[string][]byte {
	files := map[string][]byte{}
	for _, path := range []string{c.Web.Key, c.Web.Cert, c.EncCert, c.SignCert, host.RenewalFile(c)} {
		files[path] = mustRead(t, path)
	}
	return files
}

func putFiles(t *testing.T, files map[string][]byte) {
	t.Helper()
	for path, content := range files {
		got(0, os.WriteFile(path, content, 0o600))(t)
	}
}

// requireInstalled checks that dept's files have the reply's certificates, and the keys for them.
func requireInstalled(t *testing.T, c *nodetest.Cluster, dept exchange.Dept, file []byte) {
	t.Helper()
	reply, id := got(renewal.ReadReply(file))(t), c.Identity(t, dept)
	if pair := id.Credentials.Load().Pair; !bytes.Equal(pair.Sign, reply.Sign) || !bytes.Equal(pair.Enc, reply.Enc) ||
		!id.Web.Load().Leaf.Equal(reply.Web) {
		t.Fatalf("%s does not have the reply's certificates", dept)
	}
}

// TestRenewalOfAStoppedNode takes each step without a running node, and interrupts the installation after each file.
func TestRenewalOfAStoppedNode(t *testing.T) {
	t.Parallel()
	const dept = demodata.Minzheng
	c := nodetest.NewWorkday(t)
	cfg, before := c.Config(t, dept), c.Identity(t, dept)
	install := func(reply []byte) (renewal.Outcome, error) {
		return renew.InstallStopped(t.Context(), cfg, c.Identity(t, dept), reply, c.Now())
	}
	refuses := func(reply []byte, want string) {
		t.Helper()
		if _, err := install(reply); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
	doctorSays := func(want maintain.Reason) {
		t.Helper()
		for _, f := range maintain.Doctor(t.Context(), host.ConfigFile(cfg), c.Options(dept)) {
			if f.Check == "renewal" && f.Reason == want {
				return
			}
		}
		t.Errorf("doctor does not report %q", want)
	}

	replaced := c.RequestRenewal(t, dept)
	if !bytes.Equal(replaced, c.RequestRenewal(t, dept)) {
		t.Error("repeating the step gives another request")
	}
	c.Skew.Add(int64(renewal.MaxAge + time.Hour))
	doctorSays(maintain.ReasonRenewalTooOld)
	request := c.RequestRenewal(t, dept)
	reply := c.SignRenewal(t, request)
	refuses(c.SignRenewal(t, replaced), "another request")
	refuses(reply, "renew --confirm")
	doctorSays(maintain.ReasonRenewalUnconfirmed)
	if _, err := renew.Confirm(t.Context(), cfg, before.Keys.Keys(), nil); !errors.Is(err, renew.ErrOldCopy) {
		t.Errorf("a copy from before the request: %v", err)
	}
	c.ConfirmRenewal(t, dept)
	c.Skew.Add(int64(8 * 24 * time.Hour))
	doctorSays(maintain.ReasonRenewalUnanswered)

	if outcome := got(install(reply))(t); outcome != renew.AtStart {
		t.Errorf("the outcome is %q", outcome)
	}
	doctorSays(maintain.ReasonRenewalWaits)
	got(0, renew.Resume(t.Context(), cfg))(t)
	if !bytes.Equal(c.Identity(t, dept).Credentials.Load().Pair.Sign, before.Credentials.Load().Pair.Sign) {
		t.Fatal("a start switches keys before it has asked the standby")
	}

	kept := credentialFiles(t, cfg)
	c.Skew.Add(int64(before.Credentials.Load().Sign.NotAfter.Sub(c.Now()) + time.Hour))
	reply = c.SignRenewal(t, request)
	if outcome := got(install(reply))(t); outcome != renewal.Installed {
		t.Errorf("after the expiry, the outcome is %q", outcome)
	}
	requireInstalled(t, c, dept, reply)
	delete(kept, host.RenewalFile(cfg))
	installed := credentialFiles(t, cfg)
	for path := range kept { // the standby writes them in any order
		putFiles(t, kept)
		putFiles(t, map[string][]byte{path: installed[path]})
		got(0, renew.Resume(t.Context(), cfg))(t)
		requireInstalled(t, c, dept, reply)
	}
	doctorSays(maintain.ReasonRenewalUnfinished)
	if outcome := got(install(reply))(t); outcome != renewal.AlreadyInstalled {
		t.Errorf("the second time, the outcome is %q", outcome)
	}
}
