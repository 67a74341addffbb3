//go:build e2e

package node_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/server"
)

func TestOutsideClients(t *testing.T) {
	t.Parallel()
	n := foundOnRealClock(t)
	g := newGateway(t, n)
	n.play(t, []scenario{
		{"prometheus", scrapedByPrometheus},
		{"API and events behind nginx", g.api},
		{"client certificates behind nginx", g.certificates},
		{"console behind nginx", g.console},
		{"portal behind nginx", g.portalLimits},
		{"TLS versions", tlsVersions},
		{"curl and openssl", curlAndOpenSSL},
		{"a module of one's own", ownModule},
	}, g.configure)
}

// gateway is nginx in front of Zhujian's node and of the portal.
type gateway struct {
	web, portal, dir string
	configure        func(*host.Config)
}

const gatewayName = "xinqiao.zhujian.example"

func newGateway(t *testing.T, n *network) *gateway {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	g := &gateway{dir: t.TempDir()}
	var systems []host.System
	for name, key := range map[string]string{"p256": "ec -pkeyopt ec_paramgen_curve:P-256", "sm2": "sm2 -sm3"} {
		args := fmt.Sprintf("req -x509 -nodes -subj /CN=%[1]s -out %[1]s.pem -keyout %[1]s.key -newkey %s", name, key)
		cmd := exec.Command("openssl", strings.Fields(args)...)
		cmd.Dir = g.dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		systems = append(systems, host.System{Name: name, Certificates: []string{g.file(name + ".pem")},
			Scopes: []server.Scope{server.ScopeCatalogue}, Expires: n.Config(t, demodata.Zhujian).Systems[0].Expires})
	}
	if err := os.WriteFile(g.file("ca.pem"), n.WebCA, 0o600); err != nil {
		t.Fatal(err)
	}
	cfg := n.Config(t, demodata.Zhujian)
	g.web, g.portal = e2etest.Nginx{Web: cfg.Listen.Web, Portal: n.Config(t, demodata.Renshe).Listen.Portal,
		Cert: cfg.Web.Cert, Key: cfg.Web.Key, WebCA: g.file("ca.pem"), ClientsCA: g.file("p256.pem")}.Start(t)
	g.configure = func(c *host.Config) {
		if c.TrustedProxies = []string{e2etest.NginxSource}; c.Department == demodata.Zhujian {
			c.Web.MinTLS, c.Web.ProxyHost, c.Web.ProxyCertHeader = "1.2", gatewayName, "X-Client-Cert"
			c.Systems = append(c.Systems, systems...)
		}
	}
	return g
}

func (g *gateway) file(name string) string { return filepath.Join(g.dir, name) }

// A visitor connects from a loopback address of its own, and resolves every name to 127.0.0.1.
type visitor struct{ *http.Client }

func (n *network) visitor(t *testing.T, from string, certificates ...tls.Certificate) visitor {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	transport := &http.Transport{TLSClientConfig: &tls.Config{ServerName: "localhost", Certificates: certificates,
		RootCAs: n.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs},
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) {
			_, port, _ := net.SplitHostPort(addr)
			return dialer.DialContext(ctx, "tcp", "127.0.0.1:"+port)
		}}
	t.Cleanup(transport.CloseIdleConnections)
	jar, _ := cookiejar.New(nil)
	return visitor{&http.Client{Transport: transport, Jar: jar}}
}

// send gets a page, or posts a form if there is one. header alternates names and values.
func (v visitor) send(t *testing.T, address, form string, header ...string) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(soon(t), http.MethodGet, address, strings.NewReader(form))
	if err != nil {
		t.Fatal(err)
	}
	if form != "" {
		req.Method, header = http.MethodPost, append(header, "Content-Type", "application/x-www-form-urlencoded")
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := v.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = resp.Body.Close() })
	return resp
}

func (v visitor) expect(t *testing.T, status int, address, form string, header ...string) string {
	t.Helper()
	resp := v.send(t, address, form, header...)
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != status {
		t.Fatalf("%s: %d, %v, want %d: %.300s", address, resp.StatusCode, err, status, body)
	}
	return string(body)
}

func (g *gateway) api(t *testing.T, n *network) {
	v := n.visitor(t, "127.0.0.3")
	stream := v.send(t, g.web+"/api/v1/events/stream", "", "Authorization", "Bearer "+n.Site(demodata.Zhujian).Token)
	consent := n.consent(t, form(demo.Wife(), "ZJ-STREAM", 5))
	if _, err := n.Clients[demodata.Zhujian].Withdraw(soon(t), consent.ID, handler,
		"withdrawn-by-subject"); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(stream.Body); !strings.Contains(lines.Text(), consent.ID); {
		if !lines.Scan() {
			t.Fatalf("the stream ended without the withdrawal: %s, %v", stream.Status, lines.Err())
		}
	}
	n.askInEveryFraming(t, g.web, "ZJ-NGINX")
	v.expect(t, http.StatusOK, g.web+"/docs", "")
	v.expect(t, http.StatusNotFound, g.web+"/metrics", "")
}

