package server_test

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// certificate is as much of one as the API looks at; package node has real handshakes.
func certificate(name string, from, to time.Duration) *x509.Certificate {
	return &x509.Certificate{Raw: []byte(name), RawSubjectPublicKeyInfo: []byte(name), NotBefore: noon.Add(from), NotAfter: noon.Add(to)}
}

func TestClientCertificates(t *testing.T) {
	t.Parallel()
	type shown = []*x509.Certificate
	valid := func(name string) *x509.Certificate { return certificate(name, -time.Hour, time.Hour) }
	alone, next, bound, signing, gone, nobodys := valid("alone"), valid("next"), valid("bound"), valid("signing"), valid("gone"), valid("nobody's")
	ended, early := certificate("ended", -time.Hour, -time.Second), certificate("early", time.Second, time.Hour)
	r := newRig(t, withKeys(t), func(c *server.Config) {
		scopes, end := []server.Scope{server.ScopeLedger}, noon.Add(time.Hour)
		c.Systems = append(c.Systems, server.System{Name: "alone", Certificates: shown{alone, next, ended, early}, Scopes: scopes, Expires: end},
			server.System{Name: "bound", Certificates: shown{bound}, TokenHash: c.Engine.Sum([]byte("bound")), Scopes: scopes, Expires: end},
			server.System{Name: "signing", Certificates: shown{signing}, Key: newKey(t, 9).Public(), Scopes: scopes, Expires: end},
			server.System{Name: "over", Certificates: shown{gone}, Scopes: scopes, Expires: noon})
	})
	const target = "/api/v1/ledger/entries/7"
	with := func(headers ...string) *http.Request {
		req := httptest.NewRequestWithContext(t.Context(), "GET", target, nil)
		for h := range slices.Chunk(headers, 2) {
			req.Header.Set(h[0], h[1])
		}
		return req
	}
	for name, c := range map[string]struct {
		shown shown
		req   *http.Request
		is    string // "" is refused
	}{
		"alone":                            {shown{alone}, with(), "alone"},
		"while it changes over":            {shown{next}, with(), "alone"},
		"with its token":                   {shown{bound}, with("Authorization", "Bearer bound"), "bound"},
		"with its signature":               {shown{signing}, signedRequest(t, newKey(t, 9), by("signing", 1), "GET", target, ""), "signing"},
		"nobody's, beside a token":         {shown{nobodys}, with("Authorization", "Bearer "+token), "portal"},
		"none":                             {nil, with(), ""},
		"nobody's":                         {shown{nobodys}, with(), ""},
		"another's behind one's own":       {shown{nobodys, alone}, with(), ""},
		"ended":                            {shown{ended}, with(), ""},
		"not begun":                        {shown{early}, with(), ""},
		"of a system that has expired":     {shown{gone}, with(), ""},
		"without its token":                {shown{bound}, with(), ""},
		"without its signature":            {shown{signing}, with(), ""},
		"with a wrong token":               {shown{alone}, with("Authorization", "Bearer wrong"), ""},
		"a stolen token":                   {nil, with("Authorization", "Bearer bound"), ""},
		"a stolen key":                     {nil, signedRequest(t, newKey(t, 9), by("signing", 2), "GET", target, ""), ""},
		"a token stolen by a system":       {shown{alone}, with("Authorization", "Bearer bound"), ""},
		"the token of one that has none":   {shown{alone}, with("Authorization", "Bearer "+token), ""},
		"in a browser, for another's page": {shown{alone}, with("Sec-Fetch-Site", "cross-site"), ""},
	} {
		r.system, c.req.TLS = "", &tls.ConnectionState{PeerCertificates: c.shown}
		if w := r.serve(t, c.req); r.system != c.is || (w.Code == http.StatusUnauthorized) != (c.is == "") {
			t.Errorf("%s: %d as %q, want %q", name, w.Code, r.system, c.is)
		}
	}
	own := signedRequest(t, newKey(t, 9), by("signing", 2), "GET", target, "")
	own.TLS = &tls.ConnectionState{PeerCertificates: shown{signing}}
	if w := r.serve(t, own); w.Code != http.StatusOK {
		t.Errorf("the thief's nonce was noted among the system's: %d", w.Code)
	}
}

// TestAdmit: a change of systems is whole or not at all, and gives nobody a second use of a signature
// or a new allowance.
func TestAdmit(t *testing.T) {
	t.Parallel()
	r := newRig(t, withKeys(t), func(c *server.Config) { c.Systems[1].Rate = 1 })
	all := r.handler.Systems()
	want := func(when string, portal, reader, signer int) {
		t.Helper()
		got := [...]int{r.call(t, "GET", "/api/v1/catalogue", "").Code, r.call(t, "GET", "/api/v1/catalogue", "", "Authorization", "Bearer "+narrow).Code,
			r.serve(t, signedRequest(t, newKey(t, 4), by("both", 1), "GET", "/api/v1/catalogue", "")).Code}
		if want := [...]int{portal, reader, signer}; got != want {
			t.Errorf("%s: %v, want %v", when, got, want)
		}
	}
	one := []*x509.Certificate{certificate("one", 0, time.Hour)}
	for name, more := range map[string][]server.System{
		"name":    {{Name: "reader", Certificates: one, Expires: noon}},
		"token":   {{Name: "twin", TokenHash: all[1].TokenHash, Expires: noon}},
		"TLS key": {{Name: "one", Certificates: one, Expires: noon}, {Name: "twin", Certificates: []*x509.Certificate{{Raw: []byte("twin"), RawSubjectPublicKeyInfo: []byte("one")}}, Expires: noon}},
	} {
		if err := r.handler.Admit(slices.Concat(all[1:], more)); err == nil {
			t.Errorf("two systems have one %s", name)
		}
	}
	want("after changes that were refused", 200, 200, 200)
	if err := r.handler.Admit(all[1:]); err != nil {
		t.Fatal(err)
	}
	want("without the portal", 401, 429, 401)
	if w := r.serve(t, signedRequest(t, newKey(t, 4), by("both", 2), "GET", "/api/v1/catalogue", "")); w.Code != 200 {
		t.Errorf("a new signature: %d", w.Code)
	}
}

// A restored node makes requests wait while it finds out which credentials were revoked.
func TestSystemRemovedWhileRequestWaits(t *testing.T) {
	t.Parallel()
	var r *rig
	r = newRig(t, func(c *server.Config) {
		c.Unavailable = func(server.Scope) *exchange.Error {
			if err := r.handler.Admit(r.handler.Systems()[1:]); err != nil {
				t.Error(err)
			}
			return nil
		}
	})
	if w := r.call(t, "GET", "/api/v1/catalogue", ""); w.Code != http.StatusUnauthorized {
		t.Errorf("got status %d, want 401", w.Code)
	}
}
