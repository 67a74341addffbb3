//go:build e2e

package main

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/nodetest"
	"xinqiao/exchange/nodetest/wait"
	"xinqiao/ledger/buildinfo"
)

// TestMonitoring kills a node under two Prometheus servers with the shipped rules: one scrapes every node, the other
// only its department's. While the alerts are pending, it runs the query of every dashboard panel.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("prometheus"); err != nil {
		t.Skip("prometheus is not installed")
	}
	c := cluster(t)
	const victim = demo.Gongan
	central, own := startPrometheus(t, c, c.Sites...), startPrometheus(t, c, c.Site(demo.Renshe))
	central.await(fmt.Sprintf(`count(xinqiao_build_info{version=%q, commit!="", go!="", engine!=""}) == %d`,
		buildinfo.Version, len(c.Sites)))
	own.await(fmt.Sprintf("sum(xinqiao_member_up) == %d", len(c.Sites)-1))
	// A rate needs a series that has been scraped before it grows.
	q := subsidy(t, c, 1)
	askUntil(t.Context(), t, c, "question-first", q)
	central.await(`xinqiao_api_requests_total{route="/api/v1/exchanges"}`)
	if a := askUntil(t.Context(), t, c, "question-second", q); a.Outcome != exchange.Allowed {
		t.Fatalf("%+v", a)
	}

	if err := c.Kill(t.Context(), victim); err != nil {
		t.Fatal(err)
	}
	killed := time.Now()
	for _, name := range []string{"overview", "exchange", "ledger"} {
		for _, query := range dashboardQueries(t, name) {
			central.await(query)
		}
	}
	for server, want := range map[prometheus]string{
		central: "XinqiaoNodeDown " + strings.TrimPrefix(c.Site(victim).URL, "https://"),
		own:     "XinqiaoMemberUnreachable " + string(victim),
	} {
		var firing []string
		// At night, the requests above raise a flag.
		for _, s := range server.await(`ALERTS{alertstate="firing", rule!="off-hours"}`) {
			firing = append(firing, s.Metric["alertname"]+" "+s.Metric["instance"])
		}
		if !slices.Equal(firing, []string{want}) {
			t.Errorf("firing: got %q, want only %q", firing, want)
		}
	}
	// The shipped intervals can add 15 seconds each to the scrape and to the evaluation.
	if took := time.Since(killed) + 30*time.Second; took > 2*time.Minute {
		t.Errorf("the alerts may take %v", took)
	}
}

// dashboardQueries returns the query of every panel, with values for Grafana's variables.
func dashboardQueries(t *testing.T, name string) (queries []string) {
	t.Helper()
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	text, err := os.ReadFile("../../deploy/grafana/" + name + ".json")
	if err == nil {
		err = json.Unmarshal(text, &dashboard)
	}
	if err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("%s has no panels: %v", name, err)
	}
	variables := strings.NewReplacer("$instance", ".*", "$__rate_interval", "5m")
	for _, panel := range dashboard.Panels {
		if len(panel.Targets) == 0 {
			t.Errorf("%s: %s has no query", name, panel.Title)
		}
		for _, target := range panel.Targets {
			queries = append(queries, variables.Replace(target.Expr))
		}
	}
	return queries
}

// prometheus is a running Prometheus server.
type prometheus struct {
	t    *testing.T
	addr string
}

// startPrometheus runs the shipped configuration and rules, with other targets and shorter intervals.
func startPrometheus(t *testing.T, c nodetest.Processes, sites ...demo.Site) prometheus {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../deploy/prometheus")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join(c.Dir, "web-ca.pem"), filepath.Join(dir, "web-ca.pem")); err != nil {
		t.Fatal(err)
	}
	shipped, err := os.ReadFile(filepath.Join(dir, "prometheus.yml"))
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile(`(?ms)^ {6}- targets:.*`).FindString(string(shipped))
	config := strings.ReplaceAll(strings.TrimSuffix(string(shipped), example), "interval: 15s", "interval: 3s")
	for _, s := range sites {
		config += strings.NewReplacer("node.minzheng.example:8443", strings.TrimPrefix(s.URL, "https://"),
			"minzheng", string(s.Dept)).Replace(example)
	}
	writeFile(t, filepath.Join(dir, "prometheus.yml"), config)

	p, log := prometheus{t, free(t)}, new(nodetest.Log)
	cmd := exec.CommandContext(t.Context(), "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb",
		"--web.listen-address="+p.addr)
	cmd.Dir, cmd.Stderr = dir, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _ = cmd.Wait(); t.Failed() { // the context has killed it
			t.Logf("prometheus:\n%s", log.Bytes())
		}
	})
	return p
}

type series struct {
	Metric map[string]string
	Value  [2]any // time and value
}

// await returns the result of a query once it has a value that a panel can draw.
func (p prometheus) await(query string) []series {
	p.t.Helper()
	var response struct {
		Error string
		Data  struct{ Result []series }
	}
	wait.For(p.t, query+" has data", func() error {
		resp, err := http.PostForm("http://"+p.addr+"/api/v1/query", url.Values{"query": {query}})
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		response.Data.Result = nil
		if err := json.NewDecoder(resp.Body).Decode(&response); err != nil {
			return err
		}
		for _, s := range response.Data.Result {
			if v, err := strconv.ParseFloat(fmt.Sprint(s.Value[1]), 64); err == nil && !math.IsNaN(v) {
				return nil
			}
		}
		return fmt.Errorf("%+v", response)
	})
	return response.Data.Result
}
