package node_test

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/loopback"
	"xinqiao/exchange/nodetest/wait"
)

// postHTTP1 posts JSON over HTTP/1.1 as Zhujian's system, with its signature or its token.
func (n *network) postHTTP1(t *testing.T, url string, body []byte, signed, chunked bool) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(soon(t), http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Idempotency-Key", client.NewKey())
	if signed {
		key, err := gm.ParsePrivatePEM(mustRead(t, filepath.Join(n.NodeDir(demo.Zhujian), "counter.key")))
		if err == nil {
			p := httpsig.Params{KeyID: "counter", Created: time.Now(), Expires: time.Now().Add(time.Minute),
				Nonce: client.NewKey()}
			err = httpsig.Sign(gm.Emmansun(), httpsig.NewKey(gm.Emmansun(), key), p, req, body)
		}
		if err != nil {
			t.Fatal(err)
		}
	} else {
		req.Header.Set("Authorization", "Bearer "+n.Site(demo.Zhujian).Token)
	}
	if chunked {
		req.ContentLength, req.TransferEncoding = -1, []string{"chunked"}
	}
	roots := n.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	defer transport.CloseIdleConnections()
	resp, err := transport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(answer)
}

// askInEveryFraming runs an exchange with each combination of authentication and body framing.
func (n *network) askInEveryFraming(t *testing.T, url string, caseNumber exchange.Case) {
	t.Helper()
	consent := n.consent(t, form(demo.Wife(), caseNumber, 5))
	body := inJSON(t, question(demo.Wife(), caseNumber, consent.ID))
	for _, signed := range []bool{false, true} {
		for _, chunked := range []bool{false, true} {
			status, answer := n.postHTTP1(t, url+"/api/v1/exchanges", body, signed, chunked)
			if status != http.StatusOK || !strings.Contains(answer, `"allowed"`) {
				t.Errorf("signed %t, chunked %t: %d %s", signed, chunked, status, answer)
			}
		}
	}
	status, answer := n.postHTTP1(t, url+"/api/v1/exchanges", make([]byte, 64<<10+1), false, true)
	if status != http.StatusRequestEntityTooLarge || !strings.Contains(answer, "XQ-REQ-TOO-LARGE") {
		t.Errorf("over the limit: %d %s", status, answer)
	}
}

func chunkedBodies(t *testing.T, n *network) {
	url := n.Site(demo.Zhujian).URL
	n.askInEveryFraming(t, url, "ZJ-CHUNKED")
	for _, path := range []string{"/login", "/console/logout"} {
		want, _ := n.postHTTP1(t, url+path, []byte("{}"), false, false)
		if got, answer := n.postHTTP1(t, url+path, []byte("{}"), false, true); got != want {
			t.Errorf("%s: %d, but %d with a length: %s", path, got, want, answer)
		}
	}
}

// behindNginx runs deploy/nginx/xinqiao.conf, with only its names, addresses and paths replaced.
func behindNginx(t *testing.T, n *network) {
	nginx, err := exec.LookPath("nginx")
	if err != nil {
		if nginx, err = exec.LookPath("/usr/sbin/nginx"); err != nil {
			t.Skip("nginx is not installed")
		}
	}
	ports, err := loopback.Claim(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ports.Close() })
	dir, cfg, example := t.TempDir(), n.Config(t, demo.Zhujian), string(mustRead(t, "../../deploy/nginx/xinqiao.conf"))
	for placeholder, value := range map[string]string{
		"10.1.0.5:8443": cfg.Listen.Web, "listen 443": "listen " + ports.Addrs[0],
		"xinqiao.zhujian.example": "localhost", "/etc/nginx/xinqiao/web-ca.pem": filepath.Join(dir, "ca.pem"),
		"/etc/nginx/xinqiao/proxy.pem": cfg.Web.Cert, "/etc/nginx/xinqiao/proxy.key": cfg.Web.Key,
	} {
		if !strings.Contains(example, placeholder) {
			t.Fatalf("the example lacks %q", placeholder)
		}
		example = strings.ReplaceAll(example, placeholder, value)
	}
	for _, module := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		example += fmt.Sprintf("%s_temp_path %[1]s;\n", module)
	}
	conf := "daemon off; master_process off; pid nginx.pid; events {} http { access_log off;\n" + example + "}"
	for name, content := range map[string][]byte{"nginx.conf": []byte(conf), "ca.pem": n.WebCA} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), nginx, "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // killed when the test's context ends
	wait.Until(t, "nginx listens", func() bool {
		conn, err := net.Dial("tcp", ports.Addrs[0])
		return err == nil && conn.Close() == nil
	})
	n.askInEveryFraming(t, "https://"+ports.Addrs[0], "ZJ-NGINX")
}
