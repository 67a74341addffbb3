package sitedir

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/ledger/durable"
)

// site writes an archive whose files contain their own names, and then calls last.
func site(last func() error, names ...string) func(io.Writer) error {
	return func(w io.Writer) error {
		archive := tar.NewWriter(w)
		for _, name := range names {
			if err := archive.WriteHeader(&tar.Header{Name: name, Size: int64(len(name))}); err != nil {
				return err
			}
			if _, err := io.WriteString(archive, name); err != nil {
				return err
			}
		}
		return errors.Join(archive.Close(), last())
	}
}

func TestReplace(t *testing.T) {
	parent := t.TempDir()
	dir, fine := filepath.Join(parent, "www"), func() error { return nil }
	check := func(what string, err, wantErr error, want string) {
		t.Helper()
		all, _ := fs.Glob(os.DirFS(parent), "*/*")
		if got := strings.Join(all, " "); !errors.Is(err, wantErr) || got != "www/.xinqiao-site "+want {
			t.Errorf("%s: %v, and the files are %s", what, err, got)
		}
	}
	check("the first build", Replace(dir, site(fine, "a", "b")), nil, "www/a www/b")
	check("the second", Replace(dir+"/", site(fine, "b", "c")), nil, "www/b www/c")
	interrupted := site(func() error { return io.ErrNoProgress }, "d")
	check("an interrupted one", Replace(dir, interrupted), io.ErrNoProgress, "www/b www/c")
	check("two at once", Replace(dir, site(func() error { return Replace(dir, site(fine, "e")) }, "d")),
		durable.ErrLocked, "www/b www/c")
	if err := Replace(dir, site(fine, "../a")); err == nil {
		t.Error("a name with a directory was accepted")
	}

	work := filepath.Join(parent, ".www.xinqiao-build")
	err := errors.Join(os.MkdirAll(filepath.Join(work, "new", "half"), 0o755),
		os.Rename(dir, filepath.Join(work, "old")))
	if err != nil {
		t.Fatal(err)
	}
	check("after a kill during the swap", Replace(dir, interrupted), io.ErrNoProgress, "www/b www/c")

	add := func() error { return os.WriteFile(filepath.Join(dir, "notes"), nil, 0o600) }
	check("a file that appears meanwhile", Replace(dir, site(add, "d")), ErrForeign, "www/b www/c www/notes")
	check("a directory that is no site", Replace(parent, site(fine, "d")), ErrForeign, "www/b www/c www/notes")
}
