package node_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/seal/sealtest"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/stamping"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/testkit/wait"
)

func (n *network) wantHolds(t *testing.T, dept exchange.Dept, want ...string) {
	t.Helper()
	var holds []admin.RestoreHold
	wait.For(t, "the node has reconciled", func() (err error) {
		holds, err = admin.ListRestoreHolds().Call(soon(t), n.Admin(t, dept), admin.None{})
		return err
	})
	var names []string
	for _, h := range holds {
		names = append(names, h.Name)
	}
	if !slices.Equal(names, want) {
		t.Errorf("%s has the holds %q, want %q", dept, names, want)
	}
}

// olderServers puts back a database, a service, a time-stamping authority and CAs that were replaced.
func olderServers(t *testing.T, n *network) {
	olderDatabase(t, n)
	olderService(t, n)
}

func olderDatabase(t *testing.T, n *network) {
	const dept = demodata.Gongan
	file := n.Config(t, dept).Sources["register"].Database.URLFile
	original := string(mustRead(t, file))
	held := []string{"source:register"}
	for _, step := range []struct {
		url   string
		holds []string
	}{
		{"postgres://exchange:changed@127.0.0.1:1/tax?sslmode=disable", nil},
		{original, nil},
		{"postgres://exchange@127.0.0.1:1/tax", nil},
		{original, held}, // without TLS again
		{"postgres://exchange@127.0.0.1:1/tax2", nil},
		{"postgres://exchange:other@127.0.0.1:1/tax?sslmode=verify-full", held},
		{"postgres://exchange@127.0.0.1:1/tax2", nil},
		{original, held},
	} {
		check(t, os.WriteFile(file, []byte(step.url), 0o600))
		got(admin.ReloadSources().Call(soon(t), n.Admin(t, dept), admin.None{}))(t)
		n.wantHolds(t, dept, step.holds...)
	}
	n.confirmHold(t, dept, held[0])
	n.wantHolds(t, dept)
}

func olderService(t *testing.T, n *network) {
	const dept = demodata.Shuiwu
	var asked atomic.Int32
	answer := certificates(t)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("of") == demo.Wife().ID {
			asked.Add(1)
		}
		answer(w, r)
	}))
	t.Cleanup(server.Close)
	authority := httptest.NewServer(http.NotFoundHandler()) // it only has to be this test's
	t.Cleanup(authority.Close)
	original := n.Configure
	restart := func(configure func(*host.Config)) {
		n.Stop(t, dept)
		n.Configure = configure
		n.Start(t, dept)
		n.Ready(t)
	}
	with := func(name string) func(*host.Config) {
		root := filepath.Join(t.TempDir(), "root.pem")
		check(t, os.WriteFile(root, tsatest.New(tsatest.Config{Now: time.Now}).Root, 0o600))
		seals := filepath.Join(t.TempDir(), "seals.pem")
		check(t, os.WriteFile(seals, sealtest.New(time.Now()).Roots, 0o600))
		return func(c *host.Config) {
			if original(c); c.Department != dept {
				return
			}
			service := *c.Sources["income"].Service
			service.URL = server.URL + "/" + name
			c.Sources = map[string]department.Config{"income": {Service: &service}}
			c.Timestamps = &stamping.Authority{URL: authority.URL, Root: root}
			c.OIDCCA = root
			c.SealRoots = seals
		}
	}
	f := form(demo.Wife(), "ZJ-OLDER-SERVICE", 5)
	f.Provider, f.Views = dept, []exchange.ItemView{{Item: demodata.IncomeCertificate, View: value("year")}}
	q := question(demo.Wife(), f.Case, n.consent(t, f).ID)
	q.Holder, q.Item, q.Views = dept, demodata.IncomeCertificate, []exchange.View{value("year")}
	wantAnswer := func(want string, calls int32) {
		t.Helper()
		_, body := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", client.NewKey(), inJSON(t, q))
		if !strings.Contains(string(body), want) || asked.Load() != calls {
			t.Errorf("after %d calls of the service: %s", asked.Load(), body)
		}
	}

	older := with("old")
	restart(older)
	n.wantHolds(t, dept)
	restart(with("new"))
	n.wantHolds(t, dept)
	wantAnswer(serviceYear, 1)
	restart(older)
	holds := []string{"setting:oidc_ca", "setting:seal_roots", "setting:timestamps", "source:income"}
	n.wantHolds(t, dept, holds...)
	wantAnswer(string(exchange.CodeSource), 1)
	for i, name := range holds {
		n.confirmHold(t, dept, name)
		n.wantHolds(t, dept, holds[i+1:]...)
	}
	wantAnswer(serviceYear, 2)
	restart(original)
	n.confirmHold(t, dept, "source:income")
}
