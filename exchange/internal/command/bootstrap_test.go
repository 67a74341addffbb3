//go:build e2e

package command

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// handmade is a ledger of three departments that was founded with nothing but the
// commands and the shipped example of a charter, as its people would: the root
// certifies the authority and an issuing CA, which certifies the departments, one
// of them by its signing requests, and one that xinqiao init and join set up. Its
// nodes run.
type handmade struct {
	t         *testing.T
	dir       string
	client    *http.Client
	processes map[exchange.Dept]*exec.Cmd
	address   func() string // returns an unused one
}

// try runs a command in the people's directory and returns what it says.
func (h *handmade) try(args ...string) (string, error) {
	h.t.Helper()
	cmd := exec.CommandContext(h.t.Context(), fastProgram(h.t), args...)
	cmd.Dir = h.dir
	cmd.Env = append(os.Environ(), "XINQIAO_PASSPHRASE=a passphrase for this test")
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err == nil && slices.Contains(args, "json") && !json.Valid(out) {
		err = errors.New("what it prints is no JSON")
	}
	if err != nil {
		err = fmt.Errorf("xinqiao %s: %w\n%s%s", strings.Join(args, " "), err, out, said.Bytes())
	}
	return string(out), err
}

func (h *handmade) run(args ...string) string {
	h.t.Helper()
	out, err := h.try(args...)
	if err != nil {
		h.t.Fatal(err)
	}
	return out
}

// initialise sets a department's node up by xinqiao init and has the CA issue its
// certificates into the directory post/DEPARTMENT, as if they were sent.
func (h *handmade) initialise(dept exchange.Dept) (raft, peer string) {
	h.t.Helper()
	name, post := string(dept), "post/"+string(dept)
	web := h.address()
	raft, peer = h.address(), h.address()
	h.run("init", "--dir", name, "--dept", name, "--name", "部门", "--name-en", "Department", "--uscc", "11330100MB1234567X", "--synthetic",
		"--raft", raft, "--peer", peer, "--web", web)
	h.run("pki", "issue", "--ca", "issuing", "--dept", name, "--csr", name, "--out", post, "--host", "127.0.0.1", "-o", "json")
	writeFile(h.t, filepath.Join(h.dir, post, "web.pub"), string(contentOf(h.t, filepath.Join(h.dir, name, "web.pub"))))
	h.run("pki", "issue", "--web", "--ca", "ca", "--host", "127.0.0.1", "--out", post, "-o", "json")
	writeFile(h.t, filepath.Join(h.dir, name, "web.addr"), web)
	h.appoint(dept)
	return raft, peer
}

// appoint has a department's owner and security administrator make their keys.
func (h *handmade) appoint(dept exchange.Dept) {
	h.t.Helper()
	lines := ""
	for _, role := range []string{"owner", "security"} {
		lines += h.run("admin", "key", "--keyring", string(dept)+"-"+role+".xq", "--id", role+"-1", "--role", role)
	}
	writeFile(h.t, filepath.Join(h.dir, string(dept), pki.AdminsFile), lines)
}

// signRules has both sign the department's rules and its roster, as they lie there now.
func (h *handmade) signRules(dept exchange.Dept) {
	h.t.Helper()
	for _, role := range []string{"owner", "security"} {
		for _, what := range []string{"policy", "roster"} {
			h.run(what, "sign", "--config", string(dept)+"/node.yaml", "--keyring", string(dept)+"-"+role+".xq")
		}
	}
}

// post sends a department a file of the authority's.
func (h *handmade) post(dept exchange.Dept, names ...string) {
	h.t.Helper()
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(h.dir, name))
		if err != nil {
			h.t.Fatal(err)
		}
		writeFile(h.t, filepath.Join(h.dir, "post", string(dept), filepath.Base(name)), string(b))
	}
}

// certify gives a department its certificates and its files, and returns where its
// node listens.
func (h *handmade) certify(dept exchange.Dept) (raft, peer string) {
	h.t.Helper()
	name := string(dept)
	if dept == demodata.Minzheng {
		h.run("pki", "csr", "--dept", name, "--keyring", name+"/keys.xq", "--out", name, "--host", "127.0.0.1", "-o", "json")
		h.run("pki", "issue", "--ca", "issuing", "--dept", name, "--csr", name+"/sign.csr", "--csr", name+"/enc.csr", "--out", name, "--host", "127.0.0.1")
	} else {
		h.run("pki", "issue", "--ca", "issuing", "--dept", name, "--keyring", name+"/keys.xq", "--out", name, "--host", "127.0.0.1")
	}
	h.run("pki", "csr", "--dept", name, "--keyring", name+"/keys.xq", "--web-key", name+"/web.key", "--out", name)
	h.run("pki", "issue", "--web", "--ca", "ca", "--host", "127.0.0.1", "--out", name)
	raft, peer = h.address(), h.address()
	department(h.t, filepath.Join(h.dir, name), dept, raft, peer, h.address())
	h.appoint(dept)
	return raft, peer
}

