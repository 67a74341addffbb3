//go:build long

package scenario_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/timestamp"
)

// A pairHost is one host of a pair in the test's process. `make failover` has the trials with real processes.
type pairHost struct {
	config string
	socket *admin.Client
	stop   func()
}

func serveHost(t *testing.T, c *nodetest.Cluster, name exchange.Dept) pairHost {
	ctx, cancel := context.WithCancel(context.Background())
	cfg, done := c.Config(t, name), make(chan error)
	go func() {
		done <- node.Serve(ctx, cfg, c.Options(name), func(func(context.Context)) func() { return func() {} })
	}()
	stop := sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("%s: %v", name, err)
		}
	})
	t.Cleanup(stop)
	return pairHost{c.Site(name).Config, admin.NewClient(cfg.Data), stop}
}

// await waits for a state with a problem that contains a text, or with none if that is empty.
func (h pairHost) await(t *testing.T, state admin.HostState, problem string) {
	t.Helper()
	wait.For(t, fmt.Sprintf("the host is %s with the problem %q", state, problem), func() error {
		s, err := admin.StandbyStatus().Call(t.Context(), h.socket, admin.None{})
		if s.This.State != state || !strings.Contains(s.This.Problem, problem) || problem == "" && s.This.Problem != "" {
			return errors.Join(err, fmt.Errorf("%+v", s.This))
		}
		return nil
	})
}

// deliverExport writes a register beside a configuration. One with more rows is newer.
func deliverExport(t *testing.T, config string, rows int) {
	export, path := []byte("id,v\n"), filepath.Join(filepath.Dir(config), "r.csv")
	for _, s := range []exchange.Subject{demo.Elder(), demo.Unmarried(), demo.Child()}[:rows] {
		export = fmt.Appendf(export, "%s,\n", s.ID)
	}
	must(0, os.WriteFile(path, export, 0o600))(t)
	must(0, os.Chtimes(path, time.Time{}, nodetest.Now().Add(time.Duration(rows-9)*time.Hour)))(t)
	must(0, os.WriteFile(path+".sm3", fmt.Appendf(nil, "%x", gm.Emmansun().Sum(export)), 0o600))(t)
}

// awaitAct waits until the first host's console lists an act that was done on the second host.
func awaitAct(t *testing.T, c *nodetest.Cluster, act string) {
	site, browser := c.Site(demodata.Minzheng), http.Client{Transport: c.HTTP.Transport,
		Jar: must(cookiejar.New(nil))(t)}
	_, code, _ := strings.Cut(must(site.LogIn(t.Context(), c.HTTP, exchange.AuditAdmin))(t), "code=")
	must(browser.PostForm(site.URL+"/console/login", url.Values{"code": {code}}))(t).Body.Close()
	wait.Until(t, "the console lists "+act, func() bool {
		resp := must(browser.Get(site.URL + "/console/adminlog?kind=command"))(t)
		defer resp.Body.Close()
		return strings.Contains(string(must(io.ReadAll(resp.Body))(t)), act)
	})
}

// addTimestamps adds a time-stamping authority to a configuration.
func addTimestamps(t *testing.T, c *nodetest.Cluster, config string) {
	authority := tsatest.New(tsatest.Config{Now: c.Now})
	server := httptest.NewServer(authority)
	t.Cleanup(server.Close)
	must(0, os.WriteFile(filepath.Join(filepath.Dir(config), "tsa.pem"), authority.Root, 0o600))(t)
	settings := fmt.Sprintf("timestamps: {url: %q, root: tsa.pem, interval: 1s}\n", server.URL)
	must(0, os.WriteFile(config, append(must(os.ReadFile(config))(t), settings...), 0o600))(t)
}

// stampOf waits for the first stamp of an entry.
func (h pairHost) stampOf(t *testing.T, entry uint64) timestamp.Stamp {
	t.Helper()
	request := admin.TimestampRequest{Size: entry + 1, Entry: entry}
	var file []byte
	wait.For(t, "the entry is stamped", func() (err error) {
		file, err = admin.ExportTimestamp().Call(t.Context(), h.socket, request)
		return err
	})
	return must(timestamp.Parse(file))(t).Stamps[0]
}

