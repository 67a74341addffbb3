//go:build e2e

package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/cmd/xinqiao/internal/fileio"
	"xinqiao/cmd/xinqiao/internal/pki"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/crypto/keyring/sdftest"
	"xinqiao/exchange"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/nodetest"
)

// deviceSite is a department whose agent serves the keys of a device.
type deviceSite struct {
	*sdftest.Device
	t           *testing.T
	dept        exchange.Dept
	dir, socket string
}

func (s deviceSite) path(name string) string { return filepath.Join(s.dir, name) }

func (s deviceSite) run(want int, args ...string) string {
	s.t.Helper()
	code, out := exits(s.t, "xinqiao", args...)
	if code != want || strings.Contains(out, sdftest.PIN) {
		s.t.Fatalf("%v exits with %d:\n%s", args, code, out)
	}
	return out
}

func (s deviceSite) bind(want int, index string) string {
	s.t.Helper()
	return s.run(want, "keyring", "device", "bind", "--device", s.path("device.json"), "--library", s.Library,
		"--index", index, "--pin-file", s.PINFile)
}

func newDeviceSite(t *testing.T, n *demo.Network, dept exchange.Dept) deviceSite {
	t.Helper()
	d, config := sdftest.New(t), n.Site(dept).Config
	s := deviceSite{d, t, dept, filepath.Dir(config), filepath.Join(filepath.Dir(d.Library), "run", "a.sock")}
	s.bind(0, "1")
	startAgent(t, s.dir, s.socket, "--device", s.path("device.json"))
	writeFile(t, config, strings.Replace(read(t, config),
		"keyring: keys.xq\npassphrase_file: passphrase\n", "keyring: unix:"+s.socket+"\n", 1))
	return s
}

// renew has the demo's CA certify the newest keys, and the node use them.
func (s deviceSite) renew(n *demo.Network) {
	s.t.Helper()
	check := func(err error) {
		s.t.Helper()
		if err != nil {
			s.t.Fatal(err)
		}
	}
	mustPKI(s.t, "csr", "--dept", string(s.dept), "--keyring", "unix:"+s.socket, "--out", s.dir)
	sign, enc, err := pki.PairCSR([]string{s.path(pki.EncCSRFile), s.path(pki.SignCSRFile)})
	check(err)
	caDir := filepath.Join(n.Dir, "ca")
	caKeys, err := keyring.Open(filepath.Join(caDir, "keys.xq"), []byte(read(s.t, filepath.Join(caDir, "passphrase"))),
		gm.Emmansun())
	check(err)
	root, err := fileio.ReadCertificate(filepath.Join(caDir, "root.pem"))
	check(err)
	ca, err := cert.OpenCA(root, caKeys.TLSSigner())
	check(err)
	for name, csr := range map[string]cert.CSR{pki.SignFile: sign, pki.EncFile: enc} {
		der, err := ca.Issue(cert.Request{Dept: csr.Dept, Usage: csr.Usage, Key: csr.Key, Hosts: []string{"127.0.0.1"},
			Lifetime: 24 * time.Hour}, time.Now())
		check(err)
		writeFile(s.t, s.path(name), string(cert.EncodePEM(der)))
	}
	s.run(0, "renew", "--config", n.Site(s.dept).Config)
}

// TestKeysInADevice moves the keys of a running holder and requester into devices, as the manual describes.
func TestKeysInADevice(t *testing.T) {
	t.Parallel()
	sdftest.BuildProgram(t, filepath.Dir(bin(t, "xinqiao")))
	n := nodetest.Bootstrap(t)
	holder, requester := newDeviceSite(t, n, demo.Shuiwu), newDeviceSite(t, n, demo.Renshe)
	if out := holder.bind(1, "2"); !strings.Contains(out, "SDR_KEYNOTEXIST") {
		t.Errorf("bind an empty index:\n%s", out)
	}
	c := nodetest.StartProcesses(t, n, bin(t, "xinqiao"))
	holder.renew(n)
	requester.renew(n)
	c.Sync(t)
	q := subsidy(t, c, 3)
	answered := func(key string) {
		t.Helper()
		if a := askUntil(t.Context(), t, c, key, q); a.Outcome != exchange.Allowed || len(a.Fields) != 1 {
			t.Fatalf("%s: outcome %s with %d fields", key, a.Outcome, len(a.Fields))
		}
	}
	uses := func() (counts []int) {
		for _, s := range []deviceSite{holder, requester} {
			counts = append(counts, s.Calls("SDF_InternalSign_ECC"), s.Calls("SDF_InternalDecrypt_ECC"))
		}
		return counts
	}
	before := uses()
	answered("question-1")
	for i, after := range uses() {
		if after == before[i] {
			t.Errorf("the exchange did not use every key in the devices: calls %v, then %v", before, uses())
		}
	}

	holder.Inject("SDF_InternalSign_ECC", sdftest.CommFail)
	_, err := c.Client(demo.Renshe).Once().Ask(t.Context(), "question-2", q)
	if e := exchange.AsError(err); err == nil || e.Code != exchange.CodeKeys {
		t.Errorf("without the holder's device: %v", err)
	}
	holder.Inject("SDF_InternalSign_ECC", 0)
	answered("question-2")
	if log := read(t, holder.path("agent.log")); !strings.Contains(log, "SDR_COMMFAIL") ||
		strings.Contains(log, sdftest.PIN) {
		t.Errorf("the agent's log:\n%s", log)
	}

	holder.Generate(t, 2)
	holder.bind(0, "2")
	holder.renew(n)
	c.Sync(t)
	answered("question-3")

	// A CA accepts the encryption key's request only beside that of the key which signed it.
	office := newPKIOffice(t)
	issue := func(signCSR string) error {
		_, _, err := runPKI(t, slices.Concat([]string{"issue", "--ca", office.path("issuing"), "--dept", "shuiwu",
			"--csr", signCSR, "--csr", holder.path(pki.EncCSRFile), "--out", office.path("out")}, office.ca)...)
		return err
	}
	office.csr(t, "shuiwu", "other")
	if err := issue(office.path("other/sign.csr")); !errors.Is(err, cert.ErrCSR) {
		t.Errorf("issue with another signing key: %v", err)
	}
	if err := issue(holder.path(pki.SignCSRFile)); err != nil {
		t.Error(err)
	}

	backups := filepath.Join(t.TempDir(), "backups")
	if err := os.Mkdir(backups, 0o700); err != nil {
		t.Fatal(err)
	}
	holder.run(0, "backup", "--config", n.Site(holder.dept).Config, "--dir", backups) // also decrypts it
}
