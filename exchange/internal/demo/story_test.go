package demo

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/ledger/verify"
)

func TestRefusesUsedDirectory(t *testing.T) {
	t.Parallel()
	dir := filepath.Dir(t.TempDir())
	for _, run := range []func(context.Context, Options) error{Run, Sandbox} {
		err := run(t.Context(), Options{Dir: dir, Engine: "auto", Out: io.Discard})
		if err == nil || !strings.Contains(err.Error(), "not empty") {
			t.Errorf("got %v, want a refusal of the directory", err)
		}
	}
}

// The forgery scene must not accept a damaged archive, or a genuine one, as a failed proof.
func TestForgeryMustFailTheProof(t *testing.T) {
	t.Parallel()
	s := &story{Options: Options{Dir: t.TempDir(), Lang: "en", Out: io.Discard}}
	if err := os.CopyFS(s.Dir, os.DirFS("../../../ledger/verify/testdata")); err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile(s.path("evidence.zip"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"got PROVEN", "got NOT PROVEN: container"} {
		err := s.verifyFile("forged.zip", file, verify.ReasonInclusion)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
		file[len(file)/2] ^= 1
	}
}

func TestSignerPageAddress(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := &story{Options: Options{Exe: filepath.Join(dir, "xinqiao"), Lang: "en"}}
	address := "file://" + filepath.ToSlash(dir) + "/xinqiao-signer.html"
	for _, step := range []struct{ create, want string }{
		{"xinqiao", "xinqiao-signer.html (xinqiao manual govern/signer)"},
		{".wasm", address + " (make demo needs about another minute to build it)"},
		{"xinqiao-signer.html", address},
	} {
		if err := os.WriteFile(filepath.Join(dir, step.create), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if got := s.signerPage(); got != step.want {
			t.Errorf("with %s: got %q, want %q", step.create, got, step.want)
		}
	}
}
