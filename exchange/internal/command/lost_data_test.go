//go:build e2e

package command

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

func (h *handmade) says(want string, args ...string) {
	h.t.Helper()
	if out := h.refused(cli.ExitFailed, args...); !strings.Contains(out, want) {
		h.t.Errorf("got %s\nwant %q", out, want)
	}
}

// awaitWaiting waits until dept's doctor names recover and the voters that wait.
func (h *handmade) awaitWaiting(dept exchange.Dept, voters string) {
	h.t.Helper()
	wait.For(h.t, "doctor names recover and "+voters, func() error {
		out, err := h.try("doctor", "--config", string(dept)+"/node.yaml", "--lang", "en")
		if err == nil || !strings.Contains(out, "xinqiao recover") || !strings.Contains(out, voters) {
			return errors.New(out)
		}
		return nil
	})
}

// TestMajorityLosesData empties one voter and rolls another back, where no peer can prove it. The two elect nobody
// until the authority lets one go on.
func TestMajorityLosesData(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.kill(demodata.Gongan)
	put := h.backup(demodata.Gongan)
	h.serve(demodata.Gongan)
	h.ready(demodata.Gongan)
	h.cosignsWithoutZhujian()
	gongan := h.processes[demodata.Gongan]
	noError(t, errors.Join(gongan.Process.Signal(syscall.SIGTERM), awaitExit(t, gongan)))
	h.kill(demodata.Minzheng)
	put()

	const config = "zhujian/node.yaml"
	serve, join := []string{"serve", "--config", config}, []string{"join", "--config", config, "--offline"}
	noError(t, os.Remove(filepath.Join(h.dir, "zhujian/data/ledger.db")))
	h.says("is the volume with the data directory mounted?", serve...)
	h.empty(demodata.Zhujian)
	h.says("xinqiao rejoin", serve...)
	h.says("xinqiao rejoin", join...)
	h.says("存放数据目录的卷是否已挂载", append(serve, "--lang", "zh")...)
	h.says("is the volume with the data directory mounted?", "backup", "--config", config, "--out", "none.xqb")
	out := h.refused(cli.ExitFailed, "doctor", "--config", config, "--lang", "en")
	if !strings.Contains(out, "the data directory is empty") || regexp.MustCompile(`ok +(data|ledger) `).MatchString(out) {
		t.Errorf("doctor says:\n%s", out)
	}
	if !h.gone("zhujian", "data") {
		t.Fatal("a data directory was created")
	}

	// An earlier release has left no record of its join.
	noError(t, os.Remove(filepath.Join(h.dir, "zhujian/zhujian.joined")))
	h.says("if this node has never run, run xinqiao join", serve...)
	h.run(join...)
	h.run("rejoin", "--config", config)

	h.serve(demodata.Gongan)
	h.serve(demodata.Zhujian)
	h.awaitWaiting(demodata.Gongan, "gongan, zhujian")
	standing := h.run("member", "list", "--config", "gongan/node.yaml", "-o", "json")
	writeFile(t, filepath.Join(h.dir, "gongan.json"), standing)
	h.kill(demodata.Zhujian)
	h.kill(demodata.Gongan)
	h.run("member", "recover", "--lost", "minzheng", "--lost", "zhujian", "--standing", "gongan.json", "--withdraw",
		"--reason", "two disks", "--keyring", "authority/keys.xq", "--out", "recovery.xq")
	h.run("recover", "--config", "gongan/node.yaml", "recovery.xq")
	h.serve(demodata.Gongan)
	untilLogged(t, filepath.Join(h.dir, "gongan", "node.log"), "the authority has recovered the ledger")
}
