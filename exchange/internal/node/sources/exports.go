package sources

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/loads"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

// The operator delivers exports to both hosts of a department. If a delivery fails, a takeover must not bring back
// data that the department has already replaced, so the active host notes which exports it has used. These notes,
// in host.ExportsFile, count only until an item's loads are on the ledger.

// UploadsDir returns the directory in which uploads wait for a signature.
func UploadsDir(c host.Config) string { return filepath.Join(c.Data, "item-uploads") }

// DataTime returns the time of the item's export in force.
func (s *Set) DataTime(ctx context.Context, item exchange.Item) (time.Time, error) {
	version, err := s.disk.Version(ctx, item)
	if version == 0 || err != nil {
		return time.Unix(0, readExports(s.host.Config)[item].Modified), err
	}
	e, err := s.disk.Entry(version - 1)
	return e.DataTime, err
}

type usedExport struct {
	Host     ledger.Host `json:"host"`
	SM3      []byte      `json:"sm3"`
	Modified int64       `json:"modified"` // Unix nanoseconds
}

func readExports(c host.Config) map[exchange.Item]usedExport {
	used := map[exchange.Item]usedExport{}
	raw, _ := os.ReadFile(host.ExportsFile(c))
	_ = json.Unmarshal(raw, &used) // the next load replaces a missing or damaged file
	return used
}

// replaces reports whether the other host has used another export than the one with this hash.
func (u usedExport) replaces(c host.Config, hash gm.Digest) bool {
	return u.Host == host.Number(c).Other() && !slices.Equal(u.SM3, hash[:])
}

// useExport returns a source.Office.UseExport.
func (s *Set) useExport(mappings map[exchange.Item]mapping) func(exchange.Item, gm.Digest, time.Time) error {
	return func(item exchange.Item, hash gm.Digest, modified time.Time) error {
		if recorded, err := s.disk.Recorded(item); recorded || err != nil {
			return err
		}
		x, _ := loads.ReadExport(mappings[item].path)
		return s.noteExport(item, loads.Export{Hash: hash, Hashed: x.Hashed, Modified: modified})
	}
}

func (s *Set) noteExport(item exchange.Item, x loads.Export) error {
	s.exports.Lock()
	defer s.exports.Unlock()
	c := s.host.Config
	used := readExports(c)
	switch last := used[item]; {
	case last.replaces(c, x.Hash) && !s.disk.DeliveredWhileActive(item, x):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
			Msg:  "the export may be older than the one that the department's other host has used",
			Hint: "deliver the current export to both hosts"}
	case last.Host == host.Number(c) && slices.Equal(last.SM3, x.Hash[:]):
		return nil
	}
	used[item] = usedExport{host.Number(c), x.Hash[:], x.Modified.UnixNano()}
	raw, _ := json.Marshal(used) // it has only numbers and bytes
	if err := durable.Replace(host.ExportsFile(c), 0o600, durable.Bytes(raw), nil); err != nil {
		s.host.Log.Warn("failed to note the export in use", "item", item, "err", err)
	}
	return nil
}

// Prepare indexes the exports of c on a standby, so that a takeover need not. It returns the published items whose
// export is missing or older than the active host's.
func Prepare(ctx context.Context, h *host.Host, c host.Config) (outdated []string, err error) {
	published, drafts, err := governance.ReadCatalogue(c.Catalogue, c.Department)
	disk := newLoadHost(h)
	for item, path := range ExportPaths(c) {
		err = errors.Join(err, disk.Observe(ctx, item, path))
		if x, missing := disk.MissingUpload(ctx, item, path); missing {
			err = errors.Join(err, install(h, disk.Uploads, path, x))
		}
	}
	var verified sync.Map // an item → its export's hash
	used := readExports(c)
	office := source.Office{Items: slices.Concat(published, drafts), Engine: h.ID.Engine, Clock: h.Clock,
		Population: c.Population, IndexDir: c.Data, Yield: h.Priority.Yield,
		UseExport: func(item exchange.Item, hash gm.Digest, _ time.Time) error {
			verified.Store(item, hash)
			return nil
		}}
	all := department.Sources{IndexCache: newIndexCache(h)}
	for name, own := range c.Sources {
		if own.Tables != nil {
			err = errors.Join(err, all.Attach(name, own, office))
		}
	}
	_ = all.Probe(ctx) // the active host reports faults of the content
	for item, path := range ExportPaths(c) {
		if hasItem(drafts, item) { // after a withdrawal, neither host needs it
			continue
		}
		hash, intact := verified.Load(item)
		fit := used[item].Host == 0 || intact && !used[item].replaces(c, hash.(gm.Digest))
		version, unread := disk.Version(ctx, item)
		if version != 0 {
			fit, unread = disk.WouldServe(ctx, item, path, intact)
		}
		err = errors.Join(err, unread)
		if !fit {
			outdated = append(outdated, string(item))
		}
	}
	if slices.Sort(outdated); err == nil {
		all.IndexCache.Prune(all.IndexedExports())
	}
	return outdated, errors.Join(err, all.Close())
}

// LoadsRevision changes when Prepare may have another result for the same exports.
func LoadsRevision(h *host.Host) string {
	ctx, cancel := context.WithTimeout(context.Background(), host.PeerTimeout)
	defer cancel()
	return newLoadHost(h).Revision(ctx)
}

// ExportPaths returns the file of each item that is read from an export.
func ExportPaths(c host.Config) map[exchange.Item]string {
	paths := map[exchange.Item]string{}
	for _, own := range c.Sources {
		if own.Tables != nil {
			for item, table := range own.Tables.Items {
				paths[item] = filepath.Join(own.Tables.Dir, table.File)
			}
		}
	}
	return paths
}

func newIndexCache(h *host.Host) *export.IndexCache {
	return export.NewIndexCache(filepath.Join(h.Config.Data, "source-index"), h.ID.Keys, h.ID.Engine, h.Log)
}
