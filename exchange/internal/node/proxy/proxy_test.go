package proxy_test

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"xinqiao/exchange/internal/node/proxy"
)

// seen returns the address, host and certificate that a handler sees, or the refusal.
func seen(t testing.TB, peer string, header ...string) string {
	trust, err := proxy.New([]string{"10.0.0.0/28", "fd00::1"}, "client-cert")
	if err != nil {
		t.Fatal(err)
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "https://node/", nil)
	r.RemoteAddr = peer
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Add(name, value)
	}
	trust.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %s", r.RemoteAddr, r.Host)
		for _, c := range r.TLS.PeerCertificates {
			fmt.Fprintf(w, " %s", c.Raw)
		}
	})).ServeHTTP(w, r)
	if r.TLS.PeerCertificates != nil {
		t.Error("the certificate stayed on the connection")
	}
	return w.Body.String()
}

func TestHeaders(t *testing.T) {
	der := strings.Repeat("\xfb\xef\xff", 40) // its base64 has + and /
	b64 := base64.StdEncoding.EncodeToString([]byte(der))
	text := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte(der)}))
	const forwarded, certificate = "X-Forwarded-For: ", "Client-Cert: "
	for want, requests := range map[string][]string{
		"192.0.2.1:0 node": {forwarded + "192.0.2.1", forwarded + "192.0.2.1:80", forwarded + "::ffff:192.0.2.1",
			forwarded + "junk, 10.0.0.3, 192.0.2.1,10.0.0.2", forwarded + "192.0.2.9\n" + forwarded + "192.0.2.1"},
		"[2001:db8::1]:0 node": {forwarded + "2001:db8::1%x", forwarded + "[2001:db8::1]",
			forwarded + "[2001:db8::1]:4"},
		":1 node": {"Forwarded: for=192.0.2.1", "X-Real-IP: 192.0.2.1", "X-Forwarded-Proto: HTTPS, http", certificate,
			certificate + "(null)"},
		":1 gw:444": {"X-Forwarded-Host: gw:444", "X-Forwarded-Host: gw:444, inner"},
		":1 node " + der: {certificate + b64, certificate + ":" + b64 + ":", certificate + url.PathEscape(text),
			certificate + url.QueryEscape(text), certificate + strings.ReplaceAll(text, "\n", " ")},
		"the client's IP address\n": {forwarded + "192.0.2.1, unknown"},
		"encrypted connection\n":    {"X-Forwarded-Proto: http"},
		"optional port\n":           {"X-Forwarded-Host: https://gw/"},
		"the client's value\n": {certificate + "CN=x", certificate + "%", certificate + b64 + "\n" + certificate,
			certificate + url.PathEscape(text+text)},
	} {
		for _, request := range requests {
			header := strings.Split(request, "\n")
			for _, peer := range []string{"10.0.0.15:1", "[::ffff:10.0.0.1]:1", "[fd00::1%eth0]:1"} {
				if got := seen(t, peer, header...); !strings.HasSuffix(got, want) {
					t.Errorf("%q from %s: got %q, want %q", request, peer, got, want)
				}
			}
			if got := seen(t, "10.0.0.16:1", header...); got != "10.0.0.16:1 node" {
				t.Errorf("%q from an untrusted peer: got %q", request, got)
			}
		}
	}
}

func TestBadSettings(t *testing.T) {
	for address, want := range map[string]string{"gateway": "want an IP", "10.0.0.1:443": "want an IP",
		"": "want an IP", "0.0.0.0/0": "every client", "::/0": "every client",
		"10.0.0.1/8": "ambiguous", "::1": "not a header name"} {
		if _, err := proxy.New([]string{address}, "X-Cert:"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", address, err, want)
		}
	}
}

// Whatever a client writes before the gateway's entry, it cannot choose its address.
func FuzzHeaders(f *testing.F) {
	f.Add("10.0.0.2, [", ":AAAA:")
	f.Fuzz(func(t *testing.T, forged, certificate string) {
		got := seen(t, "10.0.0.1:1", "X-Forwarded-For: "+forged+", 192.0.2.1", "Client-Cert: "+certificate)
		if !strings.HasPrefix(got, "192.0.2.1:0 ") && !strings.Contains(got, "must hold one certificate") {
			t.Error(got)
		}
	})
}
