package client_test

import (
	"bytes"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"xinqiao/exchange/client"
)

// TestReadableFileDoesNotResume: two readable copies differ, so parts of them must never be joined.
func TestReadableFileDoesNotResume(t *testing.T) {
	t.Parallel()
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Range") != "" {
			t.Error("the client asked for the rest")
		}
		w.Header().Set("Content-Type", "application/zip")
		w.Header().Set("Content-Length", "8")
		_, _ = io.WriteString(w, "ab")
	}))
	defer node.Close()
	ca := x509.NewCertPool()
	ca.AddCert(node.Certificate())
	var got bytes.Buffer
	if n, err := client.New(node.URL, ca, "token").ReadableFile(t.Context(), someID, "scan", &got); err == nil ||
		n != 2 {
		t.Errorf("%d bytes: %v", n, err)
	}
}
