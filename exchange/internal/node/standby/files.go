package standby

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger/durable"
)

// An area is a directory of encrypted files, each of which is only ever replaced whole.
type area uint8

const (
	vaultArea area = iota + 1
	indexArea
)

const (
	incomingDir   = ".incoming" // in each area of the standby, for files in transit
	indexManifest = "manifest"
	chunkSize     = 1 << 20
)

func (a area) root(c host.Config) string {
	if a == indexArea {
		return host.IndexDir(c)
	}
	return c.Vault
}

func (a area) path(c host.Config, name string) (string, error) {
	local, err := filepath.Localize(name)
	return filepath.Join(a.root(c), local), err
}

// A fileQuery asks for the fingerprints of Names or, without any, for the names in Dir.
type fileQuery struct {
	Area  area
	Dir   string
	Names []string
}

func (q fileQuery) answer(h *host.Host) (resp response, err error) {
	if len(q.Names) == 0 {
		resp.Names, err = q.list(h.Config)
	}
	for _, name := range q.Names {
		sum, unread := fingerprint(h, q.Area, name)
		resp.Sums, err = append(resp.Sums, sum), errors.Join(err, unread)
	}
	return resp, err
}

// list leaves out temporary files and those that are sent separately. The names of directories end in a slash.
func (q fileQuery) list(c host.Config) (names []string, err error) {
	dir, err := q.Area.path(c, q.Dir)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) && (q.Dir != "." || q.Area == indexArea) { // a missing vault is not an empty one
		return nil, nil
	}
	for _, e := range entries {
		switch name := e.Name(); {
		case temporary(name), strings.HasPrefix(name, "put-"), name == "lost+found", name == vaultdir.RowCountsFile,
			name == indexManifest:
		case e.IsDir():
			names = append(names, path.Join(q.Dir, name)+"/")
		default:
			names = append(names, path.Join(q.Dir, name))
		}
	}
	return names, err
}

func temporary(name string) bool { return name[0] == '.' || strings.HasSuffix(name, ".new") }

// open returns nil if there is no such file.
func (a area) open(c host.Config, name string) (*os.File, error) {
	local, err := a.path(c, name)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(local)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return f, err
}

// fingerprint hashes a file's size and its beginning, which has a random salt or nonce. It is zero for a missing file.
func fingerprint(h *host.Host, a area, name string) (gm.Digest, error) {
	f, err := a.open(h.Config, name)
	if f == nil {
		return gm.Digest{}, err
	}
	defer f.Close()
	head, readErr := io.ReadAll(io.LimitReader(f, 512))
	size, err := f.Seek(0, io.SeekEnd)
	return h.ID.Engine.Sum(binary.AppendVarint(head, size)), errors.Join(readErr, err)
}

// copyDir makes a directory equal on both hosts.
func (s *session) copyDir(a area, dir string) error {
	own, other, err := s.askBoth(fileQuery{Area: a, Dir: dir})
	var files []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append(own.Names, other.Names...)))) {
		if sub, isDir := strings.CutSuffix(name, "/"); !isDir {
			files = append(files, name)
		} else if err == nil {
			err = s.copyDir(a, sub)
		}
	}
	for names := range slices.Chunk(files, 256) {
		if err == nil {
			own, other, err = s.askBoth(fileQuery{Area: a, Names: names})
		}
		for i, name := range names {
			if err == nil && own.Sums[i] != other.Sums[i] {
				err = s.copyFile(a, name)
			}
		}
	}
	return err
}

func (s *session) askBoth(q fileQuery) (own, other response, err error) {
	if own, err = q.answer(s.host); err == nil {
		other, err = s.call(readWithin, request{Files: &q})
	}
	if err == nil && len(other.Sums) != len(own.Sums) {
		err = errors.New("the other host sent the wrong number of fingerprints")
	}
	return own, other, err
}

func (s *session) lockPath(name string) (unlock func()) {
	mu := &s.paths[byte(crc32.ChecksumIEEE([]byte(name)))]
	mu.Lock()
	return mu.Unlock
}

