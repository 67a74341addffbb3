//go:build e2e

package command

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// lose takes a stopped node's data directory away.
func (p *people) lose(dept exchange.Dept) {
	p.t.Helper()
	if err := os.RemoveAll(p.data(dept)); err != nil {
		p.t.Fatal(err)
	}
}

// votesAgain waits until a node that was restored has caught up.
func (p *people) votesAgain(ctx context.Context, dept exchange.Dept) {
	p.t.Helper()
	mark := filepath.Join(p.data(dept), "raft", "rejoining")
	wait.Until(p.t, string(dept)+" takes part in elections", func() bool {
		_, err := os.Stat(mark)
		return errors.Is(err, fs.ErrNotExist)
	})
}

// asks keeps questions coming until it is told to stop, and returns the last answer.
func asks(ctx context.Context, t *testing.T, c nodetest.Processes, q exchange.Question) (stop func() exchange.Answer) {
	ctx, cancel := context.WithCancel(ctx)
	last := make(chan exchange.Answer, 1)
	go func() {
		var a exchange.Answer
		for i := 0; ctx.Err() == nil; i++ {
			if got := askUntil(ctx, t, c, fmt.Sprintf("question-load-%d", i), q); got.Outcome == exchange.Allowed {
				a = got
			}
		}
		last <- a
	}()
	return func() exchange.Answer { cancel(); return <-last }
}

// TestBackup backs a voter up while it answers, loses its directory, and has it again
// from the backup, with what came after; and refuses whatever is not its backup.
func TestBackup(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	p := &people{t, c, t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Second)
	defer cancel()
	config := p.config(demodata.Gongan)
	stopped := asks(ctx, t, c, subsidy(t, c, 1))
	wait.Until(t, "exchanges are running", func() bool { return len(access(t, c.Client(demodata.Gongan), exchange.Allowed)) > 1 })
	p.must("backup", "--config", config, "--out", "gongan.xqb", "-o", "json")
	p.must("backup", "--config", p.config(demodata.Minzheng), "--out", "minzheng.xqb")
	after := stopped()
	if after.Outcome != exchange.Allowed {
		t.Fatal("nothing was answered meanwhile")
	}
	if _, err := rowAt(t, c, demodata.Gongan, after.Receipt.Index); err != nil {
		t.Fatal(err)
	}
	if _, code := p.run("restore", "--config", config, "--in", "gongan.xqb"); code != cli.ExitFailed {
		t.Errorf("into the directory of a node that runs: exit code %d", code)
	}
	assessed := func(facts ...string) {
		t.Helper()
		report := assessment(t, config)
		for _, fact := range facts {
			if !strings.Contains(report, fact) {
				t.Errorf("the assessment lacks %q:\n%s", fact, report)
			}
		}
	}
	assessed("【不符合】8.1.4.9 a)", "没有恢复演练记录", "没有备用主机", "私钥保存在软件密钥库中", "未配置网关", "未发往日志平台")
	if said := p.must("restore", "--config", config, "--in", "gongan.xqb", "--try", "-o", "json"); !strings.Contains(said, `"department": "gongan"`) || !strings.Contains(said, `"newer": `) {
		t.Errorf("tried while the node runs: %s", said)
	}
	assessed("【符合】8.1.4.9 a)")
	if left, err := filepath.Glob(filepath.Join(filepath.Dir(p.data(demodata.Gongan)), "tried-*")); err != nil || len(left) > 0 {
		t.Errorf("a drill leaves %v, %v", left, err)
	}
	if err := c.Kill(ctx, demodata.Gongan); err != nil {
		t.Fatal(err)
	}
	if _, code := p.run("restore", "--config", config, "--in", "gongan.xqb"); code != cli.ExitFailed {
		t.Errorf("over a ledger: exit code %d", code)
	}
	p.must("backup", "--config", config, "--out", "stopped.xqb")
	p.lose(demodata.Gongan)
	p.refusedBackups(demodata.Gongan)

	for _, point := range []string{"restore-begun", "restore-written", "restore-raft"} {
		cmd := exec.CommandContext(ctx, bin(t, "xinqiao"), "restore", "--config", config, "--in", filepath.Join(p.d, "gongan.xqb"))
		cmd.Env = append(os.Environ(), "XINQIAO_CRASH_POINT="+point)
		if err := cmd.Run(); err == nil {
			t.Errorf("it never comes to %s", point)
		}
		if err := c.Start(demodata.Gongan); err != nil {
			t.Fatal(err)
		}
		if err := c.Wait(ctx, demodata.Gongan); err != nil {
			t.Errorf("a node starts in half a directory, after %s: %v", point, err)
		}
	}
	p.must("restore", "--config", config, "--in", "gongan.xqb", "--verify", "-o", "json")
	if err := c.Start(demodata.Gongan); err != nil {
		t.Fatal(err)
	}
	c.Ready(t)
	if row, err := rowAt(t, c, demodata.Gongan, after.Receipt.Index); err != nil || row.Entry != after.Receipt.Entry {
		t.Errorf("what came after the backup is %+v, %v", row, err)
	}
	p.votesAgain(ctx, demodata.Gongan)
	if err := c.Kill(ctx, demodata.Minzheng); err != nil { // now its vote is needed
		t.Fatal(err)
	}
	p.proven(after.Receipt.Index, askUntil(ctx, t, c, "question-after", subsidy(t, c, 2)).Receipt.Index)
	stop(t, c, demodata.Gongan)
	p.must("ledger", "scrub", "--config", config)
	p.lose(demodata.Gongan)
	p.must("restore", "--config", config, "--in", "stopped.xqb", "--verify")
}

