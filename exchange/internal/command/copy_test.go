package command

import (
	"archive/zip"
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/copyfile"
)

// TestMisused: a genuine copy is good for what it was made for, and until its time.
func TestMisused(t *testing.T) {
	t.Parallel()
	now := time.Now()
	made := exchange.Annotation{Recipient: "zhujian", Purpose: "housing-eligibility", Matter: "000725001000", Until: now}
	for name, c := range map[string]struct {
		use  exchange.Annotation
		at   time.Time
		good bool
	}{
		"as it was made for": {made, now, true}, "for nothing special": {exchange.Annotation{}, now, true}, "a second too late": {made, now.Add(time.Second), false},
		"by another department": {exchange.Annotation{Recipient: "renshe"}, now, false}, "for another purpose": {exchange.Annotation{Purpose: "social-subsidy"}, now, false},
		"in another matter": {exchange.Annotation{Matter: "000714003000"}, now, false},
	} {
		if err := copyfile.Misused(made, c.use, c.at); (err == nil) != c.good {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestErrorsSpeakToNoTerminal: what an error quotes is somebody else's, as the name of a file that was
// handed in.
func TestErrorsSpeakToNoTerminal(t *testing.T) {
	t.Parallel()
	name := filepath.Join(t.TempDir(), "scan\x1b[2J\rgenuine.zip")
	writeFile(t, name, "none")
	if code, text := exits(t, "xinqiao", "copy", "check", name, "--root", name); code != cli.ExitUnverified || strings.ContainsAny(text, "\x1b\r") {
		t.Errorf("exit code %d: %q", code, text)
	}
}

// TestCopyHasNoSecondNames: some programs show a file under the name that the archive's directory has in
// an extra field (APPNOTE 4.6.9), and what is called holder.pem can be a forged scan.
func TestCopyHasNoSecondNames(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	to := zip.NewWriter(&b)
	for _, name := range []string{"holder.pem", "original.pdf"} {
		if _, err := to.CreateRaw(&zip.FileHeader{Name: name, Method: zip.Store}); err != nil {
			t.Fatal(err)
		}
	}
	if err := to.Close(); err != nil {
		t.Fatal(err)
	}
	accepted := func(file []byte) bool {
		z, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		return copyfile.OnlyCopied(bytes.NewReader(file), z.File, []string{"holder.pem"}, int64(len(file)))
	}
	good := b.Bytes()
	if !accepted(good) {
		t.Error("a copy is refused")
	}
	at := bytes.Index(good, []byte("PK\x01\x02"))
	behind := at + 46 + len("holder.pem")
	extra := append([]byte{0x75, 0x70, 12, 0, 1, 0, 0, 0, 0}, "scan.p_"...)
	named := slices.Insert(slices.Clone(good), behind, extra...)
	named[at+30] = byte(len(extra))
	named[len(named)-10] += byte(len(extra)) // the directory's length
	if accepted(named) {
		t.Error("a file has a second name")
	}
	if accepted(bytes.Replace(good, []byte("holder.pem"), []byte("scan_1.pdf"), 1)) {
		t.Error("a file has another name in front of it than in the directory")
	}
}
