//go:build compat

package compat

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

// A cluster runs node processes of either version, from directories that the release created.
type cluster struct {
	t         *testing.T
	dir       string
	caFile    string // relative to dir
	tokenFile string // relative to a department's directory
	env       []string
	processes map[string]*exec.Cmd
}

func (c *cluster) shell(v tree) shell { return shell{t: c.t, version: v, dir: c.dir, env: c.env} }

// system returns a shell whose commands call dept's API.
func (c *cluster) system(v tree, dept string) shell {
	sh := c.shell(v)
	sh.env = append([]string{"XINQIAO_NODE=" + c.url(dept), "XINQIAO_CA=" + c.caFile,
		"XINQIAO_TOKEN_FILE=" + filepath.Join(dept, c.tokenFile)}, c.env...)
	return sh
}

func (c *cluster) config(dept string) host.Config {
	cfg, err := host.Load(filepath.Join(c.dir, dept, "node.yaml"))
	check(c.t, err)
	return cfg
}

func (c *cluster) url(dept string) string { return "https://" + c.config(dept).Listen.Web }

// start runs the nodes with a version's program and waits until they are ready.
func (c *cluster) start(v tree, depts ...string) {
	c.t.Helper()
	for _, dept := range depts {
		c.launch(v, dept)
	}
	c.awaitReady(depts...)
}

func (c *cluster) awaitReady(depts ...string) {
	c.t.Helper()
	for _, dept := range depts {
		wait.For(c.t, dept+" is ready", func() error { _, err := c.get(dept, "/readyz"); return err })
	}
}

// launch starts a node with an empty log file.
func (c *cluster) launch(v tree, dept string) {
	c.t.Helper()
	if c.processes == nil {
		c.processes = map[string]*exec.Cmd{}
	}
	log, err := os.Create(c.logFile(dept))
	check(c.t, err)
	defer log.Close()
	cmd := c.shell(v).command("xinqiao serve --config " + dept + "/node.yaml")
	cmd.Stderr = log
	check(c.t, cmd.Start())
	c.processes[dept] = cmd
	c.t.Cleanup(func() {
		_ = cmd.Wait() // already stopped, or killed with the test's context
		if c.t.Failed() && c.processes[dept] == cmd {
			text := readFile(c.t, c.logFile(dept))
			c.t.Logf("%s:\n%s", cmd, text[max(0, len(text)-2000):])
		}
	})
}

func (c *cluster) logFile(dept string) string { return filepath.Join(c.dir, dept+".log") }

func (c *cluster) stop(depts ...string) {
	c.t.Helper()
	for _, dept := range depts {
		check(c.t, c.processes[dept].Process.Signal(syscall.SIGTERM))
	}
	for _, dept := range depts {
		check(c.t, c.processes[dept].Wait())
	}
}

func (c *cluster) kill(dept string) {
	check(c.t, c.processes[dept].Process.Kill())
	_ = c.processes[dept].Wait() // it reports the signal
}

// awaitVote waits until a restored or rejoined voter takes part in elections, as the manual requires.
func (c *cluster) awaitVote(dept string) { c.awaitLog(dept, "takes part in elections again") }

func (c *cluster) awaitLog(dept, text string) {
	wait.Until(c.t, fmt.Sprintf("%s logs %q", dept, text), func() bool {
		return strings.Contains(readFile(c.t, c.logFile(dept)), text)
	})
}

// restoreBackup replaces a node's data with the backup DEPT.xqb.
func (c *cluster) restoreBackup(v tree, dept string) {
	c.t.Helper()
	c.restoreFiles(v, dept)
	c.start(v, dept)
	// A release's backup cannot show that no notice was deferred after it, so the manual has an officer confirm that.
	sh := c.shell(v)
	if strings.Contains(sh.run("xinqiao hold list --config %s/node.yaml -o json", dept), `"notices"`) {
		sh.run("xinqiao hold confirm notices --config %s/node.yaml", dept)
	}
}

// restoreFiles is restoreBackup, but leaves the node stopped.
func (c *cluster) restoreFiles(v tree, dept string) {
	c.t.Helper()
	c.stop(dept)
	c.remove(dept + "/data")
	c.remove(dept + "/vault")
	c.shell(v).run("xinqiao restore --config %s/node.yaml --in %[1]s.xqb --verify", dept)
}

func (c *cluster) roots() *x509.CertPool {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(readFile(c.t, filepath.Join(c.dir, c.caFile))))
	return roots
}

// client returns an API client that reports temporary errors.
func (c *cluster) client(dept string) *client.Client { return c.sdk(dept).Once() }

// sdk returns an API client that handles temporary errors itself.
func (c *cluster) sdk(dept string) *client.Client {
	api := client.New(c.url(dept), c.roots(), c.token(dept)).In("en")
	if c.processes[secondHost(dept)] != nil {
		return api.WithStandby(c.url(secondHost(dept)))
	}
	return api
}

func (c *cluster) httpClient() *http.Client {
	return &http.Client{
		Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: c.roots()}}}
}

func (c *cluster) token(dept string) string {
	return strings.TrimSpace(readFile(c.t, filepath.Join(c.dir, dept, c.tokenFile)))
}

// get returns the body of a public page that has status 200.
func (c *cluster) get(dept, path string) (string, error) {
	status, body, err := c.request(dept, path, "")
	if err == nil && status != http.StatusOK {
		return "", fmt.Errorf("GET %s: status %d: %s", path, status, body)
	}
	return body, err
}

// request sends a GET request, with a token unless that is empty.
func (c *cluster) request(dept, path, token string) (status int, body string, err error) {
	req, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.url(dept)+path, nil)
	check(c.t, err)
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := c.httpClient().Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text), err
}

func (c *cluster) remove(name string) {
	c.t.Helper()
	check(c.t, os.RemoveAll(filepath.Join(c.dir, name)))
}
