//go:build e2e

package command

import (
	"bytes"
	"context"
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

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// people are those who run the demo's nodes and its authority, at their commands.
type people struct {
	t *testing.T
	c nodetest.Processes
	d string // where they keep their papers
}

func (p *people) config(dept exchange.Dept) string { return p.c.Site(dept).Config }
func (p *people) data(dept exchange.Dept) string {
	cfg, err := host.Load(p.config(dept))
	if err != nil {
		p.t.Fatal(err)
	}
	return cfg.Data
}

// run runs a command and returns what it says and its exit code.
func (p *people) run(args ...string) (string, int) {
	p.t.Helper()
	cmd := exec.CommandContext(p.t.Context(), bin(p.t, "xinqiao"), args...)
	cmd.Dir = p.d
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	exit := (*exec.ExitError)(nil)
	if err != nil && !errors.As(err, &exit) {
		p.t.Fatal(err)
	}
	if err == nil && slices.Contains(args, "json") && !json.Valid(out) {
		p.t.Errorf("xinqiao %s prints no JSON: %s", strings.Join(args, " "), out)
	}
	p.t.Logf("xinqiao %s: %d %s", args[0], cmd.ProcessState.ExitCode(), said.String())
	return string(out), cmd.ProcessState.ExitCode()
}

func (p *people) must(args ...string) string {
	p.t.Helper()
	out, code := p.run(args...)
	if code != 0 {
		p.t.Fatalf("xinqiao %s exits with %d", strings.Join(args, " "), code)
	}
	return out
}

// sign runs a verb of the authority.
func (p *people) sign(args ...string) (string, int) {
	p.t.Helper()
	dir := filepath.Join(p.c.Dir, "authority")
	return p.run(append(args, "--keyring", filepath.Join(dir, "keys.xq"), "--passphrase-file", filepath.Join(dir, "passphrase"))...)
}

// standing takes a node's snapshot once it knows no leader, or at once.
func (p *people) standing(dept exchange.Dept, leaderless bool) string {
	p.t.Helper()
	path := filepath.Join(p.d, string(dept)+".json")
	wait.For(p.t, string(dept)+" has no leader", func() error {
		out := p.must("member", "list", "--config", p.config(dept), "-o", "json")
		s, err := governance.ReadSnapshot([]byte(out))
		if err != nil {
			p.t.Fatal(err)
		}
		if !leaderless || s.Node.Leader == "" {
			writeFile(p.t, path, out)
			return nil
		}
		return fmt.Errorf("%+v", s.Node)
	})
	return path
}

// forge signs changes on a snapshot with any key, as of any time.
func (p *people) forge(standing string, key ledger.Signer, at time.Time, change func(*governance.Snapshot, []ledger.FactChange)) string {
	p.t.Helper()
	b, err := os.ReadFile(standing)
	if err != nil {
		p.t.Fatal(err)
	}
	s, err := governance.ReadSnapshot(b)
	if err != nil {
		p.t.Fatal(err)
	}
	s, changes, err := governance.RecoveryOf([]governance.Snapshot{s}, governance.Lost{Voters: []exchange.Dept{demodata.Minzheng, demodata.Gongan}, Reason: "forged"})
	if err != nil {
		p.t.Fatal(err)
	}
	change(&s, changes)
	order, err := s.Order(gm.Emmansun(), key, at, changes...)
	if err != nil {
		p.t.Fatal(err)
	}
	path := filepath.Join(p.t.TempDir(), "forged.xq")
	writeFile(p.t, path, string(order))
	return path
}

// edit changes the recovery that is signed.
func edit(t *testing.T, f func(*ledger.Recovery)) func(*governance.Snapshot, []ledger.FactChange) {
	return func(_ *governance.Snapshot, changes []ledger.FactChange) {
		r, err := ledger.DecodeRecovery(changes[0].Content)
		if err != nil {
			t.Fatal(err)
		}
		f(&r)
		if changes[0].Content, err = r.Encode(); err != nil {
			t.Fatal(err)
		}
	}
}

func (p *people) authorityKeys() *keyring.Keyring {
	p.t.Helper()
	dir := filepath.Join(p.c.Dir, "authority")
	secret, err := os.ReadFile(filepath.Join(dir, "passphrase"))
	if err != nil {
		p.t.Fatal(err)
	}
	keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), secret, gm.Emmansun())
	if err != nil {
		p.t.Fatal(err)
	}
	return keys
}

