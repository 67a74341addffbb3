//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/systemd"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start runs xinqiao in the background with standard error connected to log.
func (h *handmade) start(log *os.File, args ...string) *exec.Cmd {
	h.t.Helper()
	return h.startWith(nil, log, args...)
}

func (h *handmade) startWith(env []string, log *os.File, args ...string) *exec.Cmd {
	h.t.Helper()
	cmd := exec.Command(bin(h.t, "xinqiao"), args...)
	cmd.Dir, cmd.Stderr = h.dir, log
	cmd.Env = append(append(os.Environ(), "XINQIAO_PASSPHRASE=a passphrase for this test"), env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	noError(h.t, cmd.Start())
	noError(h.t, log.Close())
	h.t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd
}

func TestHangupReloads(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	dir := filepath.Join(h.dir, "zhujian")
	config, log := filepath.Join(dir, "node.yaml"), filepath.Join(dir, "node.log")
	original, err := os.ReadFile(config)
	noError(t, err)
	withSystem := func(name string) string {
		return fmt.Sprintf("%ssystems: [{name: %s, token_sm3: %s, scopes: [exchange], expires: %q}]\n", original, name,
			strings.Repeat("ab", 32), "2099-01-01T00:00:00Z")
	}
	hangUp := func() { noError(t, h.processes[demodata.Zhujian].Process.Signal(syscall.SIGHUP)) }
	admits := func(name string) {
		t.Helper()
		wait.For(t, name+" is the only system", func() error {
			var list []admin.Caller
			out := h.run("system", "list", "--config", config, "-o", "json")
			if err := json.Unmarshal([]byte(out), &list); err != nil || len(list) != 1 || list[0].Name != name {
				return fmt.Errorf("%v: %s", err, out)
			}
			return nil
		})
	}

	t.Log("new systems and certificates take effect")
	writeFile(t, config, withSystem("first")+"log_level: debug\n")
	h.run("keyring", "rotate", "--keyring", "zhujian/keys.xq", "--sign", "--enc")
	h.run("pki", "csr", "--dept", "zhujian", "--keyring", "zhujian/keys.xq", "--out", dir, "--host", "127.0.0.1")
	h.run("pki", "renew", "--ca", "issuing", "--dept", "zhujian", "--csr", "zhujian/sign.csr", "--csr",
		"zhujian/enc.csr",
		"--out", dir, "--early")
	h.retiresOnlyUnusedKeys(demodata.Zhujian, func() {
		hangUp()
		untilLogged(t, log, `"reloaded":["systems","certificates","sources"],"failed":[]`)
	})
	untilLogged(t, log, `"changed":true`)
	untilLogged(t, log, `"settings":["log_level"]`)
	admits("first")

	h.retiresAuthorityKeyAfterRenewal()

	t.Log("an invalid configuration changes nothing")
	writeFile(t, config, withSystem("second")+"typo: 1\n")
	hangUp()
	untilLogged(t, log, "reload failed; nothing was changed")
	writeFile(t, config, withSystem("second"))
	admits("first")

	t.Log("an invalid certificate does not hold up the other parts")
	web, err := os.ReadFile(filepath.Join(dir, "web.pem"))
	noError(t, err)
	writeFile(t, filepath.Join(dir, "web.pem"), "garbage")
	hangUp()
	untilLogged(t, log, `"reloaded":["systems","sources"],"failed":["certificates"]`)
	admits("second")
	h.client.CloseIdleConnections()
	h.ready(demodata.Zhujian)
	writeFile(t, filepath.Join(dir, "web.pem"), string(web))

	t.Log("a signal during startup is not lost, and the node outlives its log pipe")
	h.kill(demodata.Zhujian)
	noError(t, os.Remove(config))
	noError(t, syscall.Mkfifo(config, 0o600))
	reader, writer, err := os.Pipe()
	noError(t, err)
	noError(t, reader.Close())
	node := h.start(writer, "serve", "--config", config)
	h.processes[demodata.Zhujian] = node
	starting, err := os.OpenFile(config, os.O_WRONLY, 0) // returns once the node is reading its configuration
	noError(t, err)
	hangUp()
	noError(t, os.Remove(config))
	writeFile(t, config, withSystem("third"))
	_, err = starting.Write(original)
	noError(t, err)
	noError(t, starting.Close())
	h.ready(demodata.Zhujian)
	admits("third")
	noError(t, node.Process.Signal(syscall.SIGTERM))
	noError(t, awaitExit(t, node))

	t.Log("systemd hears of the start, without a quorum, and of reloads; an invalid file is not started again")
	h.kill(demodata.Gongan)
	h.kill(demodata.Minzheng)
	alone := h.startUnit("serve", "--config", config)
	alone.await("READY=1\nSTATUS=the node listens")
	noError(t, alone.process.Process.Signal(syscall.SIGHUP))
	alone.await("RELOADING=1")
	noError(t, alone.process.Process.Signal(syscall.SIGTERM))
	alone.await("READY=1")
	alone.exits(0, `<6>{"time"`)
	writeFile(t, config, string(original)+"typo: 1\n")
	h.startUnit("serve", "--config", config).exits(systemd.ExitConfig, "<3>xinqiao: ")

	t.Log("the key agent reloads too")
	serveKeys := []string{"keyring", "serve", "--keyring", "zhujian/keys.xq", "--socket", "agent/sock"}
	agent := h.startUnit(serveKeys...)
	agent.await("READY=1")
	noError(t, agent.process.Process.Signal(syscall.SIGHUP))
	agent.await("RELOADING=1")
	agent.await("READY=1")
	untilLogged(t, agent.log, "keyring reloaded")
	writeFile(t, filepath.Join(dir, "keys.xq"), "garbage")
	noError(t, agent.process.Process.Signal(syscall.SIGHUP))
	agent.await("the previous keys stay in use")
	noError(t, agent.process.Process.Signal(syscall.SIGTERM))
	agent.exits(0, "the previous keys stay in use")
	h.startUnit(serveKeys...).exits(systemd.ExitConfig, "<3>xinqiao: ")
}
