package server_test

import (
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

func TestChunkedBodies(t *testing.T) {
	t.Parallel()
	const ask, upload = "/api/v1/exchanges", "/api/v1/files/" + someID + "/pieces/0"
	post := func(body string) *http.Request {
		return signedRequest(t, newKey(t, 3), by("signer", 1), "POST", ask, body, "Idempotency-Key", "key-0000-0001")
	}
	get := func(unsignedBody string) *http.Request {
		req := signedRequest(t, newKey(t, 4), by("both", 1), "GET", "/api/v1/catalogue", "")
		req.Body = io.NopCloser(strings.NewReader(unsignedBody))
		return req
	}
	put := func(size int) *http.Request {
		req := httptest.NewRequestWithContext(t.Context(), "PUT", upload, strings.NewReader(strings.Repeat("x", size)))
		req.Header.Set("Authorization", "Bearer "+token)
		req.Header.Set("Content-Type", "application/octet-stream")
		return req
	}
	for name, test := range map[string]struct {
		req  *http.Request
		want int
	}{
		"signed":            {post(question), http.StatusOK},
		"signed, too large": {post(question + strings.Repeat(" ", 64<<10)), http.StatusRequestEntityTooLarge},
		"signed and empty":  {get(""), http.StatusOK},
		"body not signed":   {get("{}"), http.StatusUnauthorized},
		"upload":            {put(exchange.PieceSize), http.StatusOK},
		"upload, too large": {put(exchange.PieceSize + 1), http.StatusRequestEntityTooLarge},
	} {
		test.req.ContentLength, test.req.TransferEncoding = -1, []string{"chunked"}
		if w := newRig(t, withKeys(t)).serve(t, test.req); w.Code != test.want || w.Header().Get("Connection") != "close" {
			t.Errorf("%s: status %d, want %d and a closed connection: %s", name, w.Code, test.want, w.Body)
		}
	}
}

func TestRawRequestSignature(t *testing.T) {
	t.Parallel()
	req := signedRequest(t, newKey(t, 4), by("both", 1), "GET", "/api/v1/catalogue", "")
	sig, err := gm.DecodeSignature([]byte(strings.Split(req.Header.Get("Signature"), ":")[1]))
	if err != nil {
		t.Fatal(err)
	}
	raw := req.Clone(t.Context())
	raw.Header.Set("Signature", "sig1=:"+base64.StdEncoding.EncodeToString(sig[:])+":")
	r := newRig(t, withKeys(t))
	if w := r.serve(t, raw); w.Code != http.StatusOK {
		t.Errorf("r and s: %d %s", w.Code, w.Body)
	}
	if w := r.serve(t, req); problemOf(t, w).Code != exchange.CodeReplay {
		t.Errorf("the same signature again, in DER: %d %s", w.Code, w.Body)
	}
}
