package manifest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/vaultdir"
)

const (
	shards     = 256
	raiseBatch = 1024
)

// Scan compares every file and entry, and lists the files that have no entry yet. It calls visit for each, with the
// file's path in the vault. It keeps the names of one subdirectory in memory.
func (m *Manifest) Scan(ctx context.Context, visit func(path string, outdated bool)) error {
	refused := m.refused.Load()
	newer := map[string]vaultdir.Version{}
	unmigrated, err := m.files.Names("")
	if err != nil {
		return err
	}
	for shard := range shards {
		names, err := m.names(fmt.Sprintf("%02x", shard), unmigrated)
		if err != nil {
			return err
		}
		for _, name := range names {
			_, err := m.compare(name, newer)
			outdated := errors.Is(err, lookup.ErrDamaged)
			if outdated || errors.Is(err, fs.ErrNotExist) {
				err = nil
			}
			if len(newer) == raiseBatch {
				err = m.raise(newer)
				clear(newer)
			}
			if err := errors.Join(err, ctx.Err()); err != nil {
				return err
			}
			visit(vaultdir.Sharded(name), outdated)
		}
	}
	m.refused.CompareAndSwap(refused, nil)
	return m.raise(newer)
}

// names returns the files that belong in a subdirectory, whether they exist or only have an entry.
func (m *Manifest) names(shard string, unmigrated []string) ([]string, error) {
	names, err := m.files.Names(shard)
	if err != nil {
		return nil, err
	}
	for _, name := range unmigrated {
		if strings.HasPrefix(name, shard) {
			names = append(names, name)
		}
	}
	err = m.entries.EachFrom([]byte(shard), func(name, _ []byte) error {
		if !strings.HasPrefix(string(name), shard) {
			return records.ErrStop
		}
		names = append(names, string(name))
		return nil
	})
	slices.Sort(names)
	return slices.Compact(names), err
}

// Sample reads one file of each subdirectory, so that Refused shows a larger loss without a Scan.
func (m *Manifest) Sample() error {
	for shard := range shards {
		err := m.entries.EachFrom(fmt.Appendf(nil, "%02x", shard), func(name, _ []byte) error {
			_, _ = m.Read(string(name)) // it notes a refusal, and Scan reports other errors
			return records.ErrStop
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Refused returns the path of a file that Read has refused since the last whole Scan began, or "".
func (m *Manifest) Refused() string {
	if name := m.refused.Load(); name != nil {
		return vaultdir.Sharded(*name)
	}
	return ""
}

// Size returns the number of entries.
func (m *Manifest) Size() (int, error) { return m.entries.Count() }
