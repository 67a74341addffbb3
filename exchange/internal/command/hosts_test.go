//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/testkit/wait"
)

// hostsNetwork joins minzheng, zhujian, renshe and a gateway by a bridge. gongan is on the gateway's private network,
// and the authority has no network. The names of the namespaces start with $N.
const hostsNetwork = `
for host in hub minzheng zhujian renshe gateway gongan authority; do
  ip netns add $N$host
  ip -n $N$host link set lo up
done
ip -n ${N}hub link add name bridge0 up type bridge
for pair in minzheng=5 zhujian=6 gateway=7 renshe=8; do
  host=${pair%=*}
  ip -n ${N}hub link add $host up master bridge0 type veth peer name eth netns $N$host
  ip -n $N$host addr add 10.1.0.${pair#*=}/24 dev eth
  ip -n $N$host link set eth up
  [ $host = gateway ] || ip -n $N$host route add 192.168.7.0/24 via 10.1.0.7
done
ip -n ${N}gateway link add inside up type veth peer name eth netns ${N}gongan
ip -n ${N}gateway addr add 192.168.7.1/24 dev inside
ip -n ${N}gongan addr add 192.168.7.2/24 dev eth
ip -n ${N}gongan link set eth up
ip -n ${N}gongan route add default via 192.168.7.1
ip netns exec ${N}gateway sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
for port in 7443 7444; do
  ip netns exec ${N}gateway socat TCP4-LISTEN:1$port,fork,reuseaddr,nodelay \
    TCP4:192.168.7.2:$port,nodelay &> /dev/null &
done
printf '127.0.0.1 localhost\n10.1.0.6 zhujian.example\n' > hosts
`

// hostShell prepares a shell on one host. No systemd runs in a namespace, so a function starts and stops the node.
const hostShell = `
mount --bind ../hosts /etc/hosts
systemctl() {
  if [ $1 = stop ]; then
    kill $(cat pid)
    while grep -qs '^Threads:.[2-9]\|^Threads:.[0-9][0-9]' /proc/$(cat pid)/status; do sleep 0.1; done
  else
    xinqiao serve --config etc/node.yaml &>> node.log &
    echo $! > pid
  fi
}
`

// hosts are network namespaces, each with its own directory.
type hosts struct {
	terminal
	prefix string
}

func newHosts(t *testing.T) *hosts {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("root: only root creates network namespaces")
	}
	if _, err := exec.LookPath("socat"); err != nil {
		t.Skip("socat: not installed")
	}
	h := &hosts{terminal: newTerminal(t), prefix: fmt.Sprintf("xqh%d", os.Getpid())}
	t.Cleanup(func() {
		if t.Failed() {
			logs, _ := h.try("tail -n 15 */node.log")
			t.Log(logs)
		}
		_, _ = h.try("for ns in $(ls /run/netns | grep ^" + h.prefix + "[a-z]); do " +
			"ip netns pids $ns | xargs -r kill -9; ip netns del $ns; done")
	})
	h.expect("N=" + h.prefix + hostsNetwork)
	return h
}

// script returns what runs commands on a host, with /etc/xinqiao and /var/lib/xinqiao under its directory.
func (h *hosts) script(host, commands string) string {
	dir := filepath.Join(h.dir, host)
	commands = strings.NewReplacer("/etc/xinqiao", dir+"/etc", "/var/lib/xinqiao", dir+"/lib").Replace(commands)
	if host == "authority" {
		commands = "export XINQIAO_PASSPHRASE='the passphrase of the authority'\n" + commands
	}
	writeFile(h.t, filepath.Join(dir, "script"), hostShell+commands)
	return fmt.Sprintf("cd %s; ip netns exec %s%[1]s bash -e script", host, h.prefix)
}

// follow runs the commands of a section of the manual. A host receives only the files that its commands name.
func (h *hosts) follow(text string) {
	h.t.Helper()
	travels := regexp.MustCompile(`\b(\w+\.request|\w+\.reply|inbox\.json|outbox\.json|web\.pem)\b`)
	for _, step := range strings.Split(shellBlocks(text), "# On ")[1:] {
		host, commands, _ := strings.Cut(step, "\n")
		script := h.script(host, commands)
		for _, name := range travels.FindAllString(commands, -1) {
			from := map[string]string{".request": strings.TrimSuffix(name, ".request") + "/etc",
				".reply": "authority", ".json": "zhujian", ".pem": "authority"}[filepath.Ext(name)]
			if name == "outbox.json" {
				from = "authority"
			}
			if from != host {
				h.expect(fmt.Sprintf("cp %s/%s %s", from, name, host))
			}
		}
		if strings.Contains(commands, "pki issue") {
			h.expect("cp minzheng/web.pub authority")
		}
		h.expect(script)
	}
}

