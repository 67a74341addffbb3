package attachment

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/chunks"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
)

// A Store has the files of one source. A record names one in a field of type file.
type Store interface {
	// FileVersion changes with the content of a file. ErrNoRecord: there is no such file.
	FileVersion(ctx context.Context, name string) (string, error)
	// OpenFile reads a file from its beginning.
	OpenFile(ctx context.Context, name string) (io.ReadCloser, error)
	// ReadRange reads len(b) bytes from anywhere in a file.
	ReadRange(ctx context.Context, name string, b []byte, from int64) error
}

// A Cache serves the files of a Store as the vault serves its own, and copies none. It reads each file once for its
// description and hashes, and then only the chunks that are requested.
type Cache struct {
	engine gm.Engine
	clock  func() time.Time
	from   Store

	reading sync.Mutex // one at a time: it is the disk or the network that takes the time

	mu sync.Mutex // protects what follows
	on map[string]*cacheEntry
}

// NewCache returns an empty cache of the files in a store.
func NewCache(from Store, e gm.Engine, clock func() time.Time) *Cache {
	return &Cache{engine: e, clock: clock, from: from, on: map[string]*cacheEntry{}}
}

// A cacheEntry describes a file that was read, or is being read.
type cacheEntry struct {
	name, version string
	asked         time.Time
	done          chan struct{} // what follows is there once it is closed
	part          exchange.Part
	hashes        []byte // of the pieces
	err           error
}

// A cache that is full drops the entries that nobody has used for keepEntry. A response lets its files be fetched for
// five minutes.
const (
	maxCacheEntries = 1024
	keepEntry       = 15 * time.Minute
)

// Describe returns the value that names a file. One that takes longer than the caller waits is read
// to its end, and is known when it is asked for again.
func (s *Cache) Describe(ctx context.Context, name string) (string, error) {
	version, err := s.from.FileVersion(ctx, name)
	if err != nil {
		return "", err
	}
	v := s.take(context.WithoutCancel(ctx), name, version)
	select {
	case <-v.done:
		return v.part.String(), v.err
	case <-ctx.Done():
		return "", fmt.Errorf("a file is still being read: %w", ctx.Err())
	}
}

func (s *Cache) take(ctx context.Context, name, version string) *cacheEntry {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock()
	if v := s.on[name]; v != nil && v.version == version {
		v.asked = now
		return v
	}
	if len(s.on) >= maxCacheEntries {
		for name, v := range s.on {
			if now.Sub(v.asked) > keepEntry {
				delete(s.on, name)
			}
		}
	}
	v := &cacheEntry{name: name, version: version, asked: now, done: make(chan struct{})}
	s.on[name] = v
	go s.read(ctx, v)
	return v
}

// read finds out what a file is. A failure is not remembered.
func (s *Cache) read(ctx context.Context, v *cacheEntry) {
	s.reading.Lock()
	defer s.reading.Unlock()
	defer close(v.done)
	if v.err = s.examine(ctx, v); v.err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.on[v.name] == v {
			delete(s.on, v.name)
		}
	}
}

func (s *Cache) examine(ctx context.Context, v *cacheEntry) error {
	ctx, cancel := context.WithTimeout(ctx, keepEntry)
	defer cancel()
	r, err := s.from.OpenFile(ctx, v.name)
	if err != nil {
		return err
	}
	content := bufio.NewReader(r)
	if _, err := content.Peek(1); EndedEarly(err) {
		return errors.Join(unfinishedError(), r.Close())
	} else if err != nil {
		return errors.Join(err, r.Close())
	}
	v.part, v.hashes, err = describe(s.engine, content)
	if err = errors.Join(err, r.Close()); err != nil {
		return err
	}
	file := chunks.NewReader(v.part.Size, func(n int) ([]byte, error) { return s.cut(ctx, v, n) })
	if err := checkEnd(file, v.part.Size, v.part.Type); err != nil {
		return err
	}
	if v.part.Type == "application/ofd" {
		return CheckArchive(file, v.part.Size)
	}
	return nil
}

// Piece returns a piece of a file that was described, as Vault.Piece does.
func (s *Cache) Piece(ctx context.Context, p exchange.Part, n int) ([]byte, error) {
	v := s.find(p)
	switch {
	case v == nil:
		return nil, fmt.Errorf("%w: the file was not asked for, or has changed since", source.ErrNoRecord)
	case n < 0 || n > p.Count():
		return nil, Invalidf("the file has no piece %d", n)
	case n == p.Count():
		return v.hashes, nil
	}
	return s.cut(ctx, v, n)
}

func (s *Cache) find(p exchange.Part) *cacheEntry {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.on {
		select {
		case <-v.done:
			if v.part == p {
				v.asked = s.clock()
				return v
			}
		default: // still being read
		}
	}
	return nil
}

// cut reads a piece, and holds it to what the file was when it was described.
func (s *Cache) cut(ctx context.Context, v *cacheEntry, n int) ([]byte, error) {
	b := make([]byte, v.part.Length(n))
	if err := s.from.ReadRange(ctx, v.name, b, int64(n)*exchange.PieceSize); err != nil {
		return nil, err
	}
	if sum := s.engine.Sum(b); string(sum[:]) != string(v.hashes[n*gm.HashSize:][:gm.HashSize]) {
		return nil, fmt.Errorf("%w: the file has changed since it was asked for", lookup.ErrDamaged)
	}
	return b, nil
}