func (s *session) copyFile(a area, name string) error {
	defer s.lockPath(name)()
	f, err := a.open(s.host.Config, name)
	if err != nil {
		return err
	}
	return s.sendFile(a, name, f)
}

// changeVault is host.Host.ChangeVault.
func (s *session) changeVault(target, content string, change func() error) error {
	name, err := filepath.Rel(s.host.Config.Vault, target)
	var f *os.File
	if err == nil && content != "" {
		f, err = os.Open(content)
	}
	if err != nil {
		return err
	}
	name = filepath.ToSlash(name)
	defer s.lockPath(name)()
	if err := s.settle(errors.Join(s.sendNewKeys(), s.sendFile(vaultArea, name, f))); err != nil {
		return err
	}
	s.host.Crash("standby-after-file")
	if err = change(); err != nil {
		_ = s.settle(err) // the vaults now differ
	}
	return err
}

// A chunk is a part of a file. The last one, which is shorter than chunkSize, puts the file in place.
type chunk struct {
	Area   area
	Name   string
	Offset int64
	Data   []byte
	Remove bool
}

// sendFile sends and closes f. If f is nil, it removes the standby's file.
func (s *session) sendFile(a area, name string, f *os.File) (err error) {
	defer f.Close()
	for c := (chunk{Area: a, Name: name, Remove: f == nil}); ; c.Offset += chunkSize {
		if f != nil {
			if c.Data, err = io.ReadAll(io.LimitReader(f, chunkSize)); err != nil {
				return err
			}
		}
		s.uploads <- struct{}{}
		err = s.send(request{Chunk: &c})
		if <-s.uploads; err != nil || len(c.Data) < chunkSize {
			return err
		}
	}
}

// receive flushes each chunk, so that no response has to wait for a whole large file.
func (c chunk) receive(cfg host.Config) error {
	target, err := c.Area.path(cfg, c.Name)
	if err != nil {
		return fmt.Errorf("file name %q: %w", c.Name, err)
	}
	if c.Remove {
		return removeFile(target)
	}
	temp := filepath.Join(c.Area.root(cfg), incomingDir, url.PathEscape(c.Name))
	f, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(c.Data, c.Offset)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil || len(c.Data) == chunkSize {
		return err
	}
	if err := makeDir(filepath.Dir(target)); err != nil {
		return err
	}
	return durable.Rename(temp, target)
}

func removeFile(path string) error {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return errors.Join(os.Remove(path), durable.SyncDir(filepath.Dir(path)))
}

func makeDir(dir string) error {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	return errors.Join(os.MkdirAll(dir, 0o700), durable.SyncDir(filepath.Dir(dir)))
}

// clearIncoming deletes the files of interrupted transfers, and the uploads of a host that was active.
func clearIncoming(c host.Config) error {
	err := os.RemoveAll(sources.UploadsDir(c))
	for _, a := range []area{vaultArea, indexArea} {
		dir := filepath.Join(a.root(c), incomingDir)
		err = errors.Join(err, makeDir(a.root(c)), os.RemoveAll(dir), makeDir(dir))
	}
	return err
}

// sentIndex is the fingerprint of the search index's manifest that the standby has.
type sentIndex struct{ manifest *gm.Digest }

// update sends the index if it was committed since. Segments may be newer than their manifest but not older, so the
// manifest is opened first and sent last.
func (x *sentIndex) update(s *session) error {
	sum, err := fingerprint(s.host, indexArea, indexManifest)
	if err != nil || x.manifest != nil && *x.manifest == sum {
		return err
	}
	manifest, err := indexArea.open(s.host.Config, indexManifest)
	if err != nil {
		return err
	}
	defer manifest.Close()
	if err := s.copyDir(indexArea, "."); err != nil {
		return err
	}
	x.manifest = &sum
	return s.sendFile(indexArea, indexManifest, manifest)
}
