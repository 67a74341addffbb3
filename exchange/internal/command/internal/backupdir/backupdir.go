// Package backupdir keeps a department's backups in a directory, under dated names, and deletes the oldest.
package backupdir

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/durable"
)

// nameSuffix is the time layout of a name's end. Names in UTC sort by age.
const nameSuffix = "-20060102T150405Z.xqb"

// Dir is one department's backups in a directory, which may hold other files too.
type Dir struct {
	Path       string
	Department exchange.Dept
}

// Add stores what write produces as the backup of the given time, and returns its path. The file gets that name only
// after it has been flushed, read back unchanged and accepted by verify. A crash may leave a file NAME.partial.
func (d Dir) Add(at time.Time, write func(io.Writer) error, verify func(io.Reader) error) (string, error) {
	if err := os.MkdirAll(d.Path, 0o700); err != nil {
		return "", err
	}
	path := filepath.Join(d.Path, string(d.Department)+at.UTC().Format(nameSuffix))
	f, err := os.OpenFile(path+".partial", os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return "", exchange.Errorf("another backup is being written to %s", path)
	} else if err != nil {
		return "", err
	}
	if err = errors.Join(fill(f, write, verify), f.Close()); err == nil {
		err = durable.Rename(f.Name(), path)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // a leftover is never taken for a backup
		return "", err
	}
	return path, nil
}

func fill(f *os.File, write func(io.Writer) error, verify func(io.Reader) error) error {
	written, stored := gm.Emmansun().NewHash(), gm.Emmansun().NewHash()
	if err := write(io.MultiWriter(f, written)); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	content := io.TeeReader(f, stored)
	if err := verify(content); err != nil {
		return exchange.Errorf("verify the new backup: %w", err)
	}
	if _, err := io.Copy(io.Discard, content); err != nil {
		return err
	}
	if !bytes.Equal(written.Sum(nil), stored.Sum(nil)) {
		return exchange.Errorf("%s differs from what was written: check the disk", f.Name())
	}
	return nil
}

// Prune deletes the oldest backups until keep are left, and returns their paths. It never deletes added, the result
// of Add, which has an old name if the clock was set back. Only regular files named as by Add count as backups.
func (d Dir) Prune(added string, keep int) (deleted []string, err error) {
	entries, err := os.ReadDir(d.Path) // sorted by name
	if err != nil {
		return nil, err
	}
	var others []string
	for _, e := range entries {
		if e.Type().IsRegular() && d.isBackup(e.Name()) && e.Name() != filepath.Base(added) {
			others = append(others, filepath.Join(d.Path, e.Name()))
		}
	}
	for ; len(others) > 0 && len(others) >= keep; others = others[1:] {
		if err := os.Remove(others[0]); err != nil {
			return deleted, err
		}
		deleted = append(deleted, others[0])
	}
	return deleted, nil
}

func (d Dir) isBackup(name string) bool {
	suffix, own := strings.CutPrefix(name, string(d.Department))
	at, err := time.Parse(nameSuffix, suffix)
	return own && err == nil && at.Format(nameSuffix) == suffix // Parse alone accepts fractions of a second
}
