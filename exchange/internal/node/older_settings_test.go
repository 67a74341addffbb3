package node_test

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/oversight/syslog"
)

// editConfig changes a department's node.yaml.
func (n *network) editConfig(t *testing.T, dept exchange.Dept, edit func(*host.Config)) {
	t.Helper()
	cfg := n.Config(t, dept)
	edit(&cfg)
	check(t, os.WriteFile(n.Site(dept).Config, got(yaml.Marshal(cfg))(t), 0o600))
}

// webhookSetter returns a function that gives a department's first system a webhook, and reloads. Each letter of
// secrets stands for one secret. An empty path removes the webhook.
func (n *network) webhookSetter(t *testing.T, dept exchange.Dept) func(path, secrets string) {
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(receiver.Close)
	file := filepath.Join(n.NodeDir(dept), "hook.secret")
	return func(path, secrets string) {
		t.Helper()
		var text string
		for _, letter := range []byte(secrets) {
			text += "whsec_" + base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{letter}, 32)) + "\n"
		}
		check(t, os.WriteFile(file, []byte(text), 0o600))
		n.editConfig(t, dept, func(c *host.Config) {
			c.Systems[0].Webhook = nil
			if path != "" {
				c.Systems[0].Webhook = &webhook.Config{URL: receiver.URL + path, SecretFile: file}
			}
		})
		got(n.Nodes[dept].ReloadSystems(t.Context()))(t)
	}
}

// wantWebhook checks whether the webhook of a department's first system is subscribed, or else on hold.
func (n *network) wantWebhook(t *testing.T, dept exchange.Dept, want bool) {
	t.Helper()
	system := n.Config(t, dept).Systems[0].Name
	discard := admin.DeadLetterAct{System: system, Discard: true}
	_, err := admin.SettleDeadLetters().Call(soon(t), n.Admin(t, dept), discard)
	holds := got(n.Nodes[dept].ReloadSystems(t.Context()))(t).Holds
	held := slices.Contains(holds, admin.RestoreHold{Name: "webhook:" + system, Reason: admin.HoldSetting})
	if (err == nil) != want || held == want {
		t.Errorf("the webhook's dead letters give %v, and the holds are %v", err, holds)
	}
}

// olderSettings puts back a webhook, a proxy, a collector and a right of the counter that were removed.
func olderSettings(t *testing.T, n *network) {
	const dept = demodata.Weijian
	original := mustRead(t, n.Site(dept).Config)
	setWebhook := n.webhookSetter(t, dept)
	for _, step := range []struct {
		path, secrets string
		works         bool
	}{
		{"/old", "a", true}, {"/new", "a", true}, {"/old", "a", false}, {"/new", "a", true},
		{"/new", "ab", true}, {"/new", "b", true}, {"/new", "ab", false}, {"/other", "a", false},
	} {
		setWebhook(step.path, step.secrets)
		n.wantWebhook(t, dept, step.works)
	}
	hook := "webhook:" + n.Config(t, dept).Systems[0].Name
	n.confirmHold(t, dept, hook)
	n.wantWebhook(t, dept, true)

	collector := httptest.NewServer(http.NotFoundHandler()) // it only has to be this test's
	t.Cleanup(collector.Close)
	n.editConfig(t, dept, func(c *host.Config) {
		c.TrustedProxies = []string{"127.0.0.0/8"}
		c.Web.ProxyCertHeader = "X-Client-Cert"
		c.Syslog = &syslog.Collector{Address: collector.Listener.Addr().String(), PlainTCP: true}
	})
	older := mustRead(t, n.Site(dept).Config)
	restart := func(text []byte) {
		n.Stop(t, dept)
		check(t, os.WriteFile(n.Site(dept).Config, text, 0o600))
		n.Start(t, dept)
		n.Ready(t)
	}
	wantRead := func(header string, want bool) { // a trusted proxy's malformed header is refused
		t.Helper()
		status, _ := n.Call(t, dept, "GET", "/metrics", "", nil, header, "%")
		if (status == http.StatusBadRequest) != want {
			t.Errorf("a malformed %s gives status %d", header, status)
		}
	}
	restart(older)
	wantRead("X-Forwarded-For", true)
	wantDuties := func(want bool) {
		t.Helper()
		if got := node.CounterHasDuties(t.Context(), n.Nodes[dept]); got != want {
			t.Errorf("the counter has statutory duties: %v", got)
		}
	}
	wantDuties(true)
	restart(append(slices.Clip(original), "\ncounter_duties: false\n"...))
	wantDuties(false)
	restart(older)
	wantDuties(false)
	wantRead("X-Forwarded-For", false)
	n.wantWebhook(t, dept, false)
	var named []string
	for _, f := range maintain.Doctor(t.Context(), n.Site(dept).Config, n.Options(dept)) {
		if f.Reason == maintain.ReasonRestoreHold {
			named = append(named, f.Value)
		}
	}
	want := []string{"setting:counter_duties", "setting:syslog", "setting:trusted_proxies",
		"setting:web.proxy_cert_header", hook}
	if !slices.Equal(named, want) {
		t.Errorf("doctor names the holds %q", named)
	}
	n.confirmHold(t, dept, "setting:counter_duties")
	wantDuties(true)
	n.confirmHold(t, dept, "setting:trusted_proxies")
	wantRead("X-Forwarded-For", true)
	wantRead("X-Client-Cert", false)
	n.confirmHold(t, dept, "setting:web.proxy_cert_header")
	wantRead("X-Client-Cert", true)
	restart(original)
}
