package sources

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/loads"
)

// Exports has the files that items are read from.
type Exports map[exchange.Item]string

// ExportsOf returns the files of those items that c reads from an export.
func ExportsOf(c host.Config, items []exchange.CatalogueItem) Exports {
	paths := ExportPaths(c)
	maps.DeleteFunc(paths, func(item exchange.Item, _ string) bool { return !hasItem(items, item) })
	return paths
}

func hasItem(items []exchange.CatalogueItem, item exchange.Item) bool {
	return slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == item })
}

// Retired returns the unpublished items that have no export, as after a withdrawal. That is no fault of their source.
func Retired(c host.Config) (items []exchange.Item) {
	_, drafts, _ := governance.ReadCatalogue(c.Catalogue, c.Department) // its faults are reported elsewhere
	for item, path := range ExportsOf(c, drafts) {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			items = append(items, item)
		}
	}
	return items
}

// DeleteUnreadCopies deletes those of the former exports that the node has copied itself, and that no item reads any
// more. published is the catalogue that has just been published. Nothing else may call it, least of all a start.
func (s *Set) DeleteUnreadCopies(ctx context.Context, former Exports, published []exchange.CatalogueItem) error {
	read, err := s.stillRead(ctx, former, published)
	if err != nil {
		return err
	}
	for item, path := range former {
		if isAmong(path, read) || !fileedit.IsOwnCopy(path) {
			continue
		}
		err = errors.Join(err, s.deleteUpload(path, read), removeCopy(s.host, item, path))
	}
	return errors.Join(err, s.retire())
}

// stillRead returns the exports of all items that are published or about to be, by the settings in use and on file.
func (s *Set) stillRead(ctx context.Context, former Exports, published []exchange.CatalogueItem) (
	paths []string, err error) {
	onFile, err := s.configs()
	if err != nil {
		return nil, err
	}
	_, drafts, _ := governance.ReadCatalogue(s.host.Config.Catalogue, s.host.Config.Department) // an unread one counts
	for _, c := range []host.Config{{Sources: s.Configs()}, {Sources: onFile}} {
		for item, path := range ExportPaths(c) {
			load, err := s.disk.Version(ctx, item) // only a published item gets one
			if err != nil {
				return nil, err
			}
			withdrawn := former[item] != "" || load != 0 && hasItem(drafts, item)
			if hasItem(published, item) || !withdrawn {
				paths = append(paths, path)
			}
		}
	}
	return paths, nil
}

// isAmong reports whether one of the paths leads to the same file.
func isAmong(path string, paths []string) bool {
	file, err := os.Stat(path)
	return err == nil && slices.ContainsFunc(paths, func(path string) bool {
		other, err := os.Stat(path)
		return err == nil && os.SameFile(file, other)
	})
}

// deleteUpload deletes the upload in the vault, from which a copy would be installed again, unless one of the exports
// that are still read has the same content.
func (s *Set) deleteUpload(path string, read []string) error {
	x, _ := loads.ReadExport(path)
	shared := slices.ContainsFunc(read, func(path string) bool {
		other, _ := loads.ReadExport(path)
		return other.Hash == x.Hash
	})
	if shared {
		return nil
	}
	return s.disk.Uploads.Delete(x.Hash)
}

func removeCopy(h *host.Host, item exchange.Item, path string) error {
	h.Log.Info("deleting the node's copy of an export that is no longer read", "item", item, "path", path)
	return errors.Join(os.Remove(path), os.Remove(path+".sm3"))
}

// retire stops watching the exports that Retired names, and deletes their indexes.
func (s *Set) retire() error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	c := s.host.Config
	c.Sources = now.configs
	now.Retire(Retired(c))
	s.indexes.Prune(now.IndexedExports())
	return nil
}
