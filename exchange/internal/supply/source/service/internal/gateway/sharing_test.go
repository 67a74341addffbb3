package gateway

import (
	"strings"
	"testing"
	"time"
)

// The ciphertexts come from Java: Cipher "AES" with the key of a KeyGenerator whose SHA1PRNG is seeded with the code.
const (
	longKey  = "NvDzjeJhRYDWBEfmmHzSvTbw843iYUWA1gRH5ph80r0wpK4IGY9n92IgJvpKtEhC"
	shortKey = "DIKcFKZN8yYBtujuO8QndA=="
	emptyKey = "MKSuCBmPZ/diICb6SrRIQg=="
)

func TestSharingKey(t *testing.T) {
	t.Parallel()
	s := Signer{Scheme: Sharing, ID: "rid", ServiceID: "sid", Secret: "canary-appkey"}
	// The signature comes from openssl dgst -sha256 -hmac canary-appkey -binary | base64.
	const request = `{"gjgxjhpt_rid":"rid","gjgxjhpt_rtime":"1767312000000","gjgxjhpt_sid":"sid",` +
		`"gjgxjhpt_sign":"DvcD39N7771Ph0RXwvUWJN9UfF2hIy3R7Qcb2tcIR9c="}`
	if got := s.KeyRequest(time.UnixMilli(1767312000000)); string(got) != request {
		t.Errorf("the request is %s", got)
	}
	long := strings.Repeat("0123456789abcdef", 2)
	for encrypted, want := range map[string]string{longKey: long, longKey[:20] + "\r\n" + longKey[20:]: long,
		shortKey: "short", emptyKey: "", "": "", "%": "", longKey[:40]: "", strings.Repeat("A", 64): ""} {
		if got, err := s.DecryptKey(encrypted); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v", encrypted, got, err)
		}
	}
	s.Secret = "another"
	if got, err := s.DecryptKey(longKey); err == nil {
		t.Errorf("another code gives %q", got)
	}
}

func FuzzDecryptKey(f *testing.F) {
	for _, seed := range []string{longKey, shortKey, emptyKey} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, encrypted string) {
		if key, err := (Signer{Secret: "canary-appkey"}).DecryptKey(encrypted); (key == "") == (err == nil) {
			t.Errorf("got %q, %v", key, err)
		}
	})
}
