package sources

import (
	"errors"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/loads"
)

// Installed has the exports that a running standby has installed from uploads, by their paths.
type Installed map[string]installed

type installed struct {
	item   exchange.Item
	upload gm.Digest
}

// DeleteUnread is a standby's part of DeleteUnreadCopies. The standby learns of that publication when the upload leaves
// its vault, so the first call, at a start, deletes nothing.
func (x Installed) DeleteUnread(h *host.Host, c host.Config) error {
	published, drafts, err := governance.ReadCatalogue(c.Catalogue, c.Department)
	if err != nil {
		return nil // Prepare reports it
	}
	uploads := newLoadHost(h).Uploads
	read := slices.Collect(maps.Values(ExportsOf(c, published)))
	for path, former := range x {
		listed := hasItem(published, former.item) || hasItem(drafts, former.item) // or else a restore may have lost it
		if !listed || uploads.Has(former.upload) || isAmong(path, read) {
			continue
		}
		delete(x, path)
		if fileedit.IsOwnCopy(path) {
			err = errors.Join(err, removeCopy(h, former.item, path))
		}
	}
	for item, path := range ExportPaths(c) {
		if export, found := loads.ReadExport(path); found && uploads.Has(export.Hash) {
			x[path] = installed{item, export.Hash}
		}
	}
	return err
}
