//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/buildinfo"
)

func (h *handmade) status(dept exchange.Dept) (s admin.ClusterStatus) {
	h.t.Helper()
	out := h.run("status", "--config", string(dept)+"/node.yaml", "-o", "json")
	if err := json.Unmarshal([]byte(out), &s); err != nil {
		h.t.Fatal(err)
	}
	return s
}

// statusShows waits until minzheng's table has a line that starts with each pattern.
func (h *handmade) statusShows(language string, patterns ...string) {
	h.t.Helper()
	wait.For(h.t, "the status is as expected", func() error {
		out := h.run("status", "--config", "minzheng/node.yaml", "--lang", language)
		return matchLines(out, patterns)
	})
}

// matchLines checks that out has a line that starts with each pattern.
func matchLines(out string, patterns []string) error {
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)^" + pattern).MatchString(out) {
			return fmt.Errorf("no line matches %q:\n%s", pattern, out)
		}
	}
	return nil
}

// Peers of the last release are tested in exchange/internal/scenario/compat.
func TestStatus(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	var s admin.ClusterStatus
	wait.For(t, "all members are up and level", func() error {
		s = h.status(demodata.Minzheng)
		behind := func(m admin.MemberStatus) bool { return m.Lag == nil || *m.Lag > 0 }
		if !s.Ready || s.Leader == "" || slices.ContainsFunc(s.Members, behind) {
			return fmt.Errorf("%+v", s)
		}
		return nil
	})
	if len(s.Members) != 3 || s.ReachableVoters != 3 || s.Quorum != 2 || s.Entries == 0 ||
		s.WebCertificateExpires.Before(time.Now()) {
		t.Fatalf("%+v", s)
	}
	var rows []string
	for _, m := range s.Members {
		cfg, err := cli.LoadNode(h.dir + "/" + string(m.Department) + "/node.yaml")
		if err != nil || m.Raft != cfg.Listen.Raft || m.Peer != cfg.Listen.Peer ||
			m.CertificateExpires.Before(time.Now()) {
			t.Errorf("%+v, %v", m, err)
		}
		rows = append(rows, fmt.Sprintf(`%s +(voter|leader) +up +0 +%s +[\d-]{10} +%s +%s$`,
			m.Department, buildinfo.Version, m.Raft, m.Peer))
	}
	h.statusShows("en", append(rows, `Node +minzheng, ready`, `\w+ +leader +up`, `Last backup +none`)...)

	closedRaftPort(t, h)
	failingDisk(t, h)

	// One peer is dead and the other hangs, so there is no quorum.
	h.kill(demodata.Gongan)
	if err := h.processes[demodata.Zhujian].Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	defer h.kill(demodata.Zhujian)
	h.statusShows("en", `Node +minzheng, NOT READY`, ` +no leader is known`, `Leader +none`,
		`Voters +1 of 3 reachable, 2 needed`, `minzheng +voter +up`, `gongan +voter +UNREACHABLE +- +- +\d`,
		`gongan: .*connection refused`, `zhujian +voter +UNREACHABLE`, `zhujian: no response within 2 seconds`)
	h.statusShows("zh", `节点 +minzheng，未就绪`, ` +主节点未知`, `gongan +投票节点 +无法连通`, `zhujian: 2 秒内没有响应`)

	said := h.refused(cli.ExitFailed, "status", "--config", "gongan/node.yaml")
	if !strings.Contains(said, "gongan is not running") {
		t.Errorf("status of a stopped node: %s", said)
	}
}
