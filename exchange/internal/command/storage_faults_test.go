//go:build e2e

package command

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/systemd"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// repairCommand checks that output names file and has no stack trace, and returns the command that it suggests.
func repairCommand(t *testing.T, output, file string) []string {
	t.Helper()
	var message strings.Builder
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, `{"time"`) {
			message.WriteString(line)
		}
	}
	command := regexp.MustCompile(`xinqiao ((?:ledger repair|rejoin|serve) --config \S+?);?\s`).
		FindStringSubmatch(message.String())
	if command == nil || !strings.Contains(message.String(), file) || strings.Contains(output, "goroutine ") {
		t.Fatalf("want %s and a repair command without a stack trace, got:\n%s", file, output)
	}
	return strings.Fields(command[1])
}

// failure runs a command that must fail, and returns its output.
func (h *handmade) failure(args ...string) string {
	h.t.Helper()
	_, err := h.try(args...)
	if err == nil {
		h.t.Fatalf("%q succeeded", args)
	}
	_, output, _ := strings.Cut(err.Error(), "\n")
	return output
}

func TestDamagedFiles(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.busy()
	const config = "gongan/node.yaml"
	serve, doctor := []string{"serve", "--config", config}, []string{"doctor", "--config", config, "--lang", "en"}
	backup := []string{"backup", "--config", config, "--out", "backup.xq"}
	scrub := []string{"ledger", "scrub", "--config", config}
	for _, c := range []struct {
		file, repair string
		commands     [][]string
	}{
		{"gongan/data/raft/log/wal-meta.db", "rejoin", [][]string{serve, doctor, backup}},
		{"gongan/data/ledger.db", "ledger repair", [][]string{serve, doctor, backup, scrub}},
	} {
		h.kill(demodata.Gongan)
		path := filepath.Join(h.dir, c.file)
		intact, err := os.ReadFile(path)
		noError(t, err)
		headers := intact[: 2*os.Getpagesize() : 2*os.Getpagesize()]
		var repair []string
		for _, damaged := range [][]byte{
			nil,
			intact[:100],
			bytes.Repeat([]byte("garbage "), 8192),
			append(headers, make([]byte, len(intact)-len(headers))...),
			intact[:3*os.Getpagesize()],
		} {
			noError(t, os.WriteFile(path, damaged, 0o600))
			for _, args := range c.commands {
				repair = repairCommand(t, h.failure(args...), c.file)
				if got := strings.Join(repair, " "); got != c.repair+" --config "+config {
					t.Fatalf("%s suggests %q for %d bytes of %s", args[0], got, len(damaged), c.file)
				}
			}
			if now, err := os.ReadFile(path); err != nil || !bytes.Equal(now, damaged) {
				t.Fatalf("the damaged %s was changed before the repair: %v", c.file, err)
			}
		}
		h.startUnit(serve...).exits(systemd.ExitData, "<3>xinqiao: ")
		h.run(repair...)
		h.votesAgain(demodata.Gongan)
	}
	h.rescuesDeletedLedger(demodata.Gongan, demodata.Minzheng, demodata.Zhujian)
	h.cosignsWithoutZhujian() // the repaired node votes
	h.kill(demodata.Gongan)
	h.run(scrub...)

	noError(t, os.RemoveAll(filepath.Join(h.dir, "gongan/data/raft")))
	repairCommand(t, h.failure(doctor...), "gongan/data/raft/log")
	catalogue := filepath.Join(h.dir, "gongan/catalogue.json")
	intact := read(t, catalogue)
	h.run("rejoin", "--config", config)
	writeFile(t, catalogue, "[{")
	h.startUnit(serve...).exits(systemd.ExitConfig, "catalogue.json")
	writeFile(t, catalogue, intact)
	h.empty(demodata.Gongan)
	h.startUnit(serve...).exits(systemd.ExitData, "is the volume with the data directory mounted?")
	t.Run("as root", func(t *testing.T) {
		h.keepsOwner(t, demodata.Gongan, []string{"rejoin", "--config", config},
			[]string{"sm", "keygen", "--out", "gongan/system.key", "--pub", "gongan/system.pub"})
	})
}

// smallDisk returns a directory on a new file system of 96 MiB: a tmpfs in the mount namespace of a child process.
func smallDisk(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	holder := exec.CommandContext(t.Context(), "unshare", "--map-root-user", "--mount", "sh", "-c",
		`mount -t tmpfs -o size=96m tmpfs "$0" && echo mounted && exec cat`, dir)
	_, err := holder.StdinPipe()
	noError(t, err)
	out, err := holder.StdoutPipe()
	noError(t, err)
	if err = holder.Start(); err == nil {
		t.Cleanup(func() { _ = holder.Wait() })
		_, err = bufio.NewReader(out).ReadString('\n')
	}
	if err != nil {
		t.Skipf("root or user namespaces are needed to mount a small file system: %v", err)
	}
	return fmt.Sprintf("/proc/%d/root%s", holder.Process.Pid, dir)
}

// fill appends to a file until the disk is full.
func fill(t *testing.T, path string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	noError(t, err)
	defer f.Close()
	for block := make([]byte, 1<<20); err == nil; {
		_, err = f.Write(block)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
}

func TestFullDisk(t *testing.T) {
	t.Parallel()
	disk := smallDisk(t)
	h := foundByHand(t)
	const config = "gongan/node.yaml"
	data, filler := filepath.Join(h.dir, "gongan", "data"), filepath.Join(disk, "filler")
	startFails := func() {
		t.Helper()
		if repair := repairCommand(t, h.failure("serve", "--config", config), "gongan/data/"); repair[0] != "serve" {
			t.Fatalf("a full disk is repaired with %q", repair)
		}
	}

	t.Log("a new disk has no room for the database, and then none for the Raft log")
	h.kill(demodata.Gongan)
	h.empty(demodata.Gongan)
	noError(t, os.Symlink(disk, data))
	h.run("rejoin", "--config", config)
	fill(t, filler)
	startFails()
	noError(t, os.Truncate(filler, 80<<20))
	startFails()
	noError(t, os.Remove(filler))
	h.votesAgain(demodata.Gongan)

	t.Log("the disk fills under the running node, and an election makes it write")
	fill(t, filler)
	for _, restart := range []func(exchange.Dept){h.kill, h.serve} {
		restart(demodata.Minzheng)
		restart(demodata.Zhujian)
		wait.Until(t, "gongan does not lead", func() bool {
			page, _ := h.get(demodata.Gongan, "/metrics")
			return !strings.Contains(page, `xinqiao_raft_state{state="leader"} 1`)
		})
	}
	log := filepath.Join(h.dir, "gongan", "node.log")
	untilLogged(t, log, "the disk is full")
	node := h.processes[demodata.Gongan]
	if _ = awaitExit(t, node); node.ProcessState.ExitCode() != cli.ExitFailed {
		t.Errorf("the node ended with %v", node.ProcessState)
	}
	output, err := os.ReadFile(log)
	noError(t, err)
	repairCommand(t, string(output), "gongan/data/")

	t.Log("it cannot start until there is room, and then needs no repair")
	fill(t, filler)
	startFails()
	if out := h.failure("doctor", "--config", config, "--lang", "en"); !strings.Contains(out, "free or add space") {
		t.Errorf("doctor does not report the full disk:\n%s", out)
	}
	supervised := h.startUnit("serve", "--config", config)
	supervised.await("READY=1\nSTATUS=the disk is full")
	noError(t, os.Remove(filler))
	supervised.await("the node listens")
	h.ready(demodata.Gongan)
	h.kill(demodata.Zhujian) // now its vote is needed
	h.busy()
}
