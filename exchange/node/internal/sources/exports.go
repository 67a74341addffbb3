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
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

// The operator delivers exports to both hosts of a department. If a delivery fails, a takeover must not bring back
// data that the department has already replaced, so the active host notes which exports it has used.

// ExportsFile returns the path of those notes, which the standby receives.
func ExportsFile(c host.Config) string { return filepath.Join(c.Data, "exports.json") }

// UploadsDir returns the directory in which uploads wait for a signature.
func UploadsDir(c host.Config) string { return filepath.Join(c.Data, "item-uploads") }

// LastExport returns the time of the item's latest export on either host. A time after now does not count.
func LastExport(c host.Config, item exchange.Item, now time.Time) time.Time {
	last := time.Unix(0, readExports(c)[item].Modified)
	info, err := os.Stat(ExportPaths(c)[item])
	if err == nil && info.ModTime().After(last) && info.ModTime().Before(now) {
		return info.ModTime()
	}
	return last
}

type usedExport struct {
	Host     ledger.Host `json:"host"`
	SM3      []byte      `json:"sm3"`
	Modified int64       `json:"modified"` // Unix nanoseconds
}

func readExports(c host.Config) map[exchange.Item]usedExport {
	used := map[exchange.Item]usedExport{}
	raw, _ := os.ReadFile(ExportsFile(c))
	_ = json.Unmarshal(raw, &used) // the next load replaces a missing or damaged file
	return used
}

func (u usedExport) check(c host.Config, hash gm.Digest, modified time.Time) error {
	if u.Host != host.Number(c).Other() || slices.Equal(u.SM3, hash[:]) || modified.UnixNano() > u.Modified {
		return nil
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
		Msg:  "the export is older than the one that the department's other host has used",
		Hint: "deliver the current export to both hosts"}
}

// useExport is source.Office.UseExport.
func (s *Set) useExport(item exchange.Item, hash gm.Digest, modified time.Time) error {
	s.exports.Lock()
	defer s.exports.Unlock()
	c := s.host.Config
	used := readExports(c)
	if err := used[item].check(c, hash, modified); err != nil || slices.Equal(used[item].SM3, hash[:]) &&
		used[item].Host == host.Number(c) {
		return err
	}
	used[item] = usedExport{host.Number(c), hash[:], modified.UnixNano()}
	raw, _ := json.Marshal(used) // it has only numbers and bytes
	if err := durable.Replace(ExportsFile(c), 0o600, durable.Bytes(raw), nil); err != nil {
		s.host.Log.Warn("failed to note the export in use", "item", item, "err", err)
	}
	return nil
}

// Prepare indexes the exports of c on a standby, so that a takeover need not. It returns the items whose export is
// missing or older than the active host's.
func Prepare(ctx context.Context, h *host.Host, c host.Config) (outdated []string, err error) {
	items, err := host.ReadAllItems(c)
	var current sync.Map
	used := readExports(c)
	office := source.Office{Items: items, Engine: h.ID.Engine, Clock: h.Clock, Population: c.Population,
		IndexDir: c.Data, IndexCache: newIndexCache(h), Yield: h.Priority.Yield,
		UseExport: func(item exchange.Item, hash gm.Digest, modified time.Time) error {
			err := used[item].check(c, hash, modified)
			current.Store(item, err == nil)
			return err
		}}
	var all source.Department
	for name, own := range c.Sources {
		if own.Tables != nil {
			err = errors.Join(err, all.Attach(name, own, office))
		}
	}
	_ = all.Probe(ctx) // the active host reports faults of the content
	for item := range ExportPaths(c) {
		if ok, _ := current.Load(item); ok != true && used[item].Host != 0 {
			outdated = append(outdated, string(item))
		}
	}
	if slices.Sort(outdated); err == nil {
		office.IndexCache.Prune(&all)
	}
	return outdated, errors.Join(err, all.Close())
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

func newIndexCache(h *host.Host) *source.IndexCache {
	return source.NewIndexCache(filepath.Join(h.Config.Data, "source-index"), h.ID.Keys, h.ID.Engine, h.Log)
}
