package inquiry

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/policy"
)

func TestIDTokens(t *testing.T) {
	encode := base64.RawURLEncoding.EncodeToString
	var published atomic.Pointer[ed25519.PublicKey]
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if key := published.Load(); r.URL.Path != "/keys" {
			fmt.Fprintf(w, `{"issuer": "https://%s", "jwks_uri": "https://%[1]s/keys",
				"id_token_signing_alg_values_supported": ["EdDSA"]}`, r.Host)
		} else if key != nil {
			fmt.Fprintf(w, `{"keys": [{"kty": "OKP", "crv": "Ed25519", "x": %q}]}`, encode(*key))
		} else {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	defer server.Close()
	rotate := func() ed25519.PrivateKey {
		public, private, _ := ed25519.GenerateKey(nil)
		published.Store(&public)
		return private
	}
	now, self := time.Now(), &local.Member{}
	self.Engine, self.Clock = gm.Emmansun(), func() time.Time { return now }
	s := New(Config{Member: self, Transport: server.Client().Transport})
	portal := policy.Portal{Issuers: []policy.Issuer{{URL: server.URL, ClientID: "portal", Claim: "no"}}}
	// The issuer's clock is slow, and the person authenticated age ago, both in seconds.
	authTime := "auth_time"
	answer := func(c challenge, key ed25519.PrivateKey, slow, age int64) proof {
		issued := now.Unix() - slow
		text := encode([]byte(`{"alg": "EdDSA"}`)) + "." + encode(fmt.Appendf(nil,
			`{"iss": %q, "aud": "portal", "no": "1", "nonce": %q, "iat": %d, "exp": %d, %q: %d}`,
			server.URL, c.nonce(self.Engine), issued, issued+900, authTime, issued-age))
		return proof{Challenge: c, IDToken: text + "." + encode(ed25519.Sign(key, []byte(text))), prompted: true}
	}
	login := func(key ed25519.PrivateKey, slow, age int64) proof {
		return answer(challenge{Random: local.Nonce(), Expires: now.Add(loginLife).Unix()}, key, slow, age)
	}
	want := func(p proof, cause string) {
		t.Helper()
		_, _, err := s.verifyToken(t.Context(), portal, p)
		if (err == nil) != (cause == "") || err != nil && !strings.Contains(err.Error(), cause) ||
			exchange.Is(err, exchange.Unavailable) != (cause == "signing keys") {
			t.Errorf("got %v, want %q", err, cause)
		}
	}
	old := rotate()
	want(login(old, 0, 0), "")
	_, _, err := New(Config{Member: self}).verifyToken(t.Context(), portal, login(old, 0, 0))
	if !exchange.Is(err, exchange.Unavailable) || !strings.Contains(err.Error(), "unknown authority") {
		t.Errorf("without the issuer's CA: %v", err)
	}
	key := rotate()
	want(login(old, 0, 0), "invalid")
	want(login(key, 40, 0), "")
	want(login(key, -240, 0), "")
	want(login(key, 400, 0), "clock")
	want(login(key, -240, 120), "earlier login")
	session := login(key, 0, 7200)
	want(session, "earlier login")
	session.prompted = false
	want(session, "")

	// A holder checks auth_time for a record, however far the centre has backdated the challenge.
	record := func(centre exchange.Dept, backdated time.Duration, age int64) proof {
		p := answer(challenge{Centre: centre, Random: local.Nonce(), Records: "record: 1\n",
			Expires: now.Add(recordsLife - backdated).Unix()}, key, 0, age)
		p.prompted = false
		return p
	}
	want(record(self.Self, 0, 0), "")
	want(record(self.Self, 0, 5), "earlier login")
	want(record("renshe", time.Minute, 50), "")
	want(record("renshe", 0, 50), "earlier login")
	want(record("renshe", 4*time.Minute, 61), "earlier login")
	authTime = "another_claim"
	want(record("renshe", 0, 0), "no auth_time")

	published.Store(nil)
	want(login(key, 0, 0), "signing keys")
	want(session, "")
	now = now.Add(16 * time.Minute)
	want(session, "expired")
}
