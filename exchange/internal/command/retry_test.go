package command

import (
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/askbatch"
	"xinqiao/exchange/internal/command/internal/cli"
)

func TestAskRetriesOnlyTemporaryErrors(t *testing.T) {
	t.Parallel()
	for kind, status := range map[string]int{"unavailable": 503, "conflict": 409, "integrity": 500} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var attempts atomic.Int32
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			if attempts.Add(1) > 1 { // the command gives up in the middle of an attempt
				cancel()
				<-r.Context().Done()
				panic(http.ErrAbortHandler)
			}
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"status": %d, "kind": %q, "code": "XQ-TEST", "detail": "the holder's source"}`, status, kind)
		}))
		defer server.Close()
		roots := x509.NewCertPool()
		roots.AddCert(server.Certificate())
		var stdout, stderr strings.Builder
		cmd := &cobra.Command{}
		cmd.SetContext(ctx)
		cmd.SetOut(&stdout)
		cmd.SetErr(&stderr)
		err := askbatch.Send(cmd, client.New(server.URL, roots, "token"), "key", []askbatch.Request{{Body: []byte("{}")}}, 1)
		if cli.ExitCode(err) != cli.ExitFailed || !strings.Contains(stdout.String(), "the holder's source") {
			t.Fatalf("%s: %v: %s", kind, err, &stdout)
		}
		temporary := kind == "unavailable"
		if (attempts.Load() > 1) != temporary || strings.Contains(err.Error(), "rerun") != temporary ||
			strings.Contains(stderr.String(), "the holder's source") != temporary {
			t.Errorf("%s: %d attempts, %v, %s", kind, attempts.Load(), err, &stderr)
		}
	}
}
