package loads

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/supply/sealed"
	"xinqiao/exchange/internal/supply/vaultdir"
)

const (
	uploadPurpose = "xinqiao/vault-upload/v1"
	uploadPrefix  = "upload-"
)

// Uploads stores uploaded exports in the vault's directory, which the standby and the backup have.
type Uploads struct {
	root string
	dir  *vaultdir.Dir
	keys local.Keys
}

// NewUploads returns the uploads in a vault. intercept may be nil.
func NewUploads(vault string, keys local.Keys, intercept vaultdir.Interceptor) *Uploads {
	dir := vaultdir.New(vault)
	dir.Intercept = intercept
	return &Uploads{root: vault, dir: dir, keys: keys}
}

func (u *Uploads) path(hash gm.Digest) (string, error) {
	tag, err := u.keys.LocalTag(uploadPurpose, hash[:])
	return filepath.Join(u.root, uploadPrefix+hex.EncodeToString(tag[:])), err
}

func (u *Uploads) stream(hash gm.Digest) sealed.Stream {
	return sealed.Stream{Keys: u.keys, Purpose: uploadPurpose, Name: hash[:]}
}

// Has reports whether the export with this hash is stored.
func (u *Uploads) Has(hash gm.Digest) bool {
	path, err := u.path(hash)
	if err == nil {
		_, err = os.Stat(path)
	}
	return err == nil
}

// Put stores a copy of a file under its hash.
func (u *Uploads) Put(hash gm.Digest, file string) error {
	path, err := u.path(hash)
	if err != nil {
		return err
	}
	in, err := os.Open(file)
	if err != nil {
		return err
	}
	defer in.Close()
	return u.dir.Store(path, func(out io.Writer) error { return u.stream(hash).Seal(out, in) })
}

// Delete removes the export with this hash, if it is stored.
func (u *Uploads) Delete(hash gm.Digest) error {
	path, err := u.path(hash)
	if err != nil || !u.Has(hash) {
		return err
	}
	return errors.Join(u.dir.Remove(path), u.dir.Sync())
}

// Copy decrypts the export with this hash.
func (u *Uploads) Copy(out io.Writer, hash gm.Digest) error {
	path, err := u.path(hash)
	if err != nil {
		return err
	}
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	if _, err := io.Copy(out, u.stream(hash).Open(in)); err != nil {
		return fmt.Errorf("copy %s: %w", path, err)
	}
	return nil
}

func (u *Uploads) paths() (paths []string, err error) {
	entries, err := os.ReadDir(u.root)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), uploadPrefix) {
			paths = append(paths, filepath.Join(u.root, e.Name()))
		}
	}
	return paths, err
}

func (u *Uploads) keepOnly(hashes []gm.Digest) error {
	keep := map[string]bool{}
	for _, hash := range hashes {
		path, err := u.path(hash)
		if err != nil {
			return err
		}
		keep[path] = true
	}
	stored, err := u.paths()
	for _, path := range stored {
		if !keep[path] {
			err = errors.Join(err, u.dir.Remove(path))
		}
	}
	return errors.Join(err, u.dir.Sync())
}
