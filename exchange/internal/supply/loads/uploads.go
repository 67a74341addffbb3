package loads

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/supply/vaultdir"
)

const (
	uploadPurpose = "xinqiao/vault-upload/v1"
	uploadPrefix  = "upload-"
	chunkSize     = 1 << 20
)

// Uploads stores uploaded exports in the vault's directory, which the standby and the backup have. A file is a sequence
// of encrypted chunks, each after its length. The last one is shorter than chunkSize.
type Uploads struct {
	root string
	dir  *vaultdir.Dir
	keys party.Keys
}

// NewUploads returns the uploads in a vault. intercept may be nil.
func NewUploads(vault string, keys party.Keys, intercept vaultdir.Interceptor) *Uploads {
	dir := vaultdir.New(vault)
	dir.Intercept = intercept
	return &Uploads{root: vault, dir: dir, keys: keys}
}

func (u *Uploads) path(hash gm.Digest) (string, error) {
	tag, err := u.keys.LocalTag(uploadPurpose, hash[:])
	return filepath.Join(u.root, uploadPrefix+hex.EncodeToString(tag[:])), err
}

func chunkContext(hash gm.Digest, n uint32) []byte { return binary.BigEndian.AppendUint32(hash[:], n) }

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
	out, err := u.dir.CreateTemp()
	if err != nil {
		return err
	}
	defer os.Remove(out.Name())
	if err := errors.Join(u.seal(out, hash, in), out.Sync(), out.Close()); err != nil {
		return err
	}
	if err := u.dir.Rename(out.Name(), path); err != nil {
		return err
	}
	return u.dir.Sync()
}

func (u *Uploads) seal(out io.Writer, hash gm.Digest, in io.Reader) error {
	for n := uint32(0); ; n++ {
		chunk, err := io.ReadAll(io.LimitReader(in, chunkSize))
		if err != nil {
			return err
		}
		sealed, err := u.keys.SealLocal(uploadPurpose, chunkContext(hash, n), chunk)
		if err != nil {
			return err
		}
		_, err = out.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(sealed))), sealed...))
		if err != nil || len(chunk) < chunkSize {
			return err
		}
	}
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
	for n := uint32(0); ; n++ {
		chunk, err := u.open(in, chunkContext(hash, n))
		if err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
		if _, err := out.Write(chunk); err != nil || len(chunk) < chunkSize {
			return err
		}
	}
}

func (u *Uploads) open(in io.Reader, context []byte) ([]byte, error) {
	var length uint32
	if err := binary.Read(in, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	sealed := make([]byte, min(length, 2*chunkSize))
	if _, err := io.ReadFull(in, sealed); err != nil {
		return nil, err
	}
	return u.keys.OpenLocal(uploadPurpose, context, sealed)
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
