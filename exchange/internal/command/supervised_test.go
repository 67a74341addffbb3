//go:build e2e

package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// A unit is a server that was started as systemd starts one.
type unit struct {
	t       *testing.T
	process *exec.Cmd
	log     string
	states  *net.UnixConn
}

func (h *handmade) startUnit(args ...string) unit {
	t := h.t
	t.Helper()
	dir, err := os.MkdirTemp("", "unit") // short enough for a socket
	noError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket := filepath.Join(dir, "notify")
	states, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket})
	noError(t, err)
	t.Cleanup(func() { _ = states.Close() })
	log, err := os.Create(filepath.Join(dir, "journal"))
	noError(t, err)
	var stream syscall.Stat_t
	noError(t, syscall.Stat(log.Name(), &stream))
	env := []string{"NOTIFY_SOCKET=" + socket, fmt.Sprintf("JOURNAL_STREAM=%d:%d", stream.Dev, stream.Ino)}
	return unit{t, h.startWith(env, log, args...), log.Name(), states}
}

// await reads the server's notifications up to one that contains want.
func (u unit) await(want string) {
	u.t.Helper()
	noError(u.t, u.states.SetReadDeadline(time.Now().Add(3*time.Minute)))
	for state := make([]byte, 4096); ; {
		n, err := u.states.Read(state)
		if err != nil {
			u.t.Fatalf("no notification with %q: %v\n%s", want, err, read(u.t, u.log))
		}
		if strings.Contains(string(state[:n]), want) {
			return
		}
	}
}

// exits waits for the server's end, and checks its exit code and a part of its log.
func (u unit) exits(code int, logged string) {
	u.t.Helper()
	_ = awaitExit(u.t, u.process)
	log := read(u.t, u.log)
	if u.process.ProcessState.ExitCode() != code || !strings.Contains(log, logged) {
		u.t.Fatalf("%v, want code %d and %q:\n%s", u.process.ProcessState, code, logged, log)
	}
}

// rescuesDeletedLedger deletes a running node's ledger with its admin socket, and follows doctor's advice. The
// other voters are down meanwhile: an election would stop the node, which can no longer store its vote.
func (h *handmade) rescuesDeletedLedger(dept exchange.Dept, others ...exchange.Dept) {
	t := h.t
	for _, other := range others {
		h.kill(other)
	}
	dir := filepath.Join(h.dir, string(dept))
	config, data := filepath.Join(dir, "node.yaml"), filepath.Join(dir, "data")
	for _, name := range []string{"ledger.db", "raft", "admin.sock"} {
		noError(t, os.RemoveAll(filepath.Join(data, name)))
	}
	untilLogged(t, filepath.Join(dir, "node.log"), "were deleted or replaced: ledger.db")
	wait.Until(t, "the admin socket is back", func() bool { return !h.gone(string(dept), "data", "admin.sock") })
	h.run("backup", "--config", config, "--out", "rescue.xqb")
	if out := h.failure("doctor", "--config", config, "--lang", "en"); !strings.Contains(out, "do not stop or restart") {
		t.Errorf("doctor does not advise a backup:\n%s", out)
	}
	if page, _ := h.get(dept, "/metrics"); !strings.Contains(page, `xinqiao_ready{check="files"} 0`) {
		t.Error("the metrics do not show the loss")
	}
	h.kill(dept)
	for _, other := range others {
		h.serve(other)
	}
	noError(t, os.Rename(data, data+".old"))
	h.run("restore", "--config", config, "--in", "rescue.xqb")
	h.votesAgain(dept)
}

// keepsOwner runs commands as root on the files of a stopped node that belong to another user.
func (h *handmade) keepsOwner(t *testing.T, dept exchange.Dept, commands ...[]string) {
	if os.Geteuid() != 0 {
		t.Skip("root is needed to give files to another user")
	}
	const service = 65534
	dir := filepath.Join(h.dir, string(dept))
	each := func(visit func(path string) error) {
		noError(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			return errors.Join(err, visit(path))
		}))
	}
	each(func(path string) error { return os.Lchown(path, service, service) })
	own := filepath.Join(dir, "a note of root's")
	writeFile(t, own, "")
	for _, args := range commands {
		h.run(args...)
	}
	each(func(path string) error {
		info, err := os.Lstat(path)
		if err == nil && (info.Sys().(*syscall.Stat_t).Uid == service) == (path == own) {
			t.Errorf("%s has the wrong owner", path)
		}
		return errors.Join(err, os.Lchown(path, 0, 0))
	})
}

