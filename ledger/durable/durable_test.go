package durable

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestReplace(t *testing.T) {
	t.Parallel()
	failure := errors.New("failure")
	for name, c := range map[string]struct {
		writeErr, checkErr error
		want               string
	}{
		"success":     {want: "new"},
		"write fails": {writeErr: failure, want: "old content"},
		"check fails": {checkErr: failure, want: "old content"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "file")
			err := errors.Join(WriteFile(path, []byte("old content")), WriteFile(path+".new", []byte("leftover")))
			if err != nil {
				t.Fatal(err)
			}
			write := func(w io.Writer) error { return errors.Join(Bytes([]byte("new"))(w), c.writeErr) }
			err = Replace(path, 0o600, write, func(temp string) error {
				wantContent(t, temp, "new")
				wantContent(t, path, "old content")
				return c.checkErr
			})
			if want := cmp.Or(c.writeErr, c.checkErr); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
			wantContent(t, path, c.want)
			if _, err := os.Stat(path + ".new"); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("the temporary file remains: %v", err)
			}
		})
	}
}

func TestMissingDirectory(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "missing", "file")
	for name, err := range map[string]error{
		"SyncDir":   SyncDir(path),
		"Rename":    Rename(path, path+"2"),
		"WriteFile": WriteFile(path, nil),
		"Replace":   Replace(path, 0o600, Bytes(nil), nil),
	} {
		if !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func wantContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s: got %q, %v; want %q", filepath.Base(path), got, err, want)
	}
}
