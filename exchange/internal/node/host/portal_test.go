package host

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckPortal(t *testing.T) {
	on := Listen{Portal: "10.1.0.5:9443"}
	for want, c := range map[string]Config{
		"<nil>":                          {Listen: on},
		"listen.portal is missing":       {Portal: &Portal{}},
		"listen.portal is not host:port": {Listen: Listen{Portal: "9443"}},
		"advertise.portal is missing":    {Listen: Listen{Portal: "0.0.0.0:9443"}},
		"advertise.portal: ":             {Listen: on, Advertise: Listen{Portal: "https://portal.example"}},
		"both or neither":                {Listen: on, Portal: &Portal{Cert: "portal.pem"}},
		"secret_file":                    {Listen: on, Portal: &Portal{Clients: []PortalClient{{Issuer: "city"}}}},
	} {
		if got := fmt.Sprint(checkPortal(c)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	advertised := Config{Listen: on, Advertise: Listen{Portal: "portal.example:443"}}
	if got := PortalURL(advertised); got != "https://portal.example" {
		t.Errorf("the URL is %s", got)
	}
}

func TestOIDCTransport(t *testing.T) {
	t.Parallel()
	issuer := httptest.NewTLSServer(http.NotFoundHandler())
	defer issuer.Close()
	dir := t.TempDir()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw})
	for name, content := range map[string]string{"ca": string(ca), "notepad": "\uFEFF" + string(ca), "empty": "",
		"der": string(issuer.Certificate().Raw)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{"ca": "<nil>", "notepad": "<nil>", "": "unknown authority",
		"empty": "PEM form", "der": "PEM form", "absent": "oidc_ca: open"} {
		c := Config{OIDCCA: name}
		c.resolvePaths(dir)
		transport, err := oidcTransport(c)
		if err == nil {
			var res *http.Response
			if res, err = (&http.Client{Transport: transport}).Head(issuer.URL); err == nil {
				err = res.Body.Close()
			}
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %s", name, err, want)
		}
	}
}
