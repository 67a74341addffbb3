//go:build e2e

package command

import (
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"xinqiao/crypto/keyring/sdftest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// startUnit runs a shipped unit's command with the site's paths, and logs to the file of the unit's name.
func (s deviceSite) startUnit(name string, flags ...string) {
	t := s.t
	unit := strings.NewReplacer("/etc/xinqiao/", s.dir+"/", "/var/lib/xinqiao-keyring", s.dir,
		"/run/xinqiao-keyring/agent.sock", s.socket).Replace(read(t, "../../../deploy/systemd/"+name))
	args := strings.Fields(regexp.MustCompile(`(?m)^ExecStart=.*`).FindString(unit))[1:]
	log, err := os.Create(s.path(name))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), append(args, flags...)...)
	cmd.Stderr = log
	if strings.Contains(unit, "\nStandardInput=file:/etc/xinqiao-keyring/passphrase\n") {
		cmd.Stdin = strings.NewReader(read(t, s.path("passphrase")))
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // killed with the test's context
}

func (s deviceSite) awaitLog(name, want string) {
	wait.For(s.t, want, func() error {
		if log := read(s.t, s.path(name)); !strings.Contains(log, want) {
			return errors.New(log)
		}
		return nil
	})
}

// outlastLateDevice brings back first the node, then the agent, then the device, as a power cut may.
func (s deviceSite) outlastLateDevice(c nodetest.Processes) {
	if err := errors.Join(c.Kill(s.t.Context(), s.dept), s.agent.Process.Kill()); err != nil {
		s.t.Fatal(err)
	}
	_ = s.agent.Wait()
	s.run(0, "sm", "keygen", "--out", s.path("recovery.key"), "--pub", s.path("recovery.pub"))
	s.wrap(0, "--recovery", s.path("recovery.pub"))
	s.Inject("SDF_OpenDevice", sdftest.CommFail)
	s.run(1, "serve", "--config", s.path("node.yaml"))
	s.startUnit("xinqiao.service")
	s.awaitLog("xinqiao.service", "waits for its keys")
	s.startUnit("xinqiao-keyring.service", "--device", s.path("device.json"))
	s.awaitLog("xinqiao-keyring.service", "SDR_COMMFAIL")
	s.Inject("SDF_OpenDevice", 0)
	s.awaitLog("xinqiao.service", "node listens")
}