func (g *gateway) certificates(t *testing.T, n *network) {
	own, err := cert.WebKeyPair(mustRead(t, g.file("p256.pem")), mustRead(t, g.file("p256.key")))
	if err != nil {
		t.Fatal(err)
	}
	proxied, direct := g.web+"/api/v1/catalogue", n.Site(demodata.Zhujian).URL+"/api/v1/catalogue"
	for _, address := range []string{proxied, direct} {
		n.visitor(t, "127.0.0.3", own).expect(t, http.StatusOK, address, "")
	}
	for _, name := range []string{"p256.pem", "sm2.pem"} {
		header := []string{"X-Client-Cert", url.PathEscape(string(mustRead(t, g.file(name)))),
			"X-Forwarded-For", e2etest.NginxSource}
		for _, address := range []string{proxied, direct} {
			n.visitor(t, "127.0.0.3").expect(t, http.StatusUnauthorized, address, "", header...)
		}
		n.visitor(t, e2etest.NginxSource).expect(t, http.StatusOK, direct, "", header...)
	}
	// The gateway's own certificate does not authenticate its clients.
	n.visitor(t, e2etest.NginxSource, own).expect(t, http.StatusUnauthorized, direct, "")
}

func (g *gateway) console(t *testing.T, n *network) {
	const forged = "203.0.113.9"
	site, officer := n.Site(demodata.Zhujian), n.visitor(t, "127.0.0.4")
	for from, address := range map[string]string{"127.0.0.5": g.web, "127.0.0.6": site.URL} {
		n.visitor(t, from).expect(t, http.StatusForbidden, address+"/console/login", "code=x",
			"X-Forwarded-For", forged)
	}
	site.URL = strings.Replace(g.web, "127.0.0.1", "another-node.example", 1)
	if _, err := site.LogIn(soon(t), officer.Client, exchange.AuditAdmin); err == nil {
		t.Error("a login that was signed for another node was accepted")
	}
	site.URL = strings.Replace(g.web, "127.0.0.1", gatewayName, 1)
	link, err := site.LogIn(soon(t), officer.Client, exchange.AuditAdmin)
	if err != nil {
		t.Fatal(err)
	}
	login, code, _ := strings.Cut(link, "?")
	officer.expect(t, http.StatusForbidden, login, code, "Origin", "https://x.example", "X-Forwarded-Host", "x.example")
	officer.expect(t, http.StatusOK, login, code, "Origin", site.URL)
	officer.expect(t, http.StatusOK, site.URL+"/signing", "{}")
	page := officer.expect(t, http.StatusOK, site.URL+"/console/adminlog", "")
	for address, want := range map[string]bool{"127.0.0.4": true, "127.0.0.5": true, "127.0.0.6": true, forged: false,
		e2etest.NginxSource: false} {
		if strings.Contains(page, address) != want {
			t.Errorf("%s is among the audit events: %t", address, !want)
		}
	}
	if bytes.Contains(n.Log.Bytes(), []byte(forged)) {
		t.Error("the forged address was logged")
	}
}

// portalLimits uses up one visitor's requests under changing forged addresses. Other visitors are still served.
func (g *gateway) portalLimits(t *testing.T, n *network) {
	for from, address := range map[string]string{"127.0.0.7": g.portal, "127.0.0.8": n.Portal} {
		v := n.visitor(t, from)
		for i := range 120 {
			v.expect(t, http.StatusNotFound, address+"/api/v1/none", "", "X-Forwarded-For", fmt.Sprint("203.0.113.", i))
		}
		v.expect(t, http.StatusTooManyRequests, address+"/login", "", "X-Forwarded-For", "203.0.113.200")
	}
	n.visitor(t, "127.0.0.9").expect(t, http.StatusOK, g.portal+"/language", "lang=en", "Origin", g.portal)
}

func tlsVersions(t *testing.T, n *network) {
	const gcm, cbc = tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA
	for _, c := range []struct {
		dept           exchange.Dept
		version, suite uint16
		accepted       bool
	}{
		{demodata.Zhujian, tls.VersionTLS12, gcm, true}, {demodata.Zhujian, tls.VersionTLS12, cbc, false},
		{demodata.Zhujian, tls.VersionTLS11, cbc, false}, {demodata.Minzheng, tls.VersionTLS12, gcm, false},
	} {
		config := n.HTTP.Transport.(*http.Transport).TLSClientConfig.Clone()
		config.MinVersion, config.MaxVersion, config.CipherSuites = c.version, c.version, []uint16{c.suite}
		conn, err := tls.Dial("tcp", n.Config(t, c.dept).Listen.Web, config)
		if (err == nil && conn.Close() == nil) != c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
