//go:build e2e

package node_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// scrapedByPrometheus has a real Prometheus watch all six nodes with what a
// department has: the web CA's certificate and the rules that are shipped.
func scrapedByPrometheus(t *testing.T, n *network) {
	prometheus, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip("prometheus is not installed")
	}
	dir := t.TempDir()
	rules, err := filepath.Abs(filepath.Join("..", "..", "..", "deploy", "prometheus", "xinqiao.rules.yml"))
	if err != nil {
		t.Fatal(err)
	}
	var targets []string
	for _, s := range n.Sites {
		targets = append(targets, strings.TrimPrefix(s.URL, "https://"))
	}
	config, err := json.Marshal(map[string]any{"global": map[string]any{"scrape_interval": "1s", "evaluation_interval": "1s"},
		"rule_files": []string{rules}, "scrape_configs": []any{map[string]any{"job_name": "xinqiao", "scheme": "https",
			"tls_config":     map[string]any{"ca_file": filepath.Join(n.Dir, "web-ca.pem")},
			"static_configs": []any{map[string]any{"targets": targets}}}}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "prometheus.yml") // JSON is YAML
	if err := os.WriteFile(file, config, 0o600); err != nil {
		t.Fatal(err)
	}
	ports, err := loopback.Claim(1)
	if err != nil {
		t.Fatal(err)
	}
	defer ports.Close()
	addr := ports.Addrs[0]
	var log nodetest.Log
	cmd := exec.CommandContext(t.Context(), prometheus, "--config.file="+file, "--storage.tsdb.path="+filepath.Join(dir, "tsdb"),
		"--web.listen-address="+addr)
	cmd.Stdout, cmd.Stderr = &log, &log
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }() // its end says nothing
	ask := func(path string, v any) bool {
		resp, err := http.Get("http://" + addr + path)
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		return json.NewDecoder(resp.Body).Decode(v) == nil
	}
	var up struct {
		Data struct{ Result []struct{ Value [2]any } }
	}
	wait.Until(t, fmt.Sprintf("Prometheus sees six nodes up: %s", log.Bytes()), func() bool {
		return ask("/api/v1/query?query="+url.QueryEscape("up == 1"), &up) && len(up.Data.Result) == len(n.Sites)
	})
	var groups struct {
		Data struct {
			Groups []struct {
				Rules []struct{ Name, Health string }
			}
		}
	}
	wait.Until(t, "the alert rules are evaluated", func() bool {
		names := map[string]bool{}
		if !ask("/api/v1/rules", &groups) {
			return false
		}
		for _, g := range groups.Data.Groups {
			for _, r := range g.Rules {
				names[r.Name] = r.Health == "ok"
			}
		}
		return names["XinqiaoNoLeader"] && names["XinqiaoCheckpointStale"] && names["XinqiaoVerificationFailed"]
	})
}

