//go:build e2e && !race

package node_test

import (
	"crypto/tls"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// hostWithFault is one of a pair's hosts. Its responses give its fault as its name.
func hostWithFault(t *testing.T, fault string) *httptest.Server {
	ended := t.Context().Done()
	probes := make(chan struct{}, 100)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		probe := r.URL.Path == "/readyz"
		switch {
		case r.URL.Path == "/api/warm", fault == "none":
			_, _ = io.Copy(io.Discard, r.Body)
		case probe && fault == "slow":
			probes <- struct{}{}
		case probe && fault == "slow-unready":
			probes <- struct{}{}
			w.WriteHeader(http.StatusServiceUnavailable)
		case strings.HasPrefix(fault, "slow"):
			for range 3 {
				select {
				case <-probes:
				case <-ended:
				}
			}
		case fault == "busy", probe && fault == "disk":
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.URL.Path == "/api/half":
			_, _ = io.WriteString(w, "{")
			_ = http.NewResponseController(w).Flush()
			<-ended
		default:
			<-ended
		}
		_, _ = io.WriteString(w, `{"code": "XQ-NODE-BUSY", "host": "`+fault+`"}`)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	if fault == "handshake" {
		server.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			<-ended
			return nil, io.EOF
		}}
	}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

// TestJavaChangesHosts runs testdata/Failover.java, which allows each call 30 seconds.
func TestJavaChangesHosts(t *testing.T) {
	t.Parallel()
	java := buildJava(t)
	cases := []struct{ first, second, call, want string }{
		{"silent", "none", "GET /api/v1/events?wait=30", "none"},
		{"silent", "none", "GET /api/half", "none"},
		{"silent", "none", "POST /api/v1/exchanges", "none"},
		{"silent", "none", "PUT /api/upload", "none"},
		{"silent", "none", "POST /api/not-repeatable", "UndeterminedException"},
		{"handshake", "none", "GET /api/new", "none"},
		{"handshake", "none", "POST /api/not-repeatable/new", "none"},
		{"disk", "none", "POST /api/v1/exchanges", "none"},
		{"busy", "none", "POST /api/v1/exchanges", "none"},
		{"slow", "busy", "POST /api/not-repeatable", "slow"},
		{"slow-unready", "busy", "POST /api/not-repeatable", "slow-unready"},
	}
	ca := filepath.Join(t.TempDir(), "ca.pem")
	root := &pem.Block{Type: "CERTIFICATE", Bytes: hostWithFault(t, "none").Certificate().Raw}
	if err := os.WriteFile(ca, pem.EncodeToMemory(root), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"Failover", ca}
	for _, c := range cases {
		args = append(args, hostWithFault(t, c.first).URL+" "+hostWithFault(t, c.second).URL+" "+c.call)
	}
	cmd := java(t.Context(), args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	got := strings.Fields(string(out))
	if err != nil || len(got) != len(cases) {
		t.Fatalf("%v\n%s", err, out)
	}
	for i, c := range cases {
		if got[i] != c.want {
			t.Errorf("%+v: got %s", c, got[i])
		}
	}
}
