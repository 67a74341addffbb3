package gateway

import (
	"net/url"
	"regexp"
	"testing"
	"time"
)

// The expected signatures come from openssl dgst -sha256 -hmac secret -binary | base64.
func TestSignatures(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 1, 2, 8, 0, 0, 0, time.FixedZone("", 8*3600))
	u := &url.URL{Path: "/a/b", RawQuery: "b=x+(y)&a1=%E5%BC%A0&a="}
	national := Signer{Scheme: national, ID: "rid", ServiceID: "sid", Secret: "secret"}.Headers("POST", u, at)
	if got := national["gjzwfwpt_sign"]; got != "Fy9OoXD5BOuYMThl8VP4UpvbO2B1rdDwNxQ9sjHMvCE=" {
		t.Errorf("national: %s", got)
	}
	irs := Signer{Scheme: irs, ID: "key", Secret: "secret"}.Headers("GET", u, at)
	if got := irs["X-BG-HMAC-SIGNATURE"]; got != "lcxNrX3BUSnWf5hIG5vleupgcsuOGbuRSPl8uHWgT+8=" {
		t.Errorf("IRS: %s", got)
	}
	tif := Signer{Scheme: tif, ID: "id", Secret: "secret", LowerCase: true}
	first, second := tif.Headers("GET", u, at), tif.Headers("GET", u, at)
	if !regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString(first["x-tif-signature"]) ||
		first["x-tif-nonce"] == second["x-tif-nonce"] {
		t.Errorf("x-tif: %v, then %v", first, second)
	}
}
