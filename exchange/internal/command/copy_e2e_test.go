//go:build e2e

package command

import (
	"archive/zip"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/copyfile"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// scanOf writes a PDF file: a short one, or as many MiB as XINQIAO_FILE_MIB says.
func scanOf(t *testing.T) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "certificate.pdf")
	writeFile(t, name, "%PDF-1.7 the certificate")
	if mib, err := strconv.ParseInt(os.Getenv("XINQIAO_FILE_MIB"), 10, 64); err == nil {
		if err := os.Truncate(name, mib<<20); err != nil {
			t.Fatal(err)
		}
	}
	return name
}

// copiesByHand: 住建 is shown a licence with a file, fetches the copy in two parts, and finds out
// when somebody hands it in for something else, or altered.
func copiesByHand(t *testing.T, c nodetest.Processes) {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	f, q := people.Housing(3)
	scan := exchange.View{Field: "scan", Mode: exchange.Value}
	f.Subject, f.Views = demo.Elder(), []exchange.ItemView{{Item: demodata.AssistanceCertificate, View: scan}}
	consent, err := c.Client(demodata.Zhujian).Register(t.Context(), "copies-by-hand-1", f)
	if err != nil {
		t.Fatal(err)
	}
	q.Subject, q.Item, q.Views, q.Authority = f.Subject, demodata.AssistanceCertificate, []exchange.View{scan},
		consent.ID
	a, err := c.Client(demodata.Zhujian).Ask(t.Context(), "copies-by-hand-2", q)
	if err != nil || a.Outcome != exchange.Allowed {
		t.Fatalf("%+v: %v", a, err)
	}
	site, out := c.Site(demodata.Zhujian), filepath.Join(t.TempDir(), "scan.zip")
	fetch := func(want int, flags ...string) {
		t.Helper()
		// The scan is no real PDF, so it gets no visible annotation.
		code, text := exits(t, "xinqiao", append([]string{"copy", "fetch", a.ID, "scan", "--out", out, "--node",
			site.URL,
			"--ca", filepath.Join(c.Dir, "web-ca.pem"), "--token-file",
			filepath.Join(filepath.Dir(site.Config), "token")},
			flags...)...)
		if code != want || !strings.Contains(text, "the document is") {
			t.Fatalf("exit code %d: %s", code, text)
		}
	}
	fetch(cli.ExitFailed, "--readable")
	fetch(0)
	whole, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(out, int64(len(whole)/2)); err != nil {
		t.Fatal(err)
	}
	fetch(0)
	if again, err := os.ReadFile(out); err != nil || !bytes.Equal(again, whole) {
		t.Errorf("fetched in two parts it is another file: %v", err)
	}
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		if used, err := c.Metric(t.Context(), dept, "process_resident_memory_bytes"); err == nil {
			t.Logf("%s carried %d MiB twice and has %s bytes in memory", dept, len(whole)>>20, used)
		}
	}
	altered := filepath.Join(t.TempDir(), "altered.zip")
	writeFile(t, altered, strings.Replace(string(whole), "the certificate", "the certificatE", 1))
	check := func(want int, args ...string) {
		t.Helper()
		if code, text := exits(t, "xinqiao", append([]string{"copy", "check", "--config", site.Config}, args...)...); code != want {
			t.Errorf("check %v: exit code %d, want %d: %s", args, code, want, text)
		}
	}
	alone := func(want int, copied string, root string) {
		t.Helper()
		if code, text := exits(t, "xinqiao", "copy", "check", copied, "--root", root); code != want {
			t.Errorf("checked without a node: exit code %d, want %d: %s", code, want, text)
		}
	}
	root := filepath.Join(c.Dir, "ca", "root.pem")
	alone(0, out, root)
	alone(cli.ExitUnverified, altered, root)
	alone(cli.ExitUnverified, out, filepath.Join(c.Dir, "web-ca.pem"))
	for what, wrong := range repacked(t, out) {
		alone(map[bool]int{true: cli.ExitUnverified}[what != "the same"], wrong, root)
	}
	t.Run("openssl checks the seal", func(t *testing.T) { sealedForOpenSSL(t, out) })
	check(0, out, "--purpose", string(q.Purpose), "--matter", string(q.Matter))
	check(cli.ExitUnverified, out, "--matter", "000714003000")
	check(cli.ExitUnverified, altered)
	check(cli.ExitUnverified, site.Config)
}

// repacked are copies of a copy, all with what the holder has signed in them and, but for one, with
// something else that a person would read or open.
func repacked(t *testing.T, copied string) map[string]string {
	t.Helper()
	z, err := zip.OpenReader(copied)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	original := z.File[len(z.File)-1].Name
	signed, err := copyfile.ReadEntry(z.File[1], copyfile.MaxNote)
	if err != nil {
		t.Fatal(err)
	}
	forged, err := broker.NotesOf(bytes.ReplaceAll(signed, []byte("housing"), []byte("lending")))
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for what, change := range map[string]func(i int, name string, b []byte) (string, []byte){
		"the same": func(_ int, name string, b []byte) (string, []byte) { return name, b },
		"another file under its name": func(i int, name string, b []byte) (string, []byte) {
			if i == 0 {
				return original, []byte("%PDF-1.7 forged")
			}
			return name, b
		},
		"another note to read": func(i int, name string, b []byte) (string, []byte) {
			if i == 0 {
				b = bytes.Replace(b, []byte("housing"), []byte("lending"), 1)
			}
			return name, b
		},
		"notes for another purpose, under the holder's seal": func(i int, name string, b []byte) (string, []byte) {
			if i < len(forged) {
				b = forged[i].Content
			}
			return name, b
		},
		"the file under another name": func(_ int, name string, b []byte) (string, []byte) {
			return strings.Replace(name, "original", "draft", 1), b
		},
	} {
		var b bytes.Buffer
		to := zip.NewWriter(&b)
		for i, f := range z.File {
			content, err := copyfile.ReadEntry(f, 1<<30)
			if err != nil {
				t.Fatal(err)
			}
			name, content := change(i, f.Name, content)
			w, err := to.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
			if err == nil {
				_, err = w.Write(content)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if err := to.Close(); err != nil {
			t.Fatal(err)
		}
		all[what] = filepath.Join(t.TempDir(), "repacked.zip")
		writeFile(t, all[what], b.String())
	}
	hidden := filepath.Join(t.TempDir(), "hidden.zip")
	whole, err := os.ReadFile(copied)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, hidden, "PK\x03\x04 a file that some programs find first"+string(whole))
	all["a file in front"] = hidden
	return all
}

// sealedForOpenSSL checks the copy's seal with openssl alone, as deploy/docs/integrate/licences.md shows.
func sealedForOpenSSL(t *testing.T, copied string) {
	t.Helper()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	page, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "docs", "integrate", "licences.md"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	z, err := zip.OpenReader(copied)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	for _, f := range z.File {
		b, err := copyfile.ReadEntry(f, 1<<30)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, filepath.Join(dir, f.Name), string(b))
	}
	run := func() (string, error) {
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", regexp.MustCompile("(?s)```sh\n(openssl.*?)```").FindStringSubmatch(string(page))[1])
		cmd.Dir = dir
		text, err := cmd.CombinedOutput()
		return string(text), err
	}
	if text, err := run(); err != nil || !strings.Contains(text, "Verified Successfully") {
		t.Errorf("%v: %s", err, text)
	}
	writeFile(t, filepath.Join(dir, "annotation.tbs"), "another")
	if text, err := run(); err == nil {
		t.Errorf("another note has the same seal: %s", text)
	}
}
