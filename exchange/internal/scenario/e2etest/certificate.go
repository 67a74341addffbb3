package e2etest

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// ProveCertificate has both verifiers prove a response certificate. The Go verifier's clock is past every retention
// period and every key's life, and its English report must contain each of the texts.
func ProveCertificate(t *testing.T, page []byte, trustFile string, texts ...string) verify.ResponseCertificate {
	t.Helper()
	trust, err := os.ReadFile(trustFile)
	if err != nil {
		t.Fatal(err)
	}
	later := verify.Options{Now: time.Now().AddDate(50, 0, 0)}
	report, err := rejudge.CheckWith(bytes.NewReader(page), int64(len(page)), trust, later)
	shown := rejudge.Text(report, "en")
	if err != nil || report.Responses == nil {
		t.Fatalf("the certificate is not proven: %v\n%s", err, shown)
	}
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			t.Errorf("the certificate lacks %q:\n%s", text, shown)
		}
	}
	VerifyInPython(t, page, trustFile)
	return *report.Responses
}