// requireHealthy waits until doctor finds that every node reaches every other at the address in want.
func (h *hosts) requireHealthy(want map[string]string) {
	h.t.Helper()
	for host := range want {
		wait.For(h.t, host+" reaches its peers", func() error {
			out, err := h.try(h.script(host, "xinqiao doctor --config /etc/xinqiao/node.yaml --lang en"))
			for peer, addr := range want {
				reached := regexp.MustCompile(`(?m)^ok +peer ` + peer + ` +` + regexp.QuoteMeta(addr) + `$`)
				if err != nil || peer != host && !reached.MatchString(out) || strings.Contains(out, "differs") {
					return fmt.Errorf("%v\n%s", err, out)
				}
			}
			return nil
		})
	}
}

// renewCertificates follows the manual for minzheng. Unlike TestTenYearsOfRenewals, it supplies no passphrase flags.
func (h *hosts) renewCertificates() {
	h.t.Helper()
	_, text, _ := strings.Cut(manualPage(h.t, "operate/renewal"), "\n## A department's certificates")
	text, _, _ = strings.Cut(text, "\n## Root CA")
	text = strings.NewReplacer("--ca issuing", "--ca ca --request-sm3 $(sed -n 's/^Hash: //p' usb/telephone)",
		"renew --request --config /etc/xinqiao/node.yaml",
		"renew --request --config /etc/xinqiao/node.yaml --lang en > usb/telephone").Replace(text)
	h.expect("mkdir usb old; ln -s ../usb minzheng/usb; ln -s ../usb authority/usb; cp minzheng/etc/*.pem old")
	for _, step := range strings.Split(shellBlocks(text), "# On ")[1:] {
		host, commands, _ := strings.Cut(step, "\n")
		h.expect(h.script(host, commands))
	}
	h.expect("for name in web sign enc; do if cmp old/$name.pem minzheng/etc/$name.pem; then exit 1; fi; done")
}

// TestRealHosts follows the manual on four hosts: one has a host name, one is behind a port forward, one joins later,
// and a founding voter moves.
func TestRealHosts(t *testing.T) {
	t.Parallel()
	h := newHosts(t)
	bootstrap, rest, _ := strings.Cut(manualPage(t, "operate/hosts"), "\n## Add departments")
	admit, move, _ := strings.Cut(rest, "\n## Move a node")
	peers := map[string]string{"minzheng": "10.1.0.5:7444", "zhujian": "zhujian.example:7444",
		"gongan": "10.1.0.7:17444"}
	h.follow(bootstrap)
	h.requireHealthy(peers)

	if n := len(regexp.MustCompile(`(?m)^(xinqiao|systemctl) `).FindAllString(shellBlocks(admit), -1)); n > 6 {
		t.Errorf("joining takes %d commands, want at most 6", n)
	}
	h.follow(strings.Replace(admit, "xinqiao authority sign inbox.json", "xinqiao authority sign inbox.json "+
		"--request-sm3 $(xinqiao sm hash ../renshe/etc/renshe.request | cut -c1-64)", 1)) // heard on the telephone
	peers["renshe"] = "10.1.0.8:7444"
	h.requireHealthy(peers)

	h.renewCertificates()

	// renshe misses the move. Afterwards, minzheng's old address is gone.
	h.expect(h.script("renshe", "systemctl stop xinqiao"))
	h.follow(strings.Replace(move, "systemctl start",
		"ip addr flush dev eth; ip addr add 10.1.0.15/24 dev eth; "+
			"ip route add 192.168.7.0/24 via 10.1.0.7\nsystemctl start", 1))
	h.expect(h.script("renshe", "systemctl start xinqiao"))
	peers["minzheng"] = "10.1.0.15:7444"
	h.requireHealthy(peers)

	// The moved voter and the one behind the port forward form a quorum by themselves.
	h.expect(h.script("zhujian", "systemctl stop xinqiao"))
	h.expect(h.script("renshe", "xinqiao member list --config /etc/xinqiao/node.yaml -o json > ../standing.json"))
	h.expect(h.script("authority",
		"xinqiao member set renshe --name 人力社保局 --standing ../standing.json --keyring authority/keys.xq --out "+
			"../order.xq"))
	h.expect(h.script("renshe", "xinqiao member submit --config /etc/xinqiao/node.yaml ../order.xq"), "committed")
	var s governance.Snapshot
	out := h.expect(h.script("renshe", "xinqiao member list --config /etc/xinqiao/node.yaml -o json"))
	if err := json.Unmarshal([]byte(out), &s); err != nil || s.Member("minzheng").Vote != governance.Votes {
		t.Errorf("minzheng after its move: %+v, %v", s.Member("minzheng"), err)
	}
}