// retiresOnlyUnusedKeys is called when a running node's new certificates are installed, but not yet on the ledger.
func (h *handmade) retiresOnlyUnusedKeys(dept exchange.Dept, renew func()) {
	t := h.t
	ring := filepath.Join(h.dir, string(dept), "keys.xq")
	var keys []keyRow
	show := func() string {
		noError(t, json.Unmarshal([]byte(h.run("keyring", "show", "--keyring", ring, "-o", "json")), &keys))
		return states(keys)
	}
	refused := func(rows ...int) {
		t.Helper()
		for _, row := range rows {
			out := h.failure("keyring", "retire", "--keyring", ring, "--key-id", keys[row].Key)
			if !strings.Contains(out, "the key is in use") {
				t.Errorf("key %d: %s", row, out)
			}
		}
	}
	if got := show(); got != "sign* enc* tag* local* name* sign* enc*" {
		t.Errorf("before the renewal: %s", got)
	}
	refused(0, 1, 5, 6)
	renew()
	if got := show(); got != "sign enc tag* local* name* sign* enc*" {
		t.Errorf("after the renewal: %s", got)
	}
	refused(5, 6)
	for _, c := range []struct{ answer, want string }{{"no", "cancelled"}, {"yes", "retired the enc key"}} {
		out := h.retireOnTerminal(ring, keys[1].Key, c.answer)
		if !strings.Contains(out, "can never be opened") || !strings.Contains(out, c.want) {
			t.Errorf("after %q:\n%s", c.answer, out)
		}
	}
}

// retireOnTerminal gives an answer to the question of keyring retire, and returns what the terminal shows.
func (h *handmade) retireOnTerminal(ring, key, answer string) string {
	retire := fmt.Sprintf("%s keyring retire --lang en --keyring %s --key-id %s", fastProgram(h.t), ring, key)
	cmd := exec.CommandContext(h.t.Context(), "script", "--quiet", "--command", retire, os.DevNull)
	cmd.Env = append(os.Environ(), "XINQIAO_PASSPHRASE=a passphrase for this test")
	cmd.Stdin = strings.NewReader(answer + "\n")
	out, _ := cmd.Output()
	return string(out)
}

// retiresAuthorityKeyAfterRenewal tries to retire the sharing authority's first key at each step of a renewal.
func (h *handmade) retiresAuthorityKeyAfterRenewal() {
	t := h.t
	const ring = "authority/keys.xq"
	h.standing()
	h.run("keyring", "rotate", "--keyring", ring, "--sign", "--enc")
	h.run("pki", "issue", "--ca", "ca", "--dept", "authority", "--keyring", ring, "--out", "authority")
	var keys []keyRow
	noError(t, json.Unmarshal([]byte(h.run("keyring", "show", "--keyring", ring, "-o", "json")), &keys))
	if table := h.run("keyring", "show", "--keyring", ring); strings.Count(table, "unknown") != 2 {
		t.Errorf("the old keys look unused:\n%s", table)
	}
	out := h.retireOnTerminal(filepath.Join(h.dir, ring), keys[0].Key, "no")
	if !strings.Contains(out, "Nobody can replace") || !strings.Contains(out, "cancelled") {
		t.Errorf("without a snapshot:\n%s", out)
	}
	retire := func(row int, flags ...string) []string {
		return append([]string{"keyring", "retire", "--keyring", ring, "--key-id", keys[row].Key}, flags...)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{retire(0, "--standing", "standing.json"), "is in use"},
		{retire(1, "--standing", "standing.json"), "may still need"},
	} {
		if out := h.failure(c.args...); !strings.Contains(out, c.want) {
			t.Errorf("%q: %s", c.args, out)
		}
	}
	h.run("authority", "renew", "--sign-cert", "authority/sign.pem", "--enc-cert", "authority/enc.pem",
		"--standing", "standing.json", "--keyring", ring, "--out", "renewal.xq")
	h.run("member", "submit", "--config", "minzheng/node.yaml", "renewal.xq")
	h.standing()
	h.run(retire(0, "--standing", "standing.json")...)
	h.run(retire(1, "--accept-loss")...) // without --standing
}
