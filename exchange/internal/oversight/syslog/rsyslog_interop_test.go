//go:build e2e

package syslog

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

const rsyslogd = "/usr/sbin/rsyslogd"

// rsyslog runs with the manual's configuration.
type rsyslog struct {
	Collector
	t   *testing.T
	dir string
	cmd *exec.Cmd
}

func newRsyslog(t *testing.T, plain bool) *rsyslog {
	if _, err := os.Stat(rsyslogd); err != nil {
		t.Skip("rsyslog is not installed")
	}
	ports, err := loopback.Claim(1)
	ok(t, err)
	t.Cleanup(func() { _ = ports.Close() })
	r := &rsyslog{t: t, dir: t.TempDir(), Collector: Collector{Address: ports.Addrs[0], PlainTCP: plain}}
	host, port, _ := net.SplitHostPort(r.Address)
	page, err := os.ReadFile("../../../../deploy/docs/operate/syslog.md")
	ok(t, err)
	conf := strings.NewReplacer("/etc/rsyslog.d", r.dir, "/var/log", r.dir, `"6514"`,
		fmt.Sprintf("%q address=%q", port, host)).Replace(strings.Split(string(page), "```")[1])
	if plain {
		conf = regexp.MustCompile(`global\([^)]*\)|streamDriver\S*"`).ReplaceAllString(conf, "")
	} else {
		for _, args := range []string{"/CN=ca -out ca.pem -keyout ca.key", "/CN=ca -out other.pem -keyout other.key",
			"/CN=host -out cert.pem -keyout key.pem -CA ca.pem -CAkey ca.key -addext subjectAltName=IP:" + host} {
			cmd := exec.Command("openssl",
				strings.Fields("req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj "+args)...)
			cmd.Dir = r.dir
			ok(t, cmd.Run())
		}
		r.CA, r.Cert, r.Key = r.file("ca.pem"), r.file("cert.pem"), r.file("key.pem")
	}
	ok(t, os.WriteFile(r.file("conf"), []byte(conf), 0o600))
	r.start()
	t.Cleanup(func() { r.stop(syscall.SIGKILL) })
	return r
}

func (r *rsyslog) file(name string) string { return filepath.Join(r.dir, name) }

func (r *rsyslog) start() {
	r.cmd = exec.Command(rsyslogd, "-n", "-iNONE", "-f", r.file("conf"))
	r.cmd.Stderr = r.t.Output()
	ok(r.t, r.cmd.Start())
	wait.For(r.t, "rsyslog listens", func() error {
		conn, err := net.Dial("tcp", r.Address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

func (r *rsyslog) stop(signal syscall.Signal) {
	_ = r.cmd.Process.Signal(signal)
	_ = r.cmd.Wait()
}

// received counts the complete messages of each event.
func (r *rsyslog) received() map[string]int {
	text, _ := os.ReadFile(r.file("xinqiao.log"))
	message := regexp.MustCompile(`<110>1 \S+ zhujian xinqiao - (?:login|access) - \{"id":"([^"]+)[^{]*}\n`)
	ids := map[string]int{}
	for _, m := range message.FindAllSubmatch(text, -1) {
		ids[string(m[1])]++
	}
	return ids
}

func TestInteropRsyslog(t *testing.T) {
	t.Run("TCP", func(t *testing.T) { outages(t, true) })
	t.Run("TLS", func(t *testing.T) { outages(t, false) })
}

func outages(t *testing.T, plain bool) {
	s, r, want := newSite(t), newRsyslog(t, plain), 0
	var f *Forwarder
	var running sync.WaitGroup
	stop := func() {}
	restart := func(c Collector) {
		stop()
		s.cfg.Collector = &c
		f = New(s.cfg)
		f.settle, f.timeout = 50*time.Millisecond, 2*time.Second
		ctx, cancel := context.WithCancel(t.Context())
		running.Go(func() { f.Run(ctx) })
		stop = func() { cancel(); running.Wait() }
	}
	defer func() { stop() }()
	produce := func(n int) {
		for range n {
			s.access("zhujian", "gongan", time.Now())
		}
		ok(t, s.cfg.Acts.Put(&adminlog.Event{Who: "李\n9 <110>1", Kind: "login", Outcome: "succeeded"}))
		want += n + 1
	}
	pending := func() bool { return !f.Status().OldestPending.IsZero() }
	failing := func() bool { return f.Status().Error != "" && pending() }
	complete := func() bool { return len(r.received()) == want && !pending() }

	signals, freezes := []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM}, []func() bool{pending, failing}
	if !plain { // each start generates Diffie-Hellman parameters, which can take seconds
		signals, freezes = signals[:1], nil
	}
	restart(r.Collector)
	for _, signal := range signals {
		before := want
		produce(300)
		wait.Until(t, "the first events", func() bool { return len(r.received()) > before })
		r.stop(signal)
		produce(5)
		restart(r.Collector)
		wait.Until(t, "an error", failing)
		r.start()
		wait.Until(t, "all events after "+signal.String(), complete)
	}
	// The kernel accepts data for a frozen process. Until the kill, that looks like a link that drops everything.
	for _, until := range freezes {
		ok(t, r.cmd.Process.Signal(syscall.SIGSTOP))
		produce(5)
		wait.Until(t, "an attempt", until)
		r.stop(syscall.SIGKILL)
		r.start()
		wait.Until(t, "all events after a freeze", complete)
	}
	stop()
	earlier := r.received()
	if produce(5); !plain {
		for _, c := range []Collector{{CA: r.CA}, {CA: r.file("other.pem"), Cert: r.Cert, Key: r.Key},
			{CA: r.CA, Cert: r.file("other.pem"), Key: r.file("other.key")}} {
			c.Address = r.Address
			restart(c)
			wait.Until(t, "a refused certificate", failing)
			t.Log(f.Status().Error)
		}
	}
	restart(r.Collector)
	wait.Until(t, "all events after a restart", complete)
	for id, n := range r.received() {
		if earlier[id] > 0 && n != earlier[id] {
			t.Fatalf("the restart sent %s again", id)
		}
	}
}