// join checks the files that are in place, and creates the data directory.
func (h *handmade) join(dept exchange.Dept) {
	h.t.Helper()
	h.run("join", "--config", string(dept)+"/node.yaml", "--offline")
}

// serve starts a department's node, or starts it again after a kill.
func (h *handmade) serve(dept exchange.Dept) {
	h.t.Helper()
	h.processes[dept] = serveProcess(h.t, filepath.Join(h.dir, string(dept)))
}

func (h *handmade) kill(dept exchange.Dept) {
	_ = h.processes[dept].Process.Kill()
	_ = h.processes[dept].Wait()
}

func (h *handmade) ready(dept exchange.Dept) {
	h.t.Helper()
	wait.For(h.t, string(dept)+" is ready", func() error {
		if _, err := h.get(dept, "/readyz"); err != nil {
			log, _ := os.ReadFile(filepath.Join(h.dir, string(dept), "node.log"))
			return fmt.Errorf("%w\n%s", err, log)
		}
		return nil
	})
}

// get fetches a page from a node's web listener.
func (h *handmade) get(dept exchange.Dept, path string) (string, error) {
	web, err := os.ReadFile(filepath.Join(h.dir, string(dept), "web.addr"))
	if err != nil {
		return "", err
	}
	resp, err := h.client.Get("https://" + string(web) + path)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", resp.Status, body)
	}
	return string(body), err
}

// found writes the files of a new ledger, and starts no node.
func (h *handmade) found(depts []exchange.Dept) {
	t := h.t
	t.Helper()
	h.run("pki", "init", "--dir", "ca", "--name", "Test root")
	h.run("pki", "init", "--under", "ca", "--dir", "issuing", "--name", "Test issuing CA")
	h.run("pki", "revoke", "--ca", "issuing", "--refresh")
	h.run("pki", "issue", "--ca", "ca", "--dept", "authority", "--keyring", "authority/keys.xq", "--out", "authority")
	charter, err := os.ReadFile("../../../deploy/config/charter.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(charter)
	for i, dept := range depts {
		made := h.certify
		if dept == demodata.Gongan {
			made = h.initialise
		}
		raft, peer := made(dept)
		text = strings.ReplaceAll(text, fmt.Sprintf("127.0.0.1:174%d3", 4+i), raft)
		text = strings.ReplaceAll(text, fmt.Sprintf("127.0.0.1:174%d4", 4+i), peer)
	}
	for _, name := range []string{pki.SignFile, pki.EncFile} {
		text = strings.ReplaceAll(text, "gongan/"+name, "post/gongan/"+name)
	}
	writeFile(t, filepath.Join(h.dir, "charter.yaml"), text)
	baseline, err := os.ReadFile("../../../deploy/config/baseline.yaml")
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(h.dir, "baseline.yaml"), string(baseline))
	h.run("genesis", "--charter", "charter.yaml", "--keyring", "authority/keys.xq", "--out", ".", "-o", "json")
	h.post(demodata.Gongan, pki.GenesisFile, pki.TrustFile, "issuing/"+ca.CRLFile)
	h.run("join", "--config", "gongan/node.yaml", "--from", "post/gongan")
	for _, dept := range depts {
		h.join(dept)
		h.signRules(dept)
	}
}

// foundByHand starts the three nodes of a ledger that has never run.
func foundByHand(t *testing.T) *handmade {
	t.Helper()
	depts := []exchange.Dept{demodata.Minzheng, demodata.Zhujian, demodata.Gongan}
	h := &handmade{t: t, dir: copyFounded(t, depts), processes: map[exchange.Dept]*exec.Cmd{},
		address: func() string { return free(t) }}
	ca, err := os.ReadFile(filepath.Join(h.dir, "ca", "web-ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(ca) {
		t.Fatal("the web CA does not parse")
	}
	h.client = &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}
	t.Cleanup(h.client.CloseIdleConnections)
	for _, dept := range depts {
		h.serve(dept)
	}
	for _, dept := range depts {
		h.ready(dept)
	}
	return h
}

