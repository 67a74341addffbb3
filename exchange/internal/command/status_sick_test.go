//go:build e2e

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// closedRaftPort has gongan listen at another Raft port than the ledger names. Its peer port still works.
func closedRaftPort(t *testing.T, h *handmade) {
	path := filepath.Join(h.dir, "gongan", "node.yaml")
	cfg, err := cli.LoadNode(path)
	if err != nil {
		t.Fatal(err)
	}
	original, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	h.kill(demodata.Gongan)
	h.statusShows("en", `Leader +(minzheng|zhujian)`)
	// With an entry missing, gongan cannot be elected. As the leader it would not need its Raft port.
	h.order("set", demodata.Minzheng, "--name-en", "Ahead of gongan")
	moved := h.address()
	writeFile(t, path, strings.Replace(string(original), cfg.Listen.Raft, moved, 1))
	defer writeFile(t, path, string(original))
	h.serve(demodata.Gongan)

	const problem = "nothing from the leader arrives at the Raft port of gongan, "
	awaitSickGongan(t, h, "raft-port", problem+cfg.Listen.Raft)
	h.statusShows("zh", `gongan +投票节点 +故障`, `gongan 的 Raft 端口 `+cfg.Listen.Raft)
	doctorShows(t, h, demodata.Minzheng, `warn +raft gongan .*`+cfg.Listen.Raft, `warn +member gongan .*`+problem,
		`warn +spare nodes`)
	doctorShows(t, h, demodata.Gongan, `FAIL +node health .*`+problem+moved)
	h.doctorPrints([]string{`.*gongan 的 Raft 端口`}, "--config", "minzheng/node.yaml") // in its default language
}

// failingDisk makes the health check's writes to gongan's vault fail, and then lets them succeed.
func failingDisk(t *testing.T, h *handmade) {
	cfg, err := cli.LoadNode(filepath.Join(h.dir, "gongan", "node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	h.kill(demodata.Gongan)
	obstacle := filepath.Join(cfg.Vault, ".disk-probe")
	if err := os.MkdirAll(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	h.serve(demodata.Gongan)
	awaitSickGongan(t, h, "disk", "the disk of gongan hangs")
	doctorShows(t, h, demodata.Gongan, `FAIL +data .*the disk of gongan .*`+filepath.Base(cfg.Vault))
	hangingRead(t, h, filepath.Join(cfg.Data, "last-backup"))

	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	h.ready(demodata.Gongan)
	h.statusShows("en", `Spare nodes +1`)
}

// hangingRead puts a pipe in the place of a file that sick gongan reads for its metrics and status.
func hangingRead(t *testing.T, h *handmade, path string) {
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	pipe, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	defer os.Remove(path)
	page, err := h.get(demodata.Gongan, "/metrics")
	if !strings.Contains(page, `xinqiao_ready{check="health"} 0`) || strings.Contains(page, "xinqiao_backup_last") {
		t.Errorf("want only the health metrics, got %v:\n%s", err, page)
	}
	out := h.run("status", "--config", "gongan/node.yaml", "--lang", "en")
	if !strings.Contains(out, "the disk of gongan hangs") || strings.Contains(out, "Voters") {
		t.Errorf("want only the fault, got:\n%s", out)
	}
}

// awaitSickGongan waits until every node names the fault and counts no spare node, and only gongan is not ready.
func awaitSickGongan(t *testing.T, h *handmade, fault, problem string) {
	t.Helper()
	metric := fmt.Sprintf(`xinqiao_member_sick{fault=%q,member="gongan"} 1`, fault)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian, demodata.Gongan} {
		wait.For(t, string(dept)+" names the fault", func() error {
			if page, err := h.get(dept, "/metrics"); !strings.Contains(page, metric) {
				return fmt.Errorf("no %s: %v", metric, err)
			}
			s := h.status(dept)
			_, err := h.get(dept, "/readyz")
			if ready := dept != demodata.Gongan; s.FailureTolerance != 0 || s.Ready != ready || (err == nil) != ready {
				return fmt.Errorf("%+v; /readyz: %v", s, err)
			}
			return nil
		})
	}
	h.statusShows("en", `gongan +voter +SICK`, problem, `Witnesses +2 of 3`)
}

func doctorShows(t *testing.T, h *handmade, dept exchange.Dept, patterns ...string) {
	t.Helper()
	h.doctorPrints(patterns, "--config", string(dept)+"/node.yaml", "--lang", "en")
}

// doctorPrints waits until doctor prints a line that starts with each pattern. After an election, a node takes some
// seconds to name a fault again.
func (h *handmade) doctorPrints(patterns []string, flags ...string) {
	h.t.Helper()
	wait.For(h.t, "doctor names the fault", func() error {
		out, _ := h.try(append([]string{"doctor"}, flags...)...)
		return matchLines(out, patterns)
	})
}
