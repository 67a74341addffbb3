// Package sitedir replaces the directory of a static site as a whole.
package sitedir

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/ledger/durable"
)

// manifest lists the files of a site, one on each line.
const manifest = ".xinqiao-site"

// ErrForeign means that the directory has something that no earlier build wrote.
var ErrForeign = errors.New("the output directory has a file that is not part of an earlier site: " +
	"move it away, or choose another directory")

// Replace makes dir hold the files of the tar archive that write produces. It unpacks them beside dir, and then swaps
// the directories. If it fails, dir is unchanged.
func Replace(dir string, write func(io.Writer) error) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if target, err := filepath.EvalSymlinks(dir); err == nil {
		dir = target
	}
	if err := checkOwned(dir); err != nil {
		return err
	}
	work := filepath.Join(filepath.Dir(dir), "."+filepath.Base(dir)+".xinqiao-build")
	next, old := filepath.Join(work, "new"), filepath.Join(work, "old")
	release, err := claim(work)
	if err != nil {
		return fmt.Errorf("prepare %s: %w", work, err)
	}
	defer release()
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		_ = os.Rename(old, dir) // there is one only if a build was killed during the swap
	}
	if err := errors.Join(os.RemoveAll(next), os.RemoveAll(old), os.Mkdir(next, 0o755)); err != nil {
		return err
	}
	if err := receive(next, write); err != nil {
		return err
	}
	if err := checkOwned(dir); err != nil { // again: a build may take minutes
		return err
	}
	return swap(dir, next, old)
}

// claim locks the work directory against other builds. release removes it.
func claim(work string) (release func(), err error) {
	if err := os.MkdirAll(work, 0o755); err != nil {
		return nil, err
	}
	lock, err := os.OpenFile(filepath.Join(work, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := durable.TryLock(lock); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return func() { // the next build removes what is left
		_ = os.RemoveAll(filepath.Join(work, "new"))
		_ = os.RemoveAll(filepath.Join(work, "old"))
		_ = lock.Close()
		_ = os.Remove(lock.Name())
		_ = os.Remove(work)
	}, nil
}

// checkOwned accepts a directory that is missing, or that has only files which its manifest lists.
func checkOwned(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	list, err := os.ReadFile(filepath.Join(dir, manifest))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	owned := map[string]bool{manifest: true}
	for name := range strings.FieldsSeq(string(list)) {
		owned[name] = true
	}
	for _, e := range entries {
		if !owned[e.Name()] || !e.Type().IsRegular() {
			return fmt.Errorf("%s: %w", filepath.Join(dir, e.Name()), ErrForeign)
		}
	}
	return nil
}

func receive(dir string, write func(io.Writer) error) error {
	r, w := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := write(w)
		w.CloseWithError(err)
		written <- err
	}()
	err := unpack(dir, r)
	if err == nil {
		_, err = io.Copy(io.Discard, r) // the archive's padding
	}
	r.CloseWithError(err)
	return cmp.Or(<-written, err)
}

func unpack(dir string, r io.Reader) error {
	var names strings.Builder
	for archive := tar.NewReader(r); ; {
		h, err := archive.Next()
		if err == io.EOF {
			return create(filepath.Join(dir, manifest), strings.NewReader(names.String()))
		} else if err != nil {
			return err
		}
		if !filepath.IsLocal(h.Name) || filepath.Base(h.Name) != h.Name {
			return fmt.Errorf("unpack the site: %q is not a plain file name", h.Name)
		}
		if err := create(filepath.Join(dir, h.Name), archive); err != nil {
			return err
		}
		names.WriteString(h.Name + "\n")
	}
}

func create(path string, content io.Reader) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Sync(), f.Close())
}

func swap(dir, next, old string) error {
	if err := durable.SyncDir(next); err != nil {
		return err
	}
	if err := os.Rename(dir, old); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("replace the site (if the directory is a mount point, use one inside it): %w", err)
	}
	if err := os.Rename(next, dir); err != nil {
		_ = os.Rename(old, dir) // fails if there was no earlier site
		return err
	}
	return durable.SyncDir(filepath.Dir(dir))
}