// refusedBackups tries what is no backup of the node, whose directory is empty.
func (p *people) refusedBackups(dept exchange.Dept) {
	t := p.t
	t.Helper()
	good, err := os.ReadFile(filepath.Join(p.d, string(dept)+".xqb"))
	if err != nil {
		t.Fatal(err)
	}
	changed := func(at int) []byte { b := bytes.Clone(good); b[at] ^= 1; return b }
	for _, c := range []struct {
		what string
		file []byte
		code int
	}{
		{"nothing", nil, cli.ExitUnverified},
		{"something else", []byte("a letter"), cli.ExitUnverified},
		{"a changed seal", changed(600), cli.ExitUnverified},
		{"a changed byte in the middle", changed(len(good) / 2), cli.ExitUnverified},
		{"a changed byte at the end", changed(len(good) - 1), cli.ExitUnverified},
		{"half of it", good[:len(good)/2], cli.ExitUnverified},
		{"all but a byte", good[:len(good)-1], cli.ExitUnverified},
		{"one byte more", append(bytes.Clone(good), 0), cli.ExitUnverified},
	} {
		writeFile(t, filepath.Join(p.d, "bad.xqb"), string(c.file))
		if _, code := p.run("restore", "--config", p.config(dept), "--in", "bad.xqb"); code != c.code {
			t.Errorf("%s: exit code %d, want %d", c.what, code, c.code)
		}
	}
	if _, code := p.run("restore", "--config", p.config(dept), "--in", "minzheng.xqb"); code != cli.ExitFailed {
		t.Errorf("another department's, which this keyring does not open: exit code %d", code)
	}
	dir := filepath.Dir(p.config(demodata.Minzheng))
	if _, code := p.run("restore", "--config", p.config(dept), "--in", "minzheng.xqb", "--keyring", filepath.Join(dir, "keys.xq"),
		"--passphrase-file", filepath.Join(dir, "passphrase")); code != cli.ExitDenied {
		t.Errorf("another department's, with its keyring: exit code %d", code)
	}
}

// headOver keeps a tree head over an entry that a quorum has cosigned, as an outsider would, and returns its file.
func (p *people) headOver(ctx context.Context, index uint64) string {
	t := p.t
	t.Helper()
	p.c.Sync(t, demodata.Zhujian)
	wait.Until(t, "the entry is cosigned", func() bool {
		row, err := p.c.Client(demodata.Zhujian).Row(ctx, index)
		if err != nil {
			t.Fatal(err)
		}
		return row.Cosigned
	})
	note, err := p.c.Client(demodata.Zhujian).Checkpoint(ctx)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(p.d, "head"), note)
	return "head"
}

