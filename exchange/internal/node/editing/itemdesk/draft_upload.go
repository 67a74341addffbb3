package itemdesk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"xinqiao/exchange/internal/supply/sealed"
	"xinqiao/ledger/durable"
)

// A draft's upload is encrypted while it waits for the officer. The checks read files by their path, so it is decrypted
// for the length of each step that reads it.

func (w *draft) sealedPath() string { return filepath.Join(w.dir, "sealed") }

func (d *Desk) streamOf(w *draft) sealed.Stream {
	return sealed.Stream{Keys: d.Host.ID.Keys, Purpose: "xinqiao/draft-upload/v1", Name: []byte(w.ID)}
}

// seal replaces the upload by an encrypted copy. A draft without a file has none.
func (d *Desk) seal(w *draft) error {
	if w.Sum == "" {
		return os.Remove(w.path)
	}
	plain, err := os.Open(w.path)
	if err != nil {
		return err
	}
	write := func(out io.Writer) error { return d.streamOf(w).Seal(out, plain) }
	err = durable.Replace(w.sealedPath(), 0o600, write, nil)
	return errors.Join(err, plain.Close(), os.Remove(w.path))
}

// unsealed calls step while the upload, if there is one, is readable at w.path. The caller holds w.mu.
func (d *Desk) unsealed(w *draft, step func() error) error {
	if w.Sum == "" {
		return step()
	}
	defer func() {
		if err := os.RemoveAll(w.path); err != nil {
			d.Host.Log.Warn("failed to delete a decrypted upload; the next start does", "err", err)
		}
	}()
	if err := d.unseal(w); err != nil {
		return err
	}
	return step()
}

func (d *Desk) unseal(w *draft) error {
	in, err := os.Open(w.sealedPath())
	if err != nil {
		return err
	}
	defer in.Close()
	plain, err := os.OpenFile(w.path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(plain, d.streamOf(w).Open(in))
	return errors.Join(err, plain.Close(), os.Chtimes(w.path, time.Time{}, w.AsOf))
}