// TestRecoverLostMajority: two of three voters are gone with their disks. The third
// goes on by the authority's word alone, the ledger says so, exchanges go on and are
// proven, nothing that the third had is lost; and then the others come back, on new
// disks, and vote.
func TestRecoverLostMajority(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	p := &people{t, c, t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), 240*time.Second)
	defer cancel()
	before := askUntil(ctx, t, c, "question-before", subsidy(t, c, 1))
	awaitCosignatures(t, c, demodata.Minzheng, demodata.Gongan)
	healthy := p.standing(demodata.Zhujian, false)
	lost := []string{"--lost", "minzheng", "--lost", "gongan", "--reason", "机房失火"}
	signed := func(standing string, more ...string) int {
		_, code := p.sign(append(append([]string{"member", "recover", "--standing", standing, "--out", "recovery.xq"}, lost...), more...)...)
		return code
	}
	if signed(healthy) != cli.ExitDenied {
		t.Error("a ledger with a leader is recovered")
	}
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Gongan} {
		if _, err := rowAt(t, c, dept, before.Receipt.Index); err != nil {
			t.Fatal(err)
		}
		if err := c.Kill(ctx, dept); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(p.data(dept)); err != nil {
			t.Fatal(err)
		}
	}
	standing := p.standing(demodata.Zhujian, true)
	for what, args := range map[string][]string{
		"one voter neither lost nor heard": {"--lost", "minzheng"},
		"one lost that has no vote":        {"--lost", "minzheng", "--lost", "gongan", "--lost", "weijian"},
		"itself lost":                      {"--lost", "minzheng", "--lost", "zhujian"},
	} {
		if _, code := p.sign(append([]string{"member", "recover", "--standing", standing, "--reason", "r", "--out",
			"recovery.xq"}, args...)...); code != cli.ExitDenied {
			t.Errorf("%s: exit code %d", what, code)
		}
	}
	if code := signed(standing); code != 0 {
		t.Fatalf("member recover exits with %d", code)
	}
	config := p.config(demodata.Zhujian)
	if _, code := p.run("recover", "--config", config, "recovery.xq"); code != cli.ExitFailed {
		t.Error("a node that runs is recovered")
	}
	stop(t, c, demodata.Zhujian)
	p.refusedRecoveries(standing)
	p.must("recover", "--config", config, "recovery.xq", "-o", "json")
	p.must("recover", "--config", config, "recovery.xq") // interrupted, and again
	if err := c.Start(demodata.Zhujian); err != nil {
		t.Fatal(err)
	}
	c.Ready(t)

	after := askUntil(ctx, t, c, "question-after", subsidy(t, c, 2))
	p.proven(before.Receipt.Index, after.Receipt.Index)
	if row, err := rowAt(t, c, demodata.Weijian, before.Receipt.Index); err != nil ||
		row.Entry != before.Receipt.Entry {
		t.Errorf("what was acknowledged before is %+v, %v", row, err)
	}
	rows, _, err := c.Client(demodata.Weijian).Search(ctx, exchange.LedgerQuery{Kind: "recovery", Page: exchange.Page{Limit: 10}})
	if err != nil || len(rows) != 1 || rows[0].Author != exchange.Authority || rows[0].Index <= before.Receipt.Index || rows[0].Index >= after.Receipt.Index {
		t.Errorf("the ledger says %+v, %v", rows, err)
	}

	// Again, now that the ledger has moved on.
	stop(t, c, demodata.Zhujian)
	if _, code := p.run("recover", "--config", config, "recovery.xq"); code != cli.ExitUnverified {
		t.Errorf("the order is used twice: exit code %d", code)
	}
	if err := c.Start(demodata.Zhujian); err != nil {
		t.Fatal(err)
	}
	c.Ready(t) // an empty node learns from a running voter that the ledger already exists
	p.returns(ctx, demodata.Minzheng)
	p.returns(ctx, demodata.Gongan)
	p.proven(askUntil(ctx, t, c, "question-in-the-end", subsidy(t, c, 3)).Receipt.Index)
}