func TestStandbyWithExports(t *testing.T) {
	t.Parallel()
	c, item := nodetest.NewWorkday(t), demodata.Catalogue(demodata.Minzheng)[0]
	table := export.Table{About: exchange.Person, File: "r.csv", Subject: "id", Fields: map[exchange.Field]string{}}
	for _, f := range item.Fields {
		table.Fields[f.Name] = "v"
	}
	sources := must(yaml.Marshal(map[string]any{"sources": map[string]department.Config{
		"exports": {Tables: &export.Config{Dir: ".", Items: map[exchange.Item]export.Table{item.Item: table}}}}}))(t)
	config := c.Site(demodata.Minzheng).Config
	must(0, os.WriteFile(config, append(must(os.ReadFile(config))(t), sources...), 0o600))(t)
	addTimestamps(t, c, config)
	deliverExport(t, config, 2)
	c.Start(t, demodata.Gongan, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	first := serveHost(t, c, demodata.Minzheng)
	first.await(t, admin.HostActive, "")
	c.Ready(t)
	oldest := first.stampOf(t, 0)
	second := serveHost(t, c, must(c.AddStandby(t.Context(), demodata.Minzheng))(t).Dept)

	second.await(t, admin.HostStandby, string(item.Item))
	deliverExport(t, second.config, 1)
	if _, err := admin.SwitchHosts().Call(t.Context(), first.socket, admin.None{}); err == nil ||
		!strings.Contains(err.Error(), "older than the active host's") {
		t.Fatalf("a switch to an older export: %v", err)
	}
	if _, err := admin.Promote().Call(t.Context(), second.socket, true); err == nil {
		t.Fatal("the standby was promoted beside a running host")
	}
	awaitAct(t, c, "检查或提升备用主机")
	deliverExport(t, second.config, 2)

	system := c.Clients[demodata.Zhujian]
	consent, question := must(demo.People())(t).Housing(0)
	question.Authority = must(system.Register(t.Context(), client.NewKey(), consent))(t).ID
	key := client.NewKey()
	var asking sync.WaitGroup
	asking.Go(func() { _, _ = system.Ask(t.Context(), key, question) }) // retried below
	must(admin.SwitchHosts().Call(t.Context(), first.socket, admin.None{}))(t)
	first.await(t, admin.HostStandby, "")
	asking.Wait()
	a := must(system.Ask(t.Context(), key, question))(t)
	if a.Outcome != exchange.NoRecord {
		t.Errorf("after the switch: %+v", a)
	}
	newer := second.stampOf(t, a.Receipt.Index)
	if !bytes.Equal(second.stampOf(t, 0).Token, oldest.Token) || newer.Statement.Number == 0 {
		t.Errorf("the switch lost the first stamp; the new one has the number %d", newer.Statement.Number)
	}

	must(admin.ReloadSystems().Call(t.Context(), second.socket, admin.None{}))(t)
	deliverExport(t, second.config, 3)
	must(admin.ProbeSources().Call(t.Context(), second.socket, admin.None{}))(t)
	first.await(t, admin.HostStandby, string(item.Item))
	must(0, os.WriteFile(second.config, []byte("half: [edited"), 0o600))(t)
	second.await(t, admin.HostActive, "would not start")
	second.stop()
	c.Skew.Add(int64(time.Hour)) // so the takeover first needs a clock entry, as after a quiet night
	first.await(t, admin.HostActive, "may have been replaced")
	awaitAct(t, c, "重新加载调用系统")
	if !bytes.Equal(first.stampOf(t, a.Receipt.Index).Token, newer.Token) {
		t.Error("the takeover lost a stamp of the second host")
	}
	report := must(admin.ProbeSources().Call(t.Context(), first.socket, admin.None{}))(t)[0]
	if !strings.Contains(report.Error, "is not the one in force") {
		t.Errorf("the takeover brought an older export back: %+v", report)
	}
	deliverExport(t, first.config, 3)
	if report := must(admin.ProbeSources().Call(t.Context(), first.socket, admin.None{}))(t)[0]; report.Error != "" {
		t.Errorf("with the current export: %+v", report)
	}
}
