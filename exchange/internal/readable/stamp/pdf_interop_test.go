//go:build e2e

package stamp

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestInteropOddPages reads the QR code and the text of rotated, cropped and small pages with other programs.
func TestInteropOddPages(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("pdftoppm"); err != nil {
		t.Skip("pdftoppm is not installed")
	}
	if _, err := exec.LookPath("zbarimg"); err != nil {
		t.Skip("zbarimg is not installed")
	}
	out, err := Apply(t.Context(), pdfType, encrypted(t, testPDF(oddPages()...), ""), testLabel())
	dir := t.TempDir()
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "out.pdf"), out, 0o600)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-ec",
		"pdftoppm -r 100 -gray out.pdf page; zbarimg -q --nodbus --raw page-*; pdftotext -raw out.pdf -")
	cmd.Dir = dir
	text, err := cmd.CombinedOutput()
	for _, want := range []string{testLabel().Code, testLabel().Lines[0]} {
		if n := strings.Count(string(text), want); err != nil || n != len(oddPages()) ||
			bytes.Contains(text, []byte("Error")) {
			t.Errorf("%q is on %d pages: %v\n%s", want, n, err, text)
		}
	}
}
