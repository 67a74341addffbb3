package expiry

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestTLSFiles(t *testing.T) {
	now, dir := time.Now().Truncate(time.Second), t.TempDir()
	older, _, olderErr := cert.NewWebCA("Older", now, 2*time.Hour)
	ca, caKey, caErr := cert.NewWebCA("Newer", now, 3*time.Hour)
	leaf, _, err := cert.IssueWeb(ca, caKey, []string{"node.example"}, now, time.Hour)
	chain, bundle := filepath.Join(dir, "chain.pem"), filepath.Join(dir, "bundle.pem")
	if err := errors.Join(olderErr, caErr, err, os.WriteFile(chain, slices.Concat([]byte("\ufeff"), leaf, ca), 0o600),
		os.WriteFile(bundle, slices.Concat(older, ca), 0o600)); err != nil {
		t.Fatal(err)
	}
	got := dates{}
	got.addFiles(host.Config{Portal: &host.Portal{Cert: chain},
		Systems: []host.System{{Name: "a", Webhook: &webhook.Config{CA: bundle}},
			{Name: "b", Webhook: &webhook.Config{}}},
		Sources: map[string]department.Config{"tax": {Service: &service.Config{CA: bundle, Cert: chain,
			Items: map[exchange.Item]service.Item{"tax/income": {}}}}}})
	want := dates{
		{"tls-file", "portal.cert"}:              now.Add(time.Hour),
		{"tls-file", "sources.tax.service.cert"}: now.Add(time.Hour),
		{"tls-file", "sources.tax.service.ca"}:   now.Add(3 * time.Hour),
		{"tls-file", "systems.a.webhook.ca"}:     now.Add(3 * time.Hour),
	}
	if !maps.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("got %v, want %v", got, want)
	}
}
