//go:build e2e

package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/crypto/keyring/sdftest"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// deviceSite is a department whose agent serves the keys of a device.
type deviceSite struct {
	*sdftest.Device
	t           *testing.T
	dept        exchange.Dept
	dir, socket string
	agent       *exec.Cmd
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
	s := deviceSite{d, t, dept, filepath.Dir(config), filepath.Join(filepath.Dir(d.Library), "run", "a.sock"), nil}
	for _, name := range []string{pki.SignFile, pki.EncFile} { // the vault's materials are signed under these
		file := fileio.PublicFile(name, []byte(read(t, s.path(name))))
		if err := fileio.WriteFiles(s.path("first"), file); err != nil {
			t.Fatal(err)
		}
	}
	s.bind(0, "1")
	s.agent = startAgent(t, s.dir, s.socket, "--device", s.path("device.json"))
	writeFile(t, config, strings.Replace(read(t, config),
		"keyring: keys.xq\npassphrase_file: passphrase\n", "keyring: unix:"+s.socket+"\n", 1))
	return s
}

// renew has the demo's CA certify the newest keys, and the node use them.
func (s deviceSite) renew(n *demo.Network) {
	s.t.Helper()
	s.certify(n)
	s.run(0, "renew", "--config", n.Site(s.dept).Config)
}

func (s deviceSite) certify(n *demo.Network) {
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
}

// keyring runs a keyring command with the site's file and passphrase.
func (s deviceSite) keyring(want int, args ...string) string {
	s.t.Helper()
	return s.run(want, slices.Concat([]string{"keyring"}, args,
		[]string{"--keyring", s.path("keys.xq"), "--passphrase-file", s.path("passphrase")})...)
}

func (s deviceSite) wrap(want int, args ...string) string {
	s.t.Helper()
	return s.keyring(want, append([]string{"device", "wrap", "--device", s.path("device.json")}, args...)...)
}

func (s deviceSite) wantCustody(want admin.Custody) {
	s.t.Helper()
	var status admin.ClusterStatus
	_, out := exits(s.t, "xinqiao", "status", "--config", s.path("node.yaml"), "-o", "json")
	if err := json.NewDecoder(strings.NewReader(out)).Decode(&status); err != nil || status.Custody != want {
		s.t.Fatalf("custody %+v, want %+v: %v", status.Custody, want, err)
	}
	report := assessment(s.t, s.path("node.yaml"))
	if strings.Contains(report, "【符合】8.4 h)") != want.SignInDevice ||
		strings.Contains(report, "【运营方负责】8.4 e)") != (want.EncInDevice && want.MastersWrapped) {
		s.t.Errorf("the assessment does not follow custody %+v:\n%s", want, report)
	}
}

// replaceDevice loses the site's device and data, and restores a backup on a device with other keys.
func (s *deviceSite) replaceDevice(n *demo.Network, c nodetest.Processes) {
	t, config, backup := s.t, s.path("node.yaml"), s.path("backup.xqb")
	s.run(0, "backup", "--config", config, "--to", s.path("recovery.pub"), "--out", backup)
	if err := errors.Join(c.Kill(t.Context(), s.dept), s.agent.Process.Kill(), os.Remove(s.Library),
		os.Remove(s.path("device.json")), os.RemoveAll(s.path("data")), os.RemoveAll(s.path("vault"))); err != nil {
		t.Fatal(err)
	}
	_ = s.agent.Wait()
	s.Device = sdftest.New(t)
	s.bind(0, "1")
	s.wrap(1)
	s.wrap(0, "--recovery-key", s.path("recovery.key"))
	startAgent(t, s.dir, s.socket, "--device", s.path("device.json"))
	s.certify(n)
	other, authority := n.Site(demodata.Minzheng).Config, filepath.Join(n.Dir, "authority")
	writeFile(t, s.path("standing.json"), s.run(0, "member", "list", "--config", other, "-o", "json"))
	s.run(0, "member", "set", string(s.dept), "--sign-cert", s.path(pki.SignFile), "--enc-cert", s.path(pki.EncFile),
		"--keep", s.path("first"),
		"--standing", s.path("standing.json"), "--keyring", filepath.Join(authority, "keys.xq"),
		"--passphrase-file", filepath.Join(authority, "passphrase"), "--out", s.path("order.xq"))
	s.run(0, "member", "submit", "--config", other, s.path("order.xq"))
	s.run(0, "restore", "--config", config, "--in", backup, "--private-key", s.path("recovery.key"), "--verify")
	if err := c.Start(s.dept); err != nil {
		t.Fatal(err)
	}
	c.Ready(t)
}

// TestKeysInADevice moves the keys of a running holder and requester into devices, as the manual describes.
func TestKeysInADevice(t *testing.T) {
	t.Parallel()
	sdftest.BuildProgram(t, filepath.Dir(bin(t, "xinqiao")))
	n := nodetest.Bootstrap(t)
	holder, requester := newDeviceSite(t, n, demodata.Shuiwu), newDeviceSite(t, n, demodata.Renshe)
	if out := holder.bind(1, "2"); !strings.Contains(out, "SDR_KEYNOTEXIST") {
		t.Errorf("bind an empty index:\n%s", out)
	}
	c := nodetest.StartProcesses(t, n, bin(t, "xinqiao"))
	holder.wantCustody(admin.Custody{Agent: true})
	holder.run(0, "sm", "keygen", "--out", holder.path("recovery.key"), "--pub", holder.path("recovery.pub"))
	noRecovery := holder.wrap(1)
	holder.wrap(0, "--recovery", holder.path("recovery.pub"))
	holder.wantCustody(admin.Custody{Agent: true, MastersWrapped: true})
	holder.keyring(0, "rotate", "--local", "--device", holder.path("device.json"))
	for want, out := range map[string]string{"--recovery": noRecovery, "--device": holder.keyring(1, "show"),
		"keyring device wrap": read(t, holder.path("agent.log"))} {
		if !strings.Contains(out, want) {
			t.Errorf("no mention of %s:\n%s", want, out)
		}
	}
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
	_, err := c.Client(demodata.Renshe).Once().Ask(t.Context(), "question-2", q)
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
	holder.wrap(0)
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

	// A search by subject needs the accesses' details, which were encrypted to the device.
	findsAccesses := func(want int) {
		t.Helper()
		wait.For(t, "the holder finds the subject's accesses", func() error {
			rows, _, err := c.Client(holder.dept).Search(t.Context(),
				exchange.LedgerQuery{Kind: "access", Outcome: exchange.Allowed, Item: q.Item, Subject: q.Subject.Key()})
			if err == nil && len(rows) != want {
				err = fmt.Errorf("%d accesses, want %d", len(rows), want)
			}
			return err
		})
	}
	tag := func() [keyring.TagSize]byte {
		keys, err := (&keystore.Flags{Keyring: "unix:" + holder.socket}).OpenOrDial()
		if err != nil {
			t.Fatal(err)
		}
		defer keys.Close()
		tag, err := keys.Tag("2026-12", "someone")
		if err != nil {
			t.Fatal(err)
		}
		return tag
	}
	findsAccesses(3)
	oldTag := tag()
	holder.replaceDevice(n, c)
	holder.wantCustody(admin.Custody{Agent: true, SignInDevice: true, EncInDevice: true, MastersWrapped: true})
	if tag() != oldTag {
		t.Error("the tags have changed")
	}
	answered("question-4")
	findsAccesses(4)
	requester.outlastLateDevice(c)
}