// TestRestoreLostExchange: every node is lost with its disk. The newest backup of a voter
// goes on by the authority's word; a department that has lost its whole machine comes back
// from its own backup, by a key that was kept offline; the others come back empty. The tree of all continues the
// one whose head somebody has kept from before.
func TestRestoreLostExchange(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	p := &people{t, c, t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Second)
	defer cancel()
	p.must("sm", "keygen", "--out", "offline.key", "--pub", "offline.pub")
	before := askUntil(ctx, t, c, "question-before", subsidy(t, c, 1))
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		if _, err := rowAt(t, c, dept, before.Receipt.Index); err != nil {
			t.Fatal(err)
		}
	}
	var acks []exchange.LedgerRow // the last entry to come: neither backup is to be newer than the other
	wait.Until(t, "the response is acknowledged", func() bool {
		var err error
		if acks, _, err = c.Client(demodata.Zhujian).Search(ctx, exchange.LedgerQuery{Kind: "ack"}); err != nil {
			t.Fatal(err)
		}
		return len(acks) > 0
	})
	head := p.headOver(ctx, acks[0].Index)
	p.must("backup", "--config", p.config(demodata.Minzheng), "--out", "minzheng.xqb", "--to", "offline.pub")
	p.must("backup", "--config", p.config(demodata.Zhujian), "--out", "zhujian.xqb")
	for _, s := range c.Sites {
		if err := c.Kill(ctx, s.Dept); err != nil {
			t.Fatal(err)
		}
		p.lose(s.Dept)
	}
	config := p.config(demodata.Zhujian)
	p.must("restore", "--config", config, "--in", "zhujian.xqb", "--verify")
	begin := func() {
		if err := c.Start(demodata.Zhujian); err != nil {
			t.Fatal(err)
		}
		wait.Until(t, "the node listens", func() bool {
			status, _, _ := c.Get(ctx, demodata.Zhujian, "/livez")
			return status == http.StatusOK
		})
	}
	begin()
	if _, err := c.Client(demodata.Zhujian).Once().Catalogue(ctx, ""); err == nil ||
		exchange.AsError(err).Code != exchange.CodeRestored {
		t.Errorf("before the node has reconciled: %v", err)
	}
	standing := p.standing(demodata.Zhujian, true)
	if _, code := p.sign("member", "recover", "--standing", standing, "--lost", "minzheng", "--lost", "gongan", "--reason", "机房失火", "--out", "recovery.xq"); code != 0 {
		t.Fatalf("member recover exits with %d", code)
	}
	stop(t, c, demodata.Zhujian)
	p.must("recover", "--config", config, "recovery.xq")
	begin() // before the others: they come back empty, and are told at their start what they have forgotten
	for _, dept := range []exchange.Dept{demodata.Weijian, demodata.Renshe, demodata.Shuiwu} {
		p.must("rejoin", "--config", p.config(dept))
		if err := c.Start(dept); err != nil {
			t.Fatal(err)
		}
	}
	c.Ready(t)

	config = p.config(demodata.Minzheng)
	machine := filepath.Dir(config)
	genesis := filepath.Join(c.Dir, "genesis.json") // the demo's machines share it
	digest := p.must("sm", "hash", genesis)[:64]
	passphrase, err := os.ReadFile(filepath.Join(machine, "passphrase"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.RemoveAll(machine), os.Remove(genesis)); err != nil {
		t.Fatal(err)
	}
	back := []string{"restore", "--config", config, "--in", "minzheng.xqb", "--private-key", "offline.key"}
	if _, code := p.run(back...); code != cli.ExitDenied {
		t.Errorf("with a genesis that nobody vouches for: exit code %d", code)
	}
	if _, err := os.Stat(machine); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("something was written: %v", err)
	}
	back = append(back, "--genesis-sm3", digest)
	if _, code := p.run(back[:5]...); code != cli.ExitFailed {
		t.Errorf("without any key: exit code %d", code)
	}
	if _, code := p.run(back...); code != cli.ExitFailed {
		t.Errorf("without the passphrase: exit code %d", code)
	}
	writeFile(t, filepath.Join(machine, "passphrase"), string(passphrase))
	p.must(back...)
	if err := c.Start(demodata.Minzheng); err != nil {
		t.Fatal(err)
	}
	c.Ready(t)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Weijian} {
		if row, err := rowAt(t, c, dept, before.Receipt.Index); err != nil || row.Entry != before.Receipt.Entry {
			t.Errorf("%s: what was acknowledged before is %+v, %v", dept, row, err)
		}
		hashes := "hashes-" + string(dept)
		p.must("ledger", "archive", "--config", p.config(dept), "--out", hashes)
		p.must("ledger", "prove", hashes, "--trust", filepath.Join(c.Dir, "trust.json"), "--since", head)
	}
	p.proven(before.Receipt.Index, askUntil(ctx, t, c, "question-after", subsidy(t, c, 2)).Receipt.Index)
}

// assessment returns a node's self-assessment, which it gives only while it is ready.
func assessment(t *testing.T, config string) (report string) {
	t.Helper()
	wait.Until(t, "the node is ready", func() bool {
		_, report = exits(t, "xinqiao", "assess", "--config", config)
		return !strings.Contains(report, "is not ready")
	})
	if !strings.Contains(report, "不表示信桥或本系统通过了任何认证") {
		t.Fatalf("no report with its disclaimer:\n%s", report)
	}
	return report
}
