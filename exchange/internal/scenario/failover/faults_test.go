//go:build long && linux

package failover

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	nodehost "xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

// A fault leaves a host's process running. It lasts until the test that injected it ends.
type fault struct {
	name   string
	inject func(*testing.T, *host)
	// sparesLeader is set if a leader works in spite of the fault.
	sparesLeader bool
}

func hungDisk() fault { return fault{name: "hung disk", inject: delayFsync("1000s")} }

func closedPorts() fault {
	return fault{name: "closed ports", inject: func(t *testing.T, h *host) {
		h.raftPort.close(t)
		h.peerPort.close(t)
	}}
}

func allFaults() []fault {
	return []fault{
		hungDisk(),
		{name: "slow disk", inject: delayFsync("2s")},
		closedPorts(),
		{name: "closed peer port", inject: func(t *testing.T, h *host) { h.peerPort.close(t) }},
		{name: "closed Raft port", inject: func(t *testing.T, h *host) { h.raftPort.close(t) }, sparesLeader: true},
		{name: "silent keys", inject: func(t *testing.T, h *host) {
			check(t, h.agent.Signal(syscall.SIGSTOP))
			t.Cleanup(func() { check(t, h.agent.Signal(syscall.SIGCONT)) })
		}},
	}
}

// delayFsync attaches strace to the host's process.
func delayFsync(delay string) func(*testing.T, *host) {
	return func(t *testing.T, h *host) {
		log := must(os.Create(filepath.Join(t.TempDir(), "strace.log")))(t)
		defer log.Close()
		strace := exec.Command("strace", "-f", "-o", os.DevNull, "-e", "trace=fsync,fdatasync",
			"-e", "inject=fsync,fdatasync:delay_enter="+delay, "-p", h.pid(t))
		strace.Stderr = log
		startProcess(t, strace)
		wait.For(t, "strace has attached", func() error {
			if text := string(must(os.ReadFile(log.Name()))(t)); !strings.Contains(text, "attached") {
				return errors.New(text)
			}
			return nil
		})
	}
}

func (h *host) pid(t *testing.T) string {
	for _, file := range must(filepath.Glob("/proc/[0-9]*/cmdline"))(t) {
		command, _ := os.ReadFile(file) // other processes come and go
		if strings.HasSuffix(string(command), "serve\x00--config\x00"+h.Config+"\x00") {
			return filepath.Base(filepath.Dir(file))
		}
	}
	t.Fatalf("%s is not running", h.Dept)
	return ""
}

// startProcess runs a command until the test ends.
func startProcess(t *testing.T, cmd *exec.Cmd) {
	check(t, cmd.Start())
	t.Cleanup(func() {
		check(t, cmd.Process.Kill())
		_ = cmd.Wait() // reports the signal
	})
}

// agentSocket is relative to a host's directory, so that the hosts of a pair have an agent each.
const agentSocket = "agent/keys.sock"

// startAgent serves a host's keys from the keyring in the directory of its department's first host.
func (h *host) startAgent(t *testing.T) {
	dir := filepath.Join(h.cluster.Dir, string(must(nodehost.Load(h.Config))(t).Department))
	socket := filepath.Join(h.dir, agentSocket)
	agent := exec.Command(filepath.Join(h.cluster.bin, "xinqiao"), "keyring", "serve", "--socket", socket,
		"--keyring", filepath.Join(dir, "keys.xq"), "--passphrase-file", filepath.Join(dir, "passphrase"))
	startProcess(t, agent)
	h.agent = agent.Process
	wait.For(t, fmt.Sprint("the agent of ", h.Dept, " listens"), func() error {
		_, err := os.Stat(socket)
		return err
	})
}
