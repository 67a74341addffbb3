package export

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/ledger/durable"
)

const (
	cachePurpose = "xinqiao/source-index/v1"
	// cacheFrom is the size of the smallest export whose index is worth keeping.
	cacheFrom = 256 << 10
	// syncEvery bounds the dirty pages for which a commit of the ledger may have to wait.
	syncEvery = 8 << 20
)

// IndexCache keeps the indexes of exports across restarts and reloads, in one encrypted file for each item. Its
// failures are logged and cost only a rebuild. It is safe for concurrent use by one process.
type IndexCache struct {
	dir     string
	keys    source.LocalKeys
	log     *slog.Logger
	program func() ([]byte, error) // hash of the running executable
	writing sync.Mutex
}

// NewIndexCache returns a cache in dir, which it creates when needed. Nothing else may be stored there.
func NewIndexCache(dir string, keys source.LocalKeys, e gm.Engine, log *slog.Logger) *IndexCache {
	return &IndexCache{dir: dir, keys: keys, log: log, program: sync.OnceValues(func() ([]byte, error) {
		f, err := os.Open("/proc/self/exe") // during an upgrade, os.Executable names the next program
		if err != nil {
			return nil, err
		}
		h := e.NewHash()
		_, err = io.Copy(h, f)
		return h.Sum(nil), errors.Join(err, f.Close())
	})}
}

func (c *IndexCache) path(item exchange.Item) string {
	return filepath.Join(c.dir, url.PathEscape(string(item))+".idx")
}

// Prune deletes the indexes of all but these items.
func (c *IndexCache) Prune(keep []exchange.Item) {
	wanted := map[string]bool{}
	for _, item := range keep {
		wanted[c.path(item)] = true
	}
	entries, _ := os.ReadDir(c.dir) // it may not exist
	for _, e := range entries {
		if path := filepath.Join(c.dir, strings.TrimSuffix(e.Name(), ".new")); !wanted[path] {
			c.remove(path)
		}
	}
}

// remove deletes an index, and any copy that a crash has left incomplete. Lookups in an open index continue.
func (c *IndexCache) remove(path string) {
	for _, name := range []string{path, path + ".new"} {
		if err := os.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			c.log.Warn("failed to delete a cached index", "err", err)
		}
	}
}

// inputs hashes all that the index of an export depends on. content is the verified hash of the file.
func (c *IndexCache) inputs(x *itemFile, content gm.Digest) ([]byte, error) {
	program, programErr := c.program()
	b, err := json.Marshal([]any{program, content, x.Table, x.item.CatalogueItem, x.item.Population})
	// The rules of a time zone come from the operating system.
	for day := time.Date(1900, 1, 1, 0, 0, 0, 0, time.UTC); day.Year() < 2100; day = day.Add(24 * time.Hour) {
		_, offset := day.In(x.item.CellFormat.Zone).Zone()
		b = binary.AppendVarint(b, int64(offset))
	}
	sum := x.office.Engine.Sum(b)
	return sum[:], errors.Join(programErr, err)
}

// index returns the cached index of an export if reuse is set and its inputs are unchanged. Otherwise it calls
// parse and caches the result. c may be nil.
func (c *IndexCache) index(
	ctx context.Context, x *itemFile, file *pinnedFile, content gm.Digest, reuse bool,
	parse func() (*source.Index, error),
) (*source.Index, error) {
	if c == nil {
		return parse()
	}
	if reuse && file.size >= cacheFrom {
		if cached, err := c.load(x, content); err == nil && cached.HoldsOn(file.modified) {
			return cached, nil
		} else if err == nil {
			cached.Close()
		} else if errors.Is(err, diskmap.ErrStorage) {
			c.log.Warn("rebuilding a damaged cached index", "item", x.item.Item, "err", err)
		}
	}
	c.remove(c.path(x.item.Item))
	built, err := parse()
	if err != nil || file.size < cacheFrom {
		return built, err
	}
	var cached *source.Index
	if err = c.save(ctx, x, content, built); err == nil {
		cached, err = c.load(x, content)
	}
	if err != nil {
		c.log.Warn("failed to cache an index; the next start will rebuild it", "item", x.item.Item, "err", err)
		return built, nil
	}
	built.Close()
	return cached, nil
}

func (c *IndexCache) save(ctx context.Context, x *itemFile, content gm.Digest, built *source.Index) error {
	inputs, err := c.inputs(x, content)
	if err = errors.Join(err, os.MkdirAll(c.dir, 0o700)); err != nil {
		return err
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	// The ledger shares the disk, and stops if it is full.
	if disk, err := durable.StatDisk(c.dir); err == nil && disk.Free < uint64(built.StoredSize()+1<<30) {
		return fmt.Errorf("it would leave less than 1 GiB free in %s", c.dir)
	}
	wrap := func(key []byte) ([]byte, error) { return c.keys.SealLocal(cachePurpose, inputs, key) }
	return durable.Replace(c.path(x.item.Item), 0o600, func(w io.Writer) error {
		return built.Save(&syncingWriter{ctx: ctx, w: w}, x.office.Engine, wrap)
	}, nil)
}

func (c *IndexCache) load(x *itemFile, content gm.Digest) (*source.Index, error) {
	return source.LoadIndex(x.item, c.path(x.item.Item), x.office.Engine, func(wrapped []byte) ([]byte, error) {
		inputs, err := c.inputs(x, content)
		if err != nil {
			return nil, err
		}
		return c.keys.OpenLocal(cachePurpose, inputs, wrapped)
	})
}

// syncingWriter syncs a file every syncEvery bytes, and fails once ctx has ended.
type syncingWriter struct {
	ctx   context.Context
	w     io.Writer
	dirty int
}

func (s *syncingWriter) Write(b []byte) (int, error) {
	n, err := s.w.Write(b)
	s.dirty += n
	if f, ok := s.w.(*os.File); ok && err == nil && s.dirty >= syncEvery {
		s.dirty, err = 0, f.Sync()
	}
	return n, errors.Join(err, s.ctx.Err())
}
