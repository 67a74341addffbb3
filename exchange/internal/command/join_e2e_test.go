//go:build e2e

package command

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
)

// refused runs a command that must exit with code, and returns what it says.
func (h *handmade) refused(code int, args ...string) string {
	h.t.Helper()
	_, err := h.try(args...)
	exit := (*exec.ExitError)(nil)
	if !errors.As(err, &exit) || exit.ExitCode() != code {
		h.t.Errorf("xinqiao %s: want exit code %d: %v", strings.Join(args, " "), code, err)
		return ""
	}
	return err.Error()
}

// TestInitAndJoin takes a department from nothing to a node that serves and votes,
// with every line that the commands themselves say is next; and on the way tries
// what whoever carries the files could do to them.
func TestInitAndJoin(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	raft, peer := h.initialise(demodata.Renshe)
	config := "renshe/node.yaml"
	join := func(more ...string) []string {
		return append([]string{"join", "--config", config, "--from", "post/renshe"}, more...)
	}
	h.refused(cli.ExitFailed, join()...) // no genesis has come

	h.post(demodata.Renshe, pki.GenesisFile, pki.TrustFile)
	genesis, err := os.ReadFile(filepath.Join(h.dir, pki.GenesisFile))
	if err != nil {
		t.Fatal(err)
	}
	sum := gm.Emmansun().Sum(genesis)
	digest := hex.EncodeToString(sum[:])
	h.attackOnTheWay(join, digest)
	for _, name := range []string{pki.GenesisFile, pki.SignFile, pki.EncFile, pki.WebFile} {
		if _, err := os.Stat(filepath.Join(h.dir, "renshe", name)); !errors.Is(err, os.ErrNotExist) {
			t.Fatalf("%s was put in place although what was sent did not hold: %v", name, err)
		}
	}

	h.standing()
	if err := h.sign("set", demodata.Renshe, "--name", "人社局", "--name-en", "Human Resources", "--uscc", "11330100MB1234567X", "--raft", raft, "--peer", peer,
		"--administrators", "renshe/administrators.yaml", "--sign-cert", "post/renshe/sign.pem", "--enc-cert", "post/renshe/enc.pem"); err != nil {
		t.Fatal(err)
	}
	h.post(demodata.Renshe, pki.OrderFile)
	var j maintain.Joining
	if err := json.Unmarshal([]byte(h.run(join("--genesis-sm3", digest, "-o", "json")...)), &j); err != nil {
		t.Fatal(err)
	}
	if j.Department != demodata.Renshe || !j.Ordered || j.Founding || j.Vote || len(j.Reached) != 3 ||
		j.Genesis != digest {
		t.Errorf("joins as %+v", j)
	}
	if info, err := os.Stat(filepath.Join(h.dir, "renshe", pki.WebKeyFile)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("web.key: %v %v", info, err)
	}

	h.signRules(demodata.Renshe)
	// Started before the ledger knows it, it waits; then the leader comes to it.
	h.serve(demodata.Renshe)
	h.run("member", "submit", "--config", "minzheng/node.yaml", pki.OrderFile)
	h.ready(demodata.Renshe)
	if out := h.run("policy", "publish", "--config", config); !strings.Contains(out, "restrictions version 1: in force already") {
		t.Errorf("what was signed before the first start is not published: %s", out)
	}
	h.untilVote(demodata.Renshe, governance.Replicates)
	h.order("set", demodata.Renshe, "--vote")
	h.untilVote(demodata.Renshe, governance.Votes)
	if s := h.standing(); s.Member(demodata.Gongan).Vote != governance.Votes {
		t.Errorf("gongan, which init and join set up for the founding: %+v", s.Member(demodata.Gongan))
	}
	if out := h.run("member", "list", "--config", config); !strings.Contains(out, "renshe") {
		t.Errorf("the new node lists\n%s", out)
	}

	// Again, and after the network has got to know it: all of it is there.
	if out := h.run("init", "--dir", "renshe"); strings.Contains(out, "made") || strings.Contains(out, "missing") {
		t.Errorf("init made something again, or misses it:\n%s", out)
	}
}

