//go:build compat

package compat

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// TestNodeChaos kills, upgrades, backs up, restores, moves and adds whole nodes with the operator's commands, while
// departments register and withdraw consents, change a licence and exchange data through the API. It starts from
// the last release, where zhujian has a standby.
func TestNodeChaos(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("CHAOS_SEED"), "1"), 10, 64)
	check(t, err)
	c := &chaos{cluster: bootstrap(t, release), current: current, rand: rand.New(rand.NewPCG(seed, 0)),
		versions: map[string]tree{"minzheng": release, "zhujian": release, "gongan": release}}
	c.start(release, "minzheng", "zhujian", "gongan")
	c.addStandby(release, "zhujian")
	c.load = newLoad(c.cluster, current)
	c.load.start()

	c.inRandomOrder(c.upgrade("minzheng"), c.upgradePair("zhujian"), c.upgrade("gongan"),
		c.killOne("minzheng", "gongan"))
	check(t, enableFeatures(c.shell(current)))
	c.inRandomOrder(c.killOne("minzheng", "zhujian", "gongan"), c.killAll(), c.restore("minzheng"),
		c.restore("zhujian"), c.move("minzheng"), c.move("gongan"), c.join("renshe"))
	c.load.stop()
	c.rollBack("gongan", "renshe")
	c.load.audit()
}

type chaos struct {
	*cluster
	current  tree
	versions map[string]tree // that each node runs
	rand     *rand.Rand
	load     *load
}

// A fault ends with every node ready.
type fault struct {
	name string
	run  func()
}

func (c *chaos) inRandomOrder(faults ...fault) {
	for _, i := range c.rand.Perm(len(faults)) {
		c.load.awaitProgress()
		c.t.Log(faults[i].name)
		faults[i].run()
	}
	c.load.awaitProgress()
}

func (c *chaos) killOne(depts ...string) fault {
	dept := depts[c.rand.IntN(len(depts))]
	return fault{"kill " + dept, func() {
		c.kill(dept)
		c.start(c.versions[dept], dept)
	}}
}

func (c *chaos) killAll() fault {
	return fault{"kill all", func() {
		var all []string
		for dept := range c.processes {
			c.kill(dept)
			all = append(all, dept)
		}
		c.start(c.current, all...)
	}}
}

func (c *chaos) upgrade(dept string) fault {
	return fault{"upgrade " + dept, func() {
		c.stop(dept)
		c.versions[dept] = c.current
		c.start(c.current, dept)
	}}
}

// restore loses a node's disk some time after a backup.
func (c *chaos) restore(dept string) fault {
	return fault{"restore " + dept, func() {
		sh := c.shell(c.current)
		sh.run("xinqiao backup --config %s/node.yaml --out %[1]s.xqb", dept)
		c.load.awaitProgress()
		c.kill(dept)
		c.remove(dept + "/data")
		c.remove(dept + "/vault")
		sh.run("xinqiao restore --config %s/node.yaml --in %[1]s.xqb", dept)
		c.start(c.current, dept)
		c.awaitVote(dept)
	}}
}

func (c *cluster) freeAddresses(n int) []string {
	ports, err := loopback.Claim(n)
	check(c.t, err)
	c.t.Cleanup(func() { check(c.t, ports.Close()) })
	return ports.Addrs
}

// move gives a node new ports, and a host name in place of its IP address.
func (c *chaos) move(dept string) fault {
	return fault{"move " + dept, func() {
		sh, next := c.shell(c.current), c.freeAddresses(2)
		named := strings.NewReplacer("127.0.0.1", "localhost")
		setMember(sh, dept, named.Replace("--raft "+next[0]+" --peer "+next[1]))
		c.stop(dept)
		config, cfg := filepath.Join(c.dir, dept, "node.yaml"), c.config(dept)
		sh.write(dept+"/node.yaml",
			strings.NewReplacer(cfg.Listen.Raft, next[0], cfg.Listen.Peer, next[1]).Replace(readFile(c.t, config)))
		c.start(c.current, dept)
	}}
}

func (c *chaos) join(dept string) fault {
	return fault{"join " + dept, func() {
		sh, addrs := c.shell(c.current), c.freeAddresses(3)
		sh.run("xinqiao init --synthetic --dept %s --name 人社 --name-en Labour --uscc 11990100MB1A000440 "+
			"--raft %s --peer %s --web %s --admin-keys %[1]s-keys", dept, addrs[0], addrs[1], addrs[2])
		sh.run("xinqiao member admit %s/%[1]s.request --ca ca --keyring authority/keys.xq --config zhujian/node.yaml",
			dept)
		sh.run("xinqiao join --config %s/node.yaml --from %[1]s.reply --admin-keys %[1]s-keys", dept)
		c.start(c.current, dept)
	}}
}

// rollBack puts a voter on an older copy of its disk, and starts it before any peer can tell it so. It must stop once
// it learns that it has cosigned more, and work again after xinqiao rejoin.
func (c *chaos) rollBack(dept, spare string) {
	c.t.Log("roll back " + dept)
	data := filepath.Join(c.dir, dept, "data")
	c.stop(spare) // every checkpoint now needs dept's cosignature
	delete(c.processes, spare)
	c.stop(dept)
	check(c.t, exec.Command("cp", "-a", "--sparse=always", data, data+".old").Run())
	c.start(c.current, dept)
	c.load.once()
	c.load.awaitCosigned()
	running := slices.Collect(maps.Keys(c.processes))
	c.stop(running...)
	c.remove(dept + "/data")
	check(c.t, os.Rename(data+".old", data))
	c.launch(c.current, dept)
	wait.For(c.t, dept+" runs alone", func() error { _, err := c.get(dept, "/metrics"); return err })
	others := slices.DeleteFunc(running, func(name string) bool { return name == dept })
	for _, name := range others {
		c.launch(c.current, name) // too few to cosign, so they are not ready yet
	}
	wait.For(c.t, dept+" notices the rollback", func() error { _, err := os.Stat(data + "/forgotten"); return err })
	if err := c.processes[dept].Wait(); err == nil {
		c.t.Fatalf("%s exited with code 0 after a rollback", dept)
	}
	c.shell(c.current).run("xinqiao rejoin --config %s/node.yaml", dept)
	c.start(c.current, dept, spare)
	c.awaitReady(others...)
	c.awaitVote(dept)
}