// refusedRecoveries tries what somebody could want to have recovered instead. The
// node is stopped.
func (p *people) refusedRecoveries(standing string) {
	t := p.t
	own, stranger := p.authorityKeys(), p.memberKeys(demodata.Zhujian)
	none := func(*governance.Snapshot, []ledger.FactChange) {}
	for _, c := range []struct {
		what, order string
		code        int
	}{
		{"signed by the department itself", p.forge(standing, stranger, time.Now(), none), cli.ExitUnverified},
		{"for another ledger", p.forge(standing, own, time.Now(), func(s *governance.Snapshot,
			_ []ledger.FactChange) {
			s.Origin = "evil.example/ledger"
		}), cli.ExitUnverified},
		{"for another node", p.forge(standing, own, time.Now(), edit(t,
			func(r *ledger.Recovery) { r.Node = demodata.Renshe })), cli.ExitUnverified},
		{"too old", p.forge(standing, own, time.Now().Add(-11*time.Minute), none), cli.ExitUnverified},
		{"of the future", p.forge(standing, own, time.Now().Add(11*time.Minute), none), cli.ExitUnverified},
		{"after another order", p.forge(standing, own, time.Now(), func(s *governance.Snapshot,
			_ []ledger.FactChange) {
			s.Seq++
		}), cli.ExitUnverified},
		{"from another history", p.forge(standing, own, time.Now(), edit(t,
			func(r *ledger.Recovery) { r.Root[0] ^= 1 })), cli.ExitUnverified},
		{"from a longer log", p.forge(standing, own, time.Now(), edit(t, func(r *ledger.Recovery) { r.Index++ })),
			cli.ExitUnverified},
		{"although somebody lost answers", p.forge(standing, own, time.Now(), edit(t,
			func(r *ledger.Recovery) { r.Lost = []exchange.Dept{demodata.Gongan, demodata.Weijian} })), cli.ExitDenied},
		{"no order at all", standing, cli.ExitUnverified},
		{"another order", p.forge(standing, own, time.Now(), func(_ *governance.Snapshot,
			c []ledger.FactChange) {
			slices.Reverse(c)
		}), cli.ExitUnverified},
	} {
		if _, code := p.run("recover", "--config", p.config(demodata.Zhujian), c.order); code != c.code {
			t.Errorf("%s: exit code %d, want %d", c.what, code, c.code)
		}
	}
	if _, code := p.run("recover", "--config", p.config(demodata.Renshe), p.forge(standing, own, time.Now(), none)); code == 0 {
		t.Error("a replica that runs is recovered")
	}
	if _, err := os.Stat(filepath.Join(p.data(demodata.Zhujian), "raft", "recovery")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a refused recovery has left something: %v", err)
	}
}

func (p *people) memberKeys(dept exchange.Dept) *keyring.Keyring {
	p.t.Helper()
	cfg, err := host.Load(p.config(dept))
	if err != nil {
		p.t.Fatal(err)
	}
	secret, err := cfg.Passphrase()
	if err != nil {
		p.t.Fatal(err)
	}
	keys, err := keyring.Open(cfg.Keyring, secret, gm.Emmansun())
	if err != nil {
		p.t.Fatal(err)
	}
	return keys
}

// proven exports entries and has xqverify check them by the founding's trust file.
func (p *people) proven(entries ...uint64) {
	p.t.Helper()
	for _, index := range entries {
		file := filepath.Join(p.t.TempDir(), "evidence.zip")
		site := p.c.Site(demodata.Shuiwu)
		p.must("ledger", "--node", site.URL, "--ca", filepath.Join(p.c.Dir, "web-ca.pem"), "--token-file", filepath.Join(filepath.Dir(site.Config), "token"),
			"export", "--entry", fmt.Sprint(index), "--out", file)
		if code, text := verified(p.t, file, filepath.Join(p.c.Dir, "trust.json")); code != 0 {
			p.t.Errorf("entry %d: xqverify exits with %d:\n%s", index, code, text)
		}
	}
}

// returns brings a lost department back on an empty disk, and has it vote again.
func (p *people) returns(ctx context.Context, dept exchange.Dept) {
	t := p.t
	t.Helper()
	if err := p.c.Start(dept); err != nil {
		t.Fatal(err)
	}
	if err := p.c.Wait(ctx, dept); err != nil { // it was a founding voter: it does not found again
		t.Fatalf("%s comes back as if it was new: %v", dept, err)
	}
	p.must("rejoin", "--config", p.config(dept))
	if err := p.c.Start(dept); err != nil {
		t.Fatal(err)
	}
	p.c.Ready(t)
	standing := p.standing(demodata.Zhujian, false)
	if _, code := p.sign("member", "set", string(dept), "--vote", "--standing", standing, "--out", "order.xq"); code != 0 {
		t.Fatalf("member set exits with %d", code)
	}
	p.must("member", "submit", "--config", p.config(demodata.Zhujian), "order.xq")
	wait.Until(t, string(dept)+" votes", func() bool {
		var s governance.Snapshot
		if err := json.Unmarshal([]byte(p.must("member", "list", "--config", p.config(demodata.Zhujian), "-o", "json")), &s); err != nil {
			t.Fatal(err)
		}
		return s.Member(dept).Vote == governance.Votes
	})
}

// awaitCosignatures adds entries until a surviving node has seen each department in a checkpoint. Only its own
// cosignature proves to an emptied node that it ran before, and a young ledger's few checkpoints may all lack it.
func awaitCosignatures(t *testing.T, c nodetest.Processes, missing ...exchange.Dept) {
	t.Helper()
	last, next := "", 10
	wait.Until(t, "the voters have cosigned", func() bool {
		note, err := c.Client(demodata.Weijian).Checkpoint(t.Context())
		if err != nil || note == last {
			return false
		}
		missing = slices.DeleteFunc(missing, func(d exchange.Dept) bool {
			return strings.Contains(note,
				"— "+string(d))
		})
		if last, next = note, next+1; len(missing) > 0 {
			subsidy(t, c, next)
		}
		return len(missing) == 0
	})
}