// attackOnTheWay replaces what is sent, one file at a time.
func (h *handmade) attackOnTheWay(join func(...string) []string, digest string) {
	h.t.Helper()
	at := func(name string) string { return filepath.Join(h.dir, "post", string(demodata.Renshe), name) }
	read := func(path string) string {
		b, err := os.ReadFile(path)
		if err != nil {
			h.t.Fatal(err)
		}
		return string(b)
	}
	// Another exchange, with an authority of its own.
	h.run("pki", "init", "--dir", "evil/ca", "--name", "Test root")
	h.run("pki", "issue", "--ca", "evil/ca", "--dept", "authority", "--keyring", "evil/keys.xq", "--out", "evil")
	h.run("pki", "issue", "--ca", "evil/ca", "--dept", "renshe", "--csr", "renshe/sign.csr", "--csr", "renshe/enc.csr", "--host", "127.0.0.1", "--out", "evil/renshe")
	h.standing()
	if err := h.sign("withdraw", demodata.Gongan, "--certificates"); err != nil {
		h.t.Fatal(err)
	}
	stranger := read(filepath.Join(h.dir, pki.OrderFile))
	h.run("member", "set", "renshe", "--name", "n", "--name-en", "n", "--uscc", "1", "--raft", "127.0.0.1:1", "--peer", "127.0.0.1:2",
		"--administrators", "renshe/administrators.yaml", "--sign-cert", "post/renshe/sign.pem", "--enc-cert", "post/renshe/enc.pem", "--standing", "standing.json", "--keyring", "authority/keys.xq", "--out", "elsewhere.xq")
	// A snapshot with the authority's certificate would have the command refuse another keyring.
	snapshot := filepath.Join(h.dir, "standing.json")
	writeFile(h.t, snapshot, strings.Replace(read(snapshot), `"signed"`, `"ignored"`, 1))
	h.run("member", "set", "renshe", "--name", "n", "--name-en", "n", "--uscc", "1", "--raft", "127.0.0.1:1", "--peer", "127.0.0.1:2",
		"--administrators", "renshe/administrators.yaml", "--sign-cert", "post/renshe/sign.pem", "--enc-cert", "post/renshe/enc.pem", "--standing", "standing.json", "--keyring", "evil/keys.xq", "--out", "forged.xq")

	var genesis governance.Genesis
	if err := json.Unmarshal([]byte(read(at(pki.GenesisFile))), &genesis); err != nil {
		h.t.Fatal(err)
	}
	genesis.Origin = "evil.example/ledger"
	for _, c := range []struct{ what, name, text string }{
		{"another exchange's certificate", pki.SignFile, read(filepath.Join(h.dir, "evil/renshe/sign.pem"))},
		{"another department's certificate", pki.SignFile, read(filepath.Join(h.dir, "minzheng/sign.pem"))},
		{"the certificates exchanged", pki.SignFile, read(at(pki.EncFile))},
		{"another ledger under the same signatures", pki.GenesisFile, string(mustJSON(h.t, genesis))},
		{"another ledger's trust file", pki.TrustFile, strings.Replace(read(at(pki.TrustFile)), "city.gov", "evil.gov", 1)},
		{"an order that admits nobody", pki.OrderFile, stranger},
		{"an order that another has signed", pki.OrderFile, read(filepath.Join(h.dir, "forged.xq"))},
		{"an order with other addresses", pki.OrderFile, read(filepath.Join(h.dir, "elsewhere.xq"))},
		{"an order that is none", pki.OrderFile, "order"},
	} {
		was, err := os.ReadFile(at(c.name))
		writeFile(h.t, at(c.name), c.text)
		h.t.Log(c.what)
		h.refused(cli.ExitUnverified, join()...)
		if err != nil {
			_ = os.Remove(at(c.name)) // it was not there
		} else {
			writeFile(h.t, at(c.name), string(was))
		}
	}
	h.refused(cli.ExitUnverified, join("--genesis-sm3", strings.Repeat("0", len(digest)))...)
}

// leads makes dept the leader of three voters. It lets one voter fall behind and stops the other, so that dept alone
// has a log that can win the election.
func (h *handmade) leads(dept, second, third exchange.Dept) {
	h.t.Helper()
	h.kill(second)
	h.order("set", dept, "--name-en", "Next leader")
	h.kill(third)
	h.serve(second)
	wait.Until(h.t, string(dept)+" leads", func() bool { return h.standing().Node.Leader == dept })
	h.serve(third)
	h.ready(second)
	h.ready(third)
}

// TestJoinUnderALeaderOfAnotherGeneration: the genesis does not name the node that
// leads now, and a department that joins hears it all the same.
func TestJoinUnderALeaderOfAnotherGeneration(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	admit := func(dept exchange.Dept) {
		t.Helper()
		raft, peer := h.initialise(dept)
		h.order("set", dept, "--administrators", string(dept)+"/administrators.yaml", "--name", "部门", "--name-en", "Department", "--uscc", "11330100MB1234567X", "--raft", raft, "--peer", peer,
			"--sign-cert", "post/"+string(dept)+"/sign.pem", "--enc-cert", "post/"+string(dept)+"/enc.pem")
		h.post(dept, pki.GenesisFile, pki.OrderFile)
		h.run("join", "--config", string(dept)+"/node.yaml", "--from", "post/"+string(dept))
		h.serve(dept)
		h.ready(dept)
	}
	admit(demodata.Renshe)
	h.order("set", demodata.Renshe, "--vote")
	h.untilVote(demodata.Renshe, governance.Votes)
	h.order("set", demodata.Minzheng, "--vote=false")
	h.untilVote(demodata.Minzheng, governance.Replicates)
	h.leads(demodata.Renshe, demodata.Gongan, demodata.Zhujian)
	admit(demodata.Weijian)
	if leader := h.standing().Node.Leader; leader != demodata.Renshe {
		t.Logf("%s has taken over meanwhile: this run shows less", leader)
	}
}
