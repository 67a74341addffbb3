package vault

import (
	"bytes"
	"io/fs"
	"os"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/attachment"
)

// A stagedDigest describes the chunks of an upload that this process has staged, so that they need not be hashed when
// the upload is complete. Without one, as after a restart, they are.
type stagedDigest struct {
	digest  *attachment.Digest
	hashing sync.WaitGroup // changes digest
	paths   []string
	files   []fs.FileInfo // as they were written
}

// extendsWith reports whether chunk n is the next one, and divides the file as Describe does.
func (d *stagedDigest) extendsWith(n int, chunk []byte) bool {
	if d == nil || len(d.files) != n || len(chunk) == 0 || len(chunk) > exchange.PieceSize {
		return false
	}
	size := d.result().Size
	return size == int64(n)*exchange.PieceSize && size < exchange.MaxPart
}

// addLater hashes a copy of a chunk while the caller stores it and receives the next one.
func (d *stagedDigest) addLater(chunk []byte) {
	chunk = bytes.Clone(chunk)
	digest := d.result()
	d.hashing.Go(func() { digest.Add(chunk) })
}

// result waits until all chunks are hashed.
func (d *stagedDigest) result() *attachment.Digest {
	d.hashing.Wait()
	return d.digest
}

// covers reports whether the digest has that many chunks, and no file has been replaced since, for example by the
// department's other host.
func (d *stagedDigest) covers(pieces int) bool {
	if d == nil || len(d.files) != pieces {
		return false
	}
	for i, written := range d.files {
		now, err := os.Stat(d.paths[i])
		if err != nil || !os.SameFile(now, written) || !now.ModTime().Equal(written.ModTime()) {
			return false
		}
	}
	return true
}

// stagedDigests holds the digests of the uploads in progress. Its zero value is empty.
type stagedDigests struct {
	mu   sync.Mutex
	byID map[[16]byte]*stagedDigest
}

func (s *stagedDigests) get(id [16]byte) *stagedDigest {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byID[id]
}

// take removes an upload's digest and returns it, or nil.
func (s *stagedDigests) take(id [16]byte) *stagedDigest {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.byID[id]
	delete(s.byID, id)
	return d
}

// put stores a digest whose last chunk was just written to path.
func (s *stagedDigests) put(id [16]byte, d *stagedDigest, path string) {
	info, err := os.Stat(path)
	if err != nil {
		return // whoever reads the chunk reports it
	}
	d.paths = append(d.paths, path)
	d.files = append(d.files, info)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID == nil {
		s.byID = map[[16]byte]*stagedDigest{}
	}
	s.byID[id] = d
}
