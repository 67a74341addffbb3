//go:build e2e

package command

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// pairShell stands in for systemd. Each host is a directory.
const pairShell = `export XINQIAO_PASSPHRASE='the passphrase of this test'
on() { xinqiao "${@:2}" --config $1/node.yaml; }
start() { xinqiao serve --config $1/node.yaml &>> $1.log & echo $! > $1.pid; }
crash() { kill -9 $(cat $1.pid); rm $1.pid; }
`

// TestStandbyCommands follows the manual's page with real processes.
func TestStandbyCommands(t *testing.T) {
	t.Parallel()
	ports, err := loopback.Claim(12)
	if err != nil {
		t.Fatal(err)
	}
	sh := newTerminal(t)
	t.Cleanup(func() {
		if logs, _ := sh.try("tail -n 15 *.log; kill -9 $(cat *.pid)"); t.Failed() {
			t.Log(logs)
		}
		_ = ports.Close()
	})
	ok := func(script string, want ...string) { t.Helper(); sh.expect(pairShell+script, want...) }
	fails := func(script string, want ...string) { t.Helper(); sh.expect("!"+pairShell+script, want...) }
	await := func(script, want string) {
		t.Helper()
		wait.For(t, script+" prints "+want, func() error {
			if out, _ := sh.try(pairShell + script); !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
				return fmt.Errorf("got %s", out)
			}
			return nil
		})
	}
	at := func(i int) string {
		return fmt.Sprintf("127.0.0.1 --raft %s --peer %s --web %s",
			ports.Addrs[3*i], ports.Addrs[3*i+1], ports.Addrs[3*i+2])
	}
	for i, dept := range []string{"minzheng", "zhujian", "gongan"} {
		ok("d=" + dept + "; xinqiao init --dept $d --name $d --name-en $d --uscc 11990100MB1A000221 " +
			"--admin-keys $d-keys --host " + at(i))
	}
	ok(`xinqiao pki init --dir ca --name root; xinqiao manual config/baseline.yaml > baseline.yaml
xinqiao genesis */*.request --origin city.example/ledger --baseline baseline.yaml --ca ca --keyring authority/keys.xq
for d in minzheng zhujian gongan; do on $d join --from $d.reply --admin-keys $d-keys; start $d; done`)
	await("on minzheng status", "minzheng, ready")
	await("on minzheng assess", "没有备用主机")
	fails("on minzheng standby status", "no second host")
	fails("on minzheng standby add --out standby --address 127.0.0.1", "already an address of minzheng")

	setup, _, _ := strings.Cut(manualPage(t, "operate/standby"), "\n## What is replicated")
	setup = shellBlocks(setup)
	if n := len(regexp.MustCompile(`(?m)^\w`).FindAllString(setup, -1)); n > 6 {
		t.Errorf("a standby takes %d commands, want at most 6", n)
	}
	raft, peer := ports.Addrs[9], ports.Addrs[10]
	ok(strings.NewReplacer("10.1.0.25:7443", raft, "10.1.0.25:7444", peer, "10.1.0.25", at(3),
		"/etc/xinqiao/", "minzheng/", "/etc/xinqiao", "second",
		"systemctl enable --now xinqiao", "start second").Replace(setup),
		"private keys", "--standby-peer "+peer, "host 2: raft "+raft)
	await("on second status", "ready to take over This host 2, standby, paired")
	ok("on second standby status -o json; on second member list", `"paired": true`, "minzheng/2")
	await("on minzheng assess", "【运营方负责】8.1.4.9 b)")
	fails("on second assess", "run the command on the active host")
	fails("on second standby switch", "run the command on the active host")
	fails("on second standby promote --accept-loss --lang zh", "无须丢失数据")

	const sign = "xinqiao member set --standing standing.json --keyring authority/keys.xq --out order.xq "
	ok("on second member list -o json > standing.json;"+sign+"minzheng --name 民政局", "host 2: raft "+raft)
	ok("rm order.xq") // it is not submitted, so no other change may replace it
	fails(sign+"zhujian --peer "+peer, "already an address of minzheng")
	fails(sign+"minzheng --standby-peer ''", "both empty")

	ok("on minzheng standby switch", "host 2 is active")
	await("on minzheng status", "ready to take over")
	ok("on minzheng doctor --lang en", "ok standby host 1, standby")
	ok("on zhujian doctor --lang en", "ok peer minzheng "+peer)
	ok("on minzheng backup --out standby.xqb")

	ok("crash minzheng")
	await("on second standby status -o json", `"paired": false`)
	ok("on second doctor --lang en", "warn standby the hosts are not paired")
	await("on second assess", "【不符合】8.1.4.9 b)")
	fails("on minzheng backup --out stale.xqb", "a stopped standby")
	ok("on second standby add --out first --address "+strings.Replace(at(0), "127.0.0.1", "new.example", 1),
		"member set minzheng --raft new.example:", "certificate does not name new.example")

	ok("crash second; start minzheng")
	await("on minzheng standby status", "1, incomplete, NOT PAIRED")
	fails("on minzheng standby promote", "complete until", "--accept-loss")
	fails("on minzheng standby status", "1, incomplete")
	ok("on minzheng standby promote --accept-loss", "host 1 is active", "xinqiao hold list")
}
