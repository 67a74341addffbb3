//go:build e2e

package command

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/ledger/verify"
)

// TestArchiveDocument runs the commands of deploy/docs/operate/archive.md, in their order, against a ledger that
// was founded by hand. The archive is handed out by a web server that knows nothing of it.
func TestArchiveDocument(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	server := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(h.dir, "archive"))))
	t.Cleanup(server.Close)
	page, err := os.ReadFile("../../../deploy/docs/operate/archive.md")
	if err != nil {
		t.Fatal(err)
	}
	here := strings.NewReplacer("/etc/xinqiao/node.yaml", "gongan/node.yaml", "/srv/archive", "archive", "https://archive.example/", server.URL)
	ran, leaf, inside := 0, "", false
	for line := range strings.Lines(string(page)) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "```") {
			inside = line == "```sh"
			continue
		}
		if !inside {
			continue
		}
		words := strings.Fields(here.Replace(line))
		if ran++; ran == 4 {
			leaf = h.archived(t)
		}
		for i, w := range words {
			switch w {
			case "--entry":
				words[i+1] = "0"
			case "--leaf":
				words[i+1] = leaf
			}
		}
		h.run(words[1:]...)
	}
	if ran != 5 {
		t.Errorf("%d commands ran", ran)
	}
	h.exportsRanges(t)
	t.Run("time-stamps", h.exportsStamps)
	for _, args := range [][]string{
		{"prove", server.URL, "--trust", "trust.json", "--entry", "1", "--leaf", leaf},
		{"prove", "archive", "--trust", "trust.json", "--entry", "0", "--leaf", strings.Repeat("ab", 32)},
	} {
		h.refused(cli.ExitUnverified, append([]string{"ledger"}, args...)...)
	}
	writeFile(t, filepath.Join(h.dir, "archive", "checkpoint"), "another ledger\n")
	h.refused(cli.ExitUnverified, "ledger", "archive", "--verify", "archive", "--trust", "trust.json")
}

// archived returns the hash of the first entry in the archive, and keeps its tree head for later.
func (h *handmade) archived(t *testing.T) string {
	t.Helper()
	note, err := os.ReadFile(filepath.Join(h.dir, "archive", "checkpoint"))
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(h.dir, "checkpoint-2026"), string(note))
	tiles, err := filepath.Glob(filepath.Join(h.dir, "archive", "tile", "0", "000*"))
	if err != nil || len(tiles) == 0 {
		t.Fatal(tiles, err)
	}
	if info, err := os.Stat(tiles[0]); err != nil || info.IsDir() {
		if tiles, err = filepath.Glob(filepath.Join(tiles[0], "*")); err != nil || len(tiles) == 0 {
			t.Fatal(tiles, err)
		}
	}
	b, err := os.ReadFile(tiles[0])
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%x", b[:32])
}

// exportsRanges has a running node write all that it has, which an outsider then checks.
func (h *handmade) exportsRanges(t *testing.T) {
	t.Helper()
	h.run("ledger", "export", "--config", "gongan/node.yaml", "--first", "1", "--last", "3", "--out", "range.zip")
	b, err := os.ReadFile(filepath.Join(h.dir, "range.zip"))
	if err != nil {
		t.Fatal(err)
	}
	trust, err := fileio.ReadTrust(filepath.Join(h.dir, "trust.json"))
	if err != nil {
		t.Fatal(err)
	}
	if r, err := verify.Run(b, trust, nil); err != nil || r.Range.Range != (verify.Range{First: 1, Next: 4}) {
		t.Errorf("%+v, %v", r.Range, err)
	}
	h.refused(cli.ExitFailed, "ledger", "export", "--config", "gongan/node.yaml", "--first", "1000000", "--out", "none.zip")
	for _, args := range [][]string{{"--config", "gongan/node.yaml", "--first", "3", "--last", "2"}, {"--entry", "1", "--last", "2"}, {"--config", "gongan/node.yaml", "--entry", "1", "--details"}} {
		h.refused(cli.ExitUsage, append([]string{"ledger", "export", "--out", "none.zip"}, args...)...)
	}
	if _, err := os.Stat(filepath.Join(h.dir, "none.zip")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file that is none: %v", err)
	}
}