// curlAndOpenSSL runs the script that an integrator starts from, as a system that
// must sign.
func curlAndOpenSSL(t *testing.T, n *network) {
	for _, tool := range []string{"bash", "curl", "openssl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip("curl is not installed, or else bash or openssl")
		}
	}
	script, err := filepath.Abs(filepath.Join("..", "..", "..", "deploy", "examples", "ask.sh"))
	if err != nil {
		t.Fatal(err)
	}
	ca, elsewhere := filepath.Join(t.TempDir(), "ca.pem"), t.TempDir()
	if err := os.WriteFile(ca, n.WebCA, 0o600); err != nil {
		t.Fatal(err)
	}
	in := func(name string) string { return filepath.Join(n.NodeDir(demodata.Zhujian), name) }
	run := func(body []byte, args ...string) (answer []byte, says string, exit int) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "bash", append([]string{script}, args...)...)
		var out, errs bytes.Buffer
		cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = elsewhere, bytes.NewReader(body), &out, &errs
		if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
			t.Fatal(err)
		}
		return out.Bytes(), errs.String(), cmd.ProcessState.ExitCode()
	}
	with := func(key string) []string {
		return []string{"--node", n.Site(demodata.Zhujian).URL + "/", "--system", "archive", "--key", in(key), "--ca", ca, "--lang", "en",
			"--idempotency-key", "script-" + client.NewKey()}
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-SCRIPT", 5))
	good := inJSON(t, question(demo.Wife(), "ZJ-SCRIPT", c.ID))
	file := filepath.Join(elsewhere, "question of a case.json")
	if err := os.WriteFile(file, append(good, '\n'), 0o600); err != nil {
		t.Fatal(err)
	}
	var got [2]struct{ ID, Outcome string }
	same := with("archive.key")
	for i, q := range []string{filepath.Base(file), file} { // twice with one key
		answer, says, exit := run(nil, append(same, q)...)
		if err := json.Unmarshal(answer, &got[i]); err != nil || exit != 0 || got[i].Outcome != "allowed" || !bytes.Contains(answer, []byte(demo.HusbandName)) {
			t.Fatalf("exit %d, %v: %s\n%s", exit, err, answer, says)
		}
	}
	if got[0] != got[1] || len(n.accesses(t, demodata.Minzheng, "ZJ-SCRIPT")) != 1 {
		t.Errorf("one idempotency key gives %v and %d entries", got, len(n.accesses(t, demodata.Minzheng, "ZJ-SCRIPT")))
	}
	for name, c := range map[string]struct {
		body []byte
		args []string
		exit int
		says string // in the answer
	}{
		"denied":             {inJSON(t, question(demo.Wife(), "ZJ-SCRIPT-2", "")), append(with("archive.key"), "-"), 4, string(exchange.DenyNoAuthority)},
		"another's key":      {good, append(with("counter.key"), "-"), 1, string(exchange.CodeSignature)},
		"not JSON":           {[]byte("what?"), append(with("archive.key"), "-"), 1, string(exchange.CodeJSON)},
		"a key of the web":   {good, append(with("web.key"), "-"), 1, ""},
		"no question":        {nil, with("archive.key"), 2, ""},
		"unknown option":     {good, append(with("archive.key"), "--insecure", "-"), 2, ""},
		"http":               {good, append(with("archive.key"), "--node", "http://127.0.0.1:1", "-"), 2, ""},
		"a line break":       {good, append(with("archive.key"), "--idempotency-key", "12345678\nX: y", "-"), 2, ""},
		"roots of others":    {good, append(with("archive.key"), "--ca", in("sign.pem"), "-"), 1, ""},
		"how it is used":     {nil, []string{"--help"}, 0, "usage: ask.sh"},
		"a file that is not": {nil, append(with("archive.key"), filepath.Join(elsewhere, "none.json")), 1, ""},
	} {
		answer, says, exit := run(c.body, c.args...)
		if exit != c.exit || !strings.Contains(string(answer), c.says) || c.says == "" && len(answer) > 0 {
			t.Errorf("%s: exit %d, want %d\n%s\n%s", name, exit, c.exit, answer, says)
		}
	}
}

// ownModule follows the README of deploy/examples to a program in Go that asks.
func ownModule(t *testing.T, n *network) {
	for _, tool := range []string{"bash", "go"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip("go is not installed, or else bash")
		}
	}
	root, err := filepath.Abs(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(mustRead(t, filepath.Join(root, "deploy", "examples", "README.md"))), "## Go\n")
	_, text, _ = strings.Cut(text, "\n\n    ")
	commands, _, _ := strings.Cut(text, "\n\n")
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "bash", "-ec", commands)
	// The proxy stays on: go mod tidy reads go.mod files that building this repository does not download.
	build.Dir, build.Env = dir, append(os.Environ(), "XINQIAO="+root, "CGO_ENABLED=0", "GOEXPERIMENT=")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s\n%s", err, commands, out)
	}
	members, _ := memberFiles(t, n)
	ca := filepath.Join(dir, "ca.pem")
	if err := os.WriteFile(ca, n.WebCA, 0o600); err != nil {
		t.Fatal(err)
	}
	c := n.consent(t, form(demo.Wife(), "ZJ-MODULE", 5))
	for name, c := range map[string]struct{ consent, members, says string }{
		"answered":          {c.ID, members, "已婚\n"},
		"denied":            {"", members, string(exchange.DenyNoAuthority)},
		"nobody is trusted": {c.ID, t.TempDir(), "no certificates"},
	} {
		ask := exec.CommandContext(t.Context(), filepath.Join(dir, "ask", "ask"), "--node", n.Site(demodata.Zhujian).URL, "--ca", ca, "--system", "counter",
			"--key", filepath.Join(n.NodeDir(demodata.Zhujian), "counter.key"), "--members", c.members, "--case", "ZJ-MODULE", "--subject", demo.Wife().ID, "--authority", c.consent)
		out, err := ask.CombinedOutput()
		if (err == nil) != (name == "answered") || !strings.Contains(string(out), c.says) {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}
