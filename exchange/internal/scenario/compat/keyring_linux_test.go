//go:build compat

package compat

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/crypto/keyring/sdftest"
	"xinqiao/exchange/testkit/wait"
)

// TestWrappedKeyring has each release wrap a keyring with a device. This tree must open it with that device, and with
// the recovery key once the device is replaced.
func TestWrappedKeyring(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	for _, release := range releases {
		if release.since("0.3.0") {
			t.Run(release.version, func(t *testing.T) { upgradeWrappedKeyring(t, release, current) })
		}
	}
}

func upgradeWrappedKeyring(t *testing.T, release, current tree) {
	const purpose, secret = "record", "sealed by the release"
	sh := shell{t: t, version: release, dir: t.TempDir(),
		env: []string{"XINQIAO_PASSPHRASE=" + passphrase}}
	sh.run("xinqiao admin key --keyring keys.xq --role owner")
	sh.run("xinqiao sm keygen --out recovery.key --pub recovery.pub")
	wrapWithNewDevice(sh, "first.json", "--recovery recovery.pub")
	released := startAgent(sh, "first.json")
	sealed, err := released.SealLocal(purpose, nil, []byte(secret))
	check(t, err)

	sh.version = current
	upgraded := startAgent(sh, "first.json")
	if !slices.Equal(released.SignKeys(), upgraded.SignKeys()) ||
		!slices.Equal(released.EncKeys(), upgraded.EncKeys()) {
		t.Error("the upgraded agent has other keys than the release's")
	}
	wrapWithNewDevice(sh, "second.json", "--recovery-key recovery.key")
	recovered := startAgent(sh, "second.json")
	for name, agent := range map[string]*keyring.Keyring{"upgraded": upgraded, "recovered": recovered} {
		if opened, err := agent.OpenLocal(purpose, nil, sealed); err != nil || string(opened) != secret {
			t.Errorf("the %s keyring decrypts %q: %v", name, opened, err)
		}
	}
}

func wrapWithNewDevice(sh shell, deviceFile, flags string) {
	device := sdftest.New(sh.t)
	sh.run("xinqiao keyring device bind --device %s --library %s --index 1 --pin-file %s",
		deviceFile, device.Library, device.PINFile)
	sh.run("xinqiao keyring device wrap --keyring keys.xq --device %s %s", deviceFile, flags)
}

// startAgent serves keys.xq until the test ends.
func startAgent(sh shell, deviceFile string) *keyring.Keyring {
	t := sh.t
	dir, err := os.MkdirTemp("", "xq-") // a socket's path must be short
	check(t, err)
	socket := filepath.Join(dir, "agent.sock")
	cmd := sh.command("xinqiao keyring serve --keyring keys.xq --device " + deviceFile + " --socket " + socket)
	cmd.Stderr = t.Output()
	check(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Wait() // killed with the test's context
		check(t, os.RemoveAll(dir))
	})
	var device keyring.Device
	wait.For(t, "the agent listens", func() error {
		device, err = keyring.Dial(socket)
		return err
	})
	agent, err := keyring.New(gm.Emmansun(), device)
	check(t, err)
	t.Cleanup(func() { check(t, agent.Close()) })
	return agent
}
