package node_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/calendar"
)

// clientCertificate writes a certificate from a CA that no node knows.
func clientCertificate(t *testing.T, path string, end time.Time) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{Subject: pkix.Name{CommonName: "archive"},
		NotBefore: nodetest.Now().Add(-time.Hour), NotAfter: end},
		&x509.Certificate{Subject: pkix.Name{CommonName: "the department's CA"}}, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// TestSystemsComeAndGo at a node that has no quorum, for callers that keep their connections and
// resume their sessions.
func TestSystemsComeAndGo(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.Start(t, demodata.Zhujian)
	site, running := n.Site(demodata.Zhujian), n.Nodes[demodata.Zhujian]
	end := nodetest.Now().Add(24 * time.Hour).Truncate(time.Second)
	first := clientCertificate(t, filepath.Join(n.NodeDir(demodata.Zhujian), "first.pem"), end.Add(-time.Hour))
	second := clientCertificate(t, filepath.Join(n.NodeDir(demodata.Zhujian), "second.pem"), end)
	roots := n.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs
	caller := func(cert tls.Certificate, h2 bool) (status func() int) {
		tr := &http.Transport{ForceAttemptHTTP2: h2, TLSClientConfig: &tls.Config{RootCAs: roots,
			Certificates: []tls.Certificate{cert}, ClientSessionCache: tls.NewLRUClientSessionCache(1)}}
		t.Cleanup(tr.CloseIdleConnections)
		return func() int {
			res, err := (&http.Client{Transport: tr}).Get(site.URL + "/api/v1/catalogue")
			if err != nil {
				return 0
			}
			defer res.Body.Close()
			_, _ = io.Copy(io.Discard, res.Body) // so that the connection is kept
			if h2 != (res.ProtoMajor == 2) {
				t.Errorf("the node speaks %s", res.Proto)
			}
			return res.StatusCode
		}
	}
	text := string(mustRead(t, site.Config))
	reload := func(has string) (admin.SystemsChange, error) {
		changed := text
		if has != "" {
			changed = strings.Replace(text, "systems:\n", "systems:\n- {name: archive, scopes: [catalogue], expires: '2999-01-01T00:00:00Z', "+has+"}\n", 1)
		}
		if err := os.WriteFile(site.Config, []byte(changed), 0o600); err != nil {
			t.Fatal(err)
		}
		return running.ReloadSystems(t.Context())
	}
	old, next, thief := caller(first, false), caller(second, true), caller(tls.Certificate{Certificate: first.Certificate, PrivateKey: second.PrivateKey}, false)
	step := func(has string, want admin.SystemsChange, statuses ...int) {
		t.Helper()
		got, err := reload(has)
		if want.File = site.Config; err != nil || !cmp.Equal(got, want) {
			t.Fatalf("%q: %+v, %v", has, got, err)
		}
		if got := []int{old(), next()}; !slices.Equal(got, statuses) {
			t.Errorf("%q: the two certificates get %v, want %v", has, got, statuses)
		}
	}
	archive := []string{"archive"}
	step("", admin.SystemsChange{}, 401, 401)
	step("certificates: [first.pem]", admin.SystemsChange{Added: archive}, 200, 401)
	step("certificates: [first.pem]", admin.SystemsChange{}, 200, 401)
	step("certificates: [first.pem, second.pem]", admin.SystemsChange{Changed: archive}, 200, 200)
	if status := thief(); status != 0 {
		t.Errorf("a certificate without its key gets %d", status)
	}
	if _, err := client.NewMutual(site.URL, roots, first).Once().Catalogue(soon(t), ""); err != nil {
		t.Errorf("the SDK: %v", err)
	}
	if list, err := running.Systems(t.Context()); err != nil || len(list) != 2 || !list[0].Ends.Equal(end) || list[0].Token || !list[1].Token {
		t.Errorf("listed: %+v, %v", list, err)
	}
	_, page := n.Call(t, demodata.Zhujian, "GET", "/metrics", "", nil)
	for what, end := range map[string]time.Time{"systems": end,
		"calendar": calendar.Shipped().KnownUntil(nodetest.Now())} {
		if want := fmt.Sprintf("\nxinqiao_%s_not_after_timestamp_seconds %g\n", what, float64(end.Unix())); !strings.Contains(string(page), want) {
			t.Errorf("the metrics have no%s", want)
		}
	}
	token := ", token_sm3: " + strings.Repeat("a", 64)
	for _, wrong := range []string{"certificates: [none.pem]", "certificates: [web.key]", "certificates: [sign.pem]", "certificates: []" + token, "certificate: second.pem",
		"certificates: [second.pem], token_sm3: '" + strings.Repeat("0", 64) + "'"} {
		if _, err := reload(wrong); err == nil || old() != 200 {
			t.Errorf("%q is taken, or has changed something: %v", wrong, err)
		}
	}
	step("certificates: [second.pem]", admin.SystemsChange{Changed: archive}, 401, 200)
	held := []admin.RestoreHold{{Name: "system:archive", Reason: admin.HoldFormer}}
	step("certificates: [first.pem]", admin.SystemsChange{Refused: archive, Holds: held}, 401, 401)
	step("certificates: [second.pem]", admin.SystemsChange{Added: archive}, 401, 200)
	step("certificates: [first.pem, second.pem]"+token, admin.SystemsChange{Refused: archive, Holds: held}, 401, 401)
	n.confirmHold(t, demodata.Zhujian, "system:archive")
	step("certificates: [second.pem, first.pem]", admin.SystemsChange{Changed: archive, Looser: archive}, 200, 200)
	step("", admin.SystemsChange{Removed: archive}, 401, 401)
	step("certificates: [second.pem]", admin.SystemsChange{Holds: held}, 401, 401)
	n.Stop(t, demodata.Zhujian)
	n.Start(t, demodata.Zhujian)
	if list := got(n.Nodes[demodata.Zhujian].Systems(t.Context()))(t); len(list) != 1 {
		t.Errorf("a restart has admitted the removed system: %+v", list)
	}
}
