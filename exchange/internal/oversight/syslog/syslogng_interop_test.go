//go:build e2e

package syslog

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy/misuse"
)

// syslogNG is where .ci/run unpacks Debian's package, which conflicts with rsyslog's.
const syslogNG = "/opt/syslog-ng/usr"

// startSyslogNG runs the manual's source. It writes the parsed fields of each message to the returned file.
func startSyslogNG(t *testing.T) (address, file string) {
	modules, _ := filepath.Glob(syslogNG + "/lib/syslog-ng/[0-9]*")
	if len(modules) == 0 {
		t.Skip("syslog-ng is not installed; see .ci/run")
	}
	ports, err := loopback.Claim(1)
	ok(t, err)
	t.Cleanup(func() { _ = ports.Close() })
	address = ports.Addrs[0]
	host, port, _ := net.SplitHostPort(address)
	page, err := os.ReadFile("../../../../deploy/docs/operate/syslog.md")
	ok(t, err)
	source := strings.Replace(regexp.MustCompile(`network\(port.*\)\)`).FindString(string(page)),
		"port(514)", fmt.Sprintf("ip(%q) port(%s)", host, port), 1)
	dir := t.TempDir()
	file = filepath.Join(dir, "log")
	ok(t, os.WriteFile(dir+"/conf", fmt.Appendf(nil, `@version: current
options { use-dns(no); dns-cache(no); };
log { source { %s; }; destination { file(%q template("$HOST $PROGRAM $LEVEL $MSGID $MSG\n")); }; };
`, source, file), 0o600))
	cmd := exec.CommandContext(t.Context(), syslogNG+"/sbin/syslog-ng", "-F", "--no-caps", "--module-path", modules[0],
		"-f", dir+"/conf", "-R", dir+"/persist", "-p", dir+"/pid", "-c", dir+"/ctl")
	cmd.Env = append(os.Environ(), "LD_LIBRARY_PATH="+filepath.Dir(modules[0]))
	cmd.Stderr = t.Output()
	ok(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // killed with the test's context
	wait.Until(t, "syslog-ng listens", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return address, file
}

func TestInteropSyslogNG(t *testing.T) {
	s := newSite(t)
	address, file := startSyslogNG(t)
	s.cfg.Collector = &Collector{Address: address, PlainTCP: true, Framing: byLine}
	flag := flagWith(1, misuse.OwnRecord)
	flag.Updated = time.Now()
	s.cfg.Flags = slices.Values([]detect.Summary{flag})
	for range 950 {
		s.access("zhujian", "gongan", time.Now())
	}
	ok(t, s.cfg.Acts.Put(&adminlog.Event{Who: "李", Action: "\r\n<110>1 \x00", Kind: "login", Outcome: "succeeded"}))
	for range 2 { // the restart sends only its trailer
		f := New(s.cfg)
		f.settle = 50 * time.Millisecond
		ok(t, f.forward(t.Context(), &batch{Config: s.cfg, limit: maxBatch}, &audit.SyslogStatus{}))
	}
	parsed := regexp.MustCompile(`(?m)^zhujian xinqiao (\w+ \w+) \{.*\}$`)
	wait.For(t, "every event is one parsed message", func() error {
		text, _ := os.ReadFile(file)
		counts := map[string]int{}
		for line := range strings.Lines(string(text)) {
			counts[strings.TrimSpace(parsed.ReplaceAllString(line, "$1"))]++
		}
		if got := fmt.Sprint(counts); got != "map[debug batch:2 info access:950 info login:1 warning flag:1]" {
			return fmt.Errorf("%.1000s", got)
		}
		return nil
	})
}
