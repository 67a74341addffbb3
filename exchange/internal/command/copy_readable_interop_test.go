//go:build e2e

package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange"
)

// TestInteropReadableCopy reads a copy from a whole exchange with poppler and zbar, and checks it with the manual's
// openssl commands.
func TestInteropReadableCopy(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("pdftoppm"); err != nil {
		t.Skip("pdftoppm is not installed")
	}
	if _, err := exec.LookPath("zbarimg"); err != nil {
		t.Skip("zbarimg is not installed")
	}
	r, dir := newReadableRig(t, twoPagePDF(t)), t.TempDir()
	out := filepath.Join(dir, "scan.zip")
	r.fetch(t, 0, r.ask(t, "1"), out)
	_, files := unpackCopy(t, out)
	for name, content := range files {
		writeFile(t, filepath.Join(dir, name), string(content))
	}
	run := func(script string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
		cmd.Dir = dir
		text, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", script, err, text)
		}
		return string(text)
	}
	code := "xinqiao:copy:" + run("openssl dgst -sm3 -r annotation.tbs")[:64] + "\n"
	if got := run("pdftoppm -r 100 -png readable.pdf page; zbarimg -q --nodbus --raw page-*"); got != code+code {
		t.Errorf("QR codes %q, want %q on both pages", got, code)
	}
	if keep := os.Getenv("XINQIAO_SCREENSHOTS"); keep != "" {
		if err := os.CopyFS(filepath.Join(keep, "readable-copy"), os.DirFS(dir)); err != nil {
			t.Error(err)
		}
	}
	var a exchange.Annotation
	page, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "docs", "integrate", "copies.md"))
	if err := errors.Join(err, json.Unmarshal(files["annotation.json"], &a)); err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(run("pdftotext -raw readable.pdf -"), " ", "")
	for _, want := range []string{"接收部门：住建", "用途：住房保障资格核定", a.Entry,
		"有效期至：" + a.Until.In(exchange.Zone()).Format("2006年1月2日")} {
		if strings.Count(text, want) != 2 {
			t.Errorf("%q is not on both pages:\n%s", want, text)
		}
	}
	text = run(regexp.MustCompile("(?s)```sh\n(openssl.*?)```").FindStringSubmatch(string(page))[1])
	if hash := regexp.MustCompile("[0-9a-f]{64}").FindString(text); !strings.Contains(text, "Verified Successfully") ||
		!bytes.Contains(files["readable.tbs"], []byte(`"sm3":"`+hash+`"`)) {
		t.Errorf("openssl: %s", text)
	}
}
