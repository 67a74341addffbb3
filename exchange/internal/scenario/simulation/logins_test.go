//go:build long && !race

package simulation

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"time"
)

// An issuer is the city's identity provider. Its authorization code is the number of the person and the nonce.
type issuer struct {
	url  string
	key  ed25519.PrivateKey
	now  func() time.Time
	used sync.Map // codes
}

func (s *simulation) startIssuer() {
	s.issuer = &issuer{key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), now: s.Now}
	server := httptest.NewServer(s.issuer)
	s.t.Cleanup(server.Close)
	s.issuer.url = server.URL
}

func (i *issuer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	encode := base64.RawURLEncoding.EncodeToString
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case "/keys":
		fmt.Fprintf(w, `{"keys": [{"kty": "OKP", "crv": "Ed25519", "x": %q}]}`, encode(i.key[ed25519.SeedSize:]))
	case "/token":
		if _, used := i.used.LoadOrStore(r.FormValue("code"), true); used {
			http.Error(w, `{"error": "invalid_grant"}`, http.StatusBadRequest)
			return
		}
		number, nonce, _ := strings.Cut(r.FormValue("code"), ".")
		now := i.now().Unix()
		token := encode([]byte(`{"alg": "EdDSA"}`)) + "." + encode(fmt.Appendf(nil,
			`{"iss": %q, "aud": "portal", "no": %q, "nonce": %q, "exp": %d, "iat": %d, "auth_time": %[5]d}`,
			i.url, number, nonce, now+900, now))
		fmt.Fprintf(w, `{"access_token": "none", "token_type": "Bearer", "id_token": "%s.%s"}`, token,
			encode(ed25519.Sign(i.key, []byte(token))))
	default:
		fmt.Fprintf(w, `{"issuer": %q, "jwks_uri": "%[1]s/keys", "authorization_endpoint": "%[1]s/authorize",
			"token_endpoint": "%[1]s/token", "id_token_signing_alg_values_supported": ["EdDSA"]}`, i.url)
	}
}

// visit opens one of the portal's pages for browsers, which must show no value.
func (s *simulation) visit(b *browser, path string) page {
	p := b.get(path).ok()
	s.observeNone("the portal", p.body)
	route, _, _ := strings.Cut(path, "?")
	s.called["portal GET "+route] = true
	return p
}

// beginLogin has a browser go to the issuer, and returns the address to which the issuer sends a person back.
func (s *simulation) beginLogin(b *browser, p person) string {
	const path = "/login/oidc/city"
	var asked url.Values
	b.client.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		asked = r.URL.Query()
		return http.ErrUseLastResponse
	}
	if got := b.get(path); asked == nil {
		check(got)
	}
	b.client.CheckRedirect = nil
	s.called["portal GET "+path] = true
	return path + "/callback?" +
		url.Values{"state": {asked.Get("state")}, "code": {p.id + "." + asked.Get("nonce")}}.Encode()
}

// logInAndOut logs a person in through the issuer. Neither another browser nor an ended session gets their list.
func (s *simulation) logInAndOut(st step) {
	b := s.register(st, "consent", longLife)
	s.sync()
	own := s.browse(s.Portal)
	own.get("/api/v1/login").ok().first(`"code": ?"(city)"`)
	s.visit(own, "/login/key")
	s.visit(own, "/login/counter")
	back := s.beginLogin(own, st.person)
	thief := s.browse(s.Portal)
	s.beginLogin(thief, st.other)
	thief.get(back)
	s.requireLoggedOut(thief, b, "another browser has finished a login")

	for _, path := range []string{back, "/", "/acting",
		"/corrections/new?" + url.Values{"holder": {police}, "item": {items()[0].name}}.Encode()} {
		s.observeMasked("the portal", s.visit(own, path).body)
	}
	s.visit(own, "/consents").first("(" + b.number + `)\b`)
	address := must(url.Parse(s.Portal))
	thief.client.Jar.SetCookies(address, own.client.Jar.Cookies(address))
	own.post("/logout", nil).ok()
	s.requireLoggedOut(thief, b, "a cookie outlasts the logout")

	app := s.citizen(map[string]any{"method": "demo", "subject": st.person.id})
	app.postJSON("/api/v1/logout", struct{}{}).ok()
	if got := app.get("/api/v1/consents"); got.status != http.StatusUnauthorized {
		s.violate(revoked, "a token outlasts the logout", got)
	}
}

func (s *simulation) requireLoggedOut(visitor *browser, b *basis, reason string) {
	s.prohibited++
	if got := visitor.get("/consents"); strings.Contains(got.body, b.number) || !strings.HasPrefix(got.path, "/login") {
		s.violate(entitled, reason, got)
	}
}