// TestFoundByHand has a department rotate its keys while its node runs, and another
// revoked and not let in again.
func TestFoundByHand(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	// The members' certificates come from an issuing CA.
	if out, _ := h.try("doctor", "--config", "gongan/node.yaml", "--lang", "en"); !strings.Contains(out, "3/3") {
		t.Errorf("doctor does not reach every voter:\n%s", out)
	}
	h.run("keyring", "rotate", "--keyring", "zhujian/keys.xq", "--sign", "--enc", "--tag", "-o", "json")
	h.run("pki", "csr", "--dept", "zhujian", "--keyring", "zhujian/keys.xq", "--out", "zhujian", "--host", "127.0.0.1")
	h.run("pki", "renew", "--ca", "issuing", "--dept", "zhujian", "--csr", "zhujian/sign.csr", "--csr", "zhujian/enc.csr", "--out", "zhujian", "--early", "-o", "json")
	for i, want := range []bool{true, false} {
		var done admin.Renewed
		out := h.run("renew", "--config", "zhujian/node.yaml", "-o", "json")
		if err := json.Unmarshal([]byte(out), &done); err != nil || done.Changed != want {
			t.Errorf("renewal %d: %v %s", i, err, out)
		}
	}
	h.run("trust", "add", "--trust", "trust.json", "zhujian/sign.pem", "-o", "json")
	h.kill(demodata.Zhujian)
	h.serve(demodata.Zhujian)
	h.ready(demodata.Zhujian)

	chain, err := fileio.ReadCertificate(filepath.Join(h.dir, "gongan", pki.SignFile))
	if err != nil {
		t.Fatal(err)
	}
	id, err := cert.Inspect(chain)
	if err != nil {
		t.Fatal(err)
	}
	h.run("pki", "revoke", "--ca", "issuing", "--serial", id.Serial, "--reason", "keyCompromise", "-o", "json")
	h.kill(demodata.Gongan)
	h.serve(demodata.Gongan)
	untilLogged(t, filepath.Join(h.dir, "minzheng", "node.log"), host.ErrRevoked.Error())
}

func untilLogged(t *testing.T, log, text string) {
	t.Helper()
	wait.For(t, "the log has "+text, func() error {
		b, err := os.ReadFile(log)
		if err == nil && !strings.Contains(string(b), text) {
			err = fmt.Errorf("the log is:\n%s", b)
		}
		return err
	})
}

func free(t *testing.T) string {
	t.Helper()
	p, err := loopback.Claim(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Close() })
	return p.Addrs[0]
}

// department writes what a department's own people provide.
func department(t *testing.T, dir string, dept exchange.Dept, raft, peer, web string) {
	t.Helper()
	items := demodata.Catalogue(dept)
	for i := range items {
		items[i].MaterialType = "" // the example baseline has none
	}
	catalogue, err := json.Marshal(items)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "catalogue.json"), string(catalogue))
	own, err := os.ReadFile("../demo/rules/" + string(dept) + "/restrictions.yaml")
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, pki.OwnRuleFile), string(own))
	if dept == demodata.Minzheng { // the rule that the charter's grant is for
		usual := strings.NewReplacer("[consent, emergency]", "[consent]", "allow: {basis: emergency, ", "allow: {basis: consent, ")
		writeFile(t, filepath.Join(dir, marriageRule), usual.Replace(urgentRule))
	}
	writeFile(t, filepath.Join(dir, "web.addr"), web)
	writeFile(t, filepath.Join(dir, "node.yaml"), fmt.Sprintf(`department: %s
population: synthetic
genesis: ../genesis.json
data: data
keyring: keys.xq
sign_cert: sign.pem
enc_cert: enc.pem
crl: ../issuing/crl.pem
listen: {raft: %q, peer: %q, web: %q}
web: {cert: web.pem, key: web.key}
rules: rules
catalogue: catalogue.json
vault: vault
operators: [{id: op-1, role: case_handler}]
`, dept, raft, peer, web))
}

func serveProcess(t *testing.T, dir string) *exec.Cmd {
	t.Helper()
	log, err := os.Create(filepath.Join(dir, "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(bin(t, "xinqiao"), "serve", "--config", filepath.Join(dir, "node.yaml"))
	cmd.Env = append(os.Environ(), "XINQIAO_PASSPHRASE=a passphrase for this test")
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = awaitExit(t, cmd)
		_ = log.Close()
	})
	return cmd
}
