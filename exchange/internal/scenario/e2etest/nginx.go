package e2etest

import (
	"cmp"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/deploy"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
)

// NginxSource is the address from which Nginx connects to the nodes. Tests connect from other addresses.
const NginxSource = "127.0.0.2"

// Nginx runs deploy/nginx/xinqiao.conf with its placeholders replaced, and with only TLS 1.2 on both sides.
type Nginx struct {
	Web, Portal string // the nodes' listeners; Portal is optional
	Cert, Key   string // files of the gateway's certificate
	WebCA       string // file of the nodes' CA
	ClientsCA   string // file of the client certificates' CA; optional
	Dir         string // receives the logs; optional
}

// Start runs nginx until the test ends, and returns the URLs that lead to Web and Portal.
func (n Nginx) Start(t *testing.T) (web, portal string) {
	t.Helper()
	nginx, err := exec.LookPath("nginx")
	if err != nil {
		if nginx, err = exec.LookPath("/usr/sbin/nginx"); err != nil {
			t.Skip("nginx is not installed")
		}
	}
	ports, err := loopback.Claim(2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ports.Close() })
	example, err := fs.ReadFile(deploy.Manual(), "nginx/xinqiao.conf")
	if err != nil {
		t.Fatal(err)
	}
	const etc = "/etc/nginx/xinqiao/"
	dir := cmp.Or(n.Dir, t.TempDir())
	conf := strings.Replace(string(example), "listen 443", "listen "+ports.Addrs[0], 1)
	for placeholder, value := range map[string]string{
		"10.1.0.5:8443": n.Web, "10.1.0.5:9443": cmp.Or(n.Portal, n.Web), "listen 443": "listen " + ports.Addrs[1],
		"node.zhujian.example": "localhost", "TLSv1.2 TLSv1.3": "TLSv1.2", "/var/log/nginx": dir,
		etc + "web-ca.pem": n.WebCA, etc + "clients-ca.pem": cmp.Or(n.ClientsCA, n.WebCA),
		etc + "proxy.pem": n.Cert, etc + "proxy.key": n.Key, etc + "portal.pem": n.Cert, etc + "portal.key": n.Key,
	} {
		if !strings.Contains(conf, placeholder) {
			t.Fatalf("the example lacks %q", placeholder)
		}
		conf = strings.ReplaceAll(conf, placeholder, value)
	}
	for _, module := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		conf += fmt.Sprintf("%s_temp_path %[1]s;\n", module)
	}
	conf = fmt.Sprintf("daemon off; master_process off; pid nginx.pid; events {}\n"+
		"error_log stderr; error_log error.log; http { access_log off; proxy_bind %s;\n%s}", NginxSource, conf)
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), nginx, "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // killed when the test's context ends
	for _, addr := range ports.Addrs {
		wait.Until(t, "nginx listens", func() bool {
			conn, err := net.Dial("tcp", addr)
			return err == nil && conn.Close() == nil
		})
	}
	return "https://" + ports.Addrs[0], "https://" + ports.Addrs[1]
}
