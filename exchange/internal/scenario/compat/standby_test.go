//go:build compat

package compat

import (
	"fmt"
	"os/exec"
	"path/filepath"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
)

// secondHost names the directory and the process of a department's second host.
func secondHost(dept string) string { return dept + "-2" }

// setMember has the sharing authority change a member.
func setMember(sh shell, dept, flags string) {
	sh.t.Helper()
	check(sh.t, submitChange(sh, "member set "+dept+" "+flags))
}

// addStandby starts a second host. It does not wait for the copy.
func (c *cluster) addStandby(v tree, dept string) {
	sh := c.shell(v)
	addrs := c.freeAddresses(3)
	sh.run("xinqiao standby add --config %s/node.yaml --out %s --address 127.0.0.1 --raft %s --peer %s --web %s",
		dept, secondHost(dept), addrs[0], addrs[1], addrs[2])
	exports := filepath.Join(c.dir, dept, "exports") // they are not replicated
	check(c.t, exec.Command("cp", "-a", exports, filepath.Join(c.dir, secondHost(dept))).Run())
	setMember(sh, dept, fmt.Sprintf("--standby-raft %s --standby-peer %s", addrs[0], addrs[1]))
	c.launch(v, secondHost(dept))
}

// awaitPaired waits until a host serves and the other would take over.
func (c *cluster) awaitPaired(active string) admin.PairStatus {
	c.t.Helper()
	var status admin.PairStatus
	socket := admin.NewClient(c.config(active).Data)
	wait.For(c.t, active+" is active and paired", func() (err error) {
		status, err = admin.StandbyStatus().Call(c.t.Context(), socket, admin.None{})
		if err == nil && (!status.Redundant() || status.This.State != admin.HostActive) {
			return fmt.Errorf("hosts: %+v", status.Hosts())
		}
		return err
	})
	return status
}

// upgradePair upgrades the standby, which takes over when the release's host is killed. The load's open consents must
// work on each host in turn. The department ends on its first host alone.
func (c *chaos) upgradePair(first string) fault {
	return fault{"upgrade the pair of " + first, func() {
		sh := c.shell(c.current)
		second := secondHost(first)
		c.awaitPaired(first)
		c.stop(second)
		c.launch(c.current, second)
		if status := c.awaitPaired(first); status.This.Version == status.Other.Version {
			c.t.Fatalf("both hosts report version %s: raise buildinfo.Version", status.This.Version)
		}
		c.load.awaitProgress()

		c.kill(first)
		c.versions[first] = c.current
		c.launch(c.current, first)
		c.awaitPaired(second)
		c.load.awaitProgress()
		sh.run("xinqiao standby switch --config %s/node.yaml", second)
		c.awaitPaired(first)
		if holds := sh.run("xinqiao hold list --config %s/node.yaml -o json", first); holds != "[]" {
			c.t.Errorf("the upgrade has left holds: %s", holds)
		}

		c.stop(second)
		delete(c.processes, second)
		setMember(sh, first, "--standby-raft= --standby-peer=")
		c.awaitReady(first)
	}}
}
