package itemdesk

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// revisions changes the settings or the entry of a published item. A revision waits for its second signature among
// the uploads.
type revisions struct{ desk *Desk }

// baseOf identifies the settings and the entry from which a revision starts. New data does not outdate a revision,
// or one of an item with nightly exports could be signed only on the same day.
func (v revisions) baseOf(ctx context.Context, item exchange.Item) (string, error) {
	entry, err := v.desk.publishedEntry(ctx, item)
	if _, withdrawn := errors.AsType[*offer.Refusal](err); withdrawn {
		return "", nil
	}
	sum := v.desk.Member.Engine.Sum(canon.MustMarshal(entry))
	return fmt.Sprintf("revision %x %x", v.desk.Sources.Contract(item), sum), err
}

// inForce returns an item's published entry, and a copy of its settings in use.
func (v revisions) inForce(ctx context.Context, item exchange.Item) (exchange.CatalogueItem, itemSettings, error) {
	entry, entryErr := v.desk.publishedEntry(ctx, item)
	settings, err := v.desk.settingsOf(item)
	return entry, settings, cmp.Or(entryErr, err)
}

// prepare checks an item's next entry and settings, and returns what the first signature does. base is the result of
// baseOf before they were drafted.
func (v revisions) prepare(ctx context.Context, base string, entry exchange.CatalogueItem, next itemSettings) (
	c offer.Change, err error) {
	oldEntry, old, err := v.inForce(ctx, entry.Item)
	if err != nil {
		return c, err
	}
	report, _, err := v.check(ctx, base, entry, next)
	if err != nil {
		return c, err
	}
	u := waitingUpload{Base: base}
	if u.Settings, err = next.encode(); err != nil {
		return c, err
	}
	c.ID = strings.ToLower(rand.Text()[:8])
	c.Entry = entry
	c.Reports = []offer.Report{describe(report, next.Config.Tables != nil)}
	c.Revision = &offer.Revision{Before: old.define(oldEntry), After: next.define(entry)}
	if reflect.DeepEqual(c.Revision.Before, c.Revision.After) {
		return c, offer.Refuse("unchanged", "")
	}
	u.Upload = offer.Upload{ID: c.ID, Item: entry.Item, Reports: c.Reports, Revision: c.Revision}
	c.Apply = func(ctx context.Context, s signing.Signed) error { return v.submit(ctx, u, s) }
	return c, nil
}

// submit takes the first signature.
func (v revisions) submit(ctx context.Context, u waitingUpload, s signing.Signed) error {
	v.desk.applying.Lock()
	defer v.desk.applying.Unlock()
	if err := cmp.Or(v.checkBase(ctx, u.Item, u.Base), v.desk.keep(u.Item, s)); err != nil {
		return err
	}
	return v.desk.awaitSecond(ctx, u, s)
}

func (v revisions) checkBase(ctx context.Context, item exchange.Item, base string) error {
	if now, err := v.baseOf(ctx, item); err != nil || now != base {
		return cmp.Or(err, offer.Refuse("stale", ""))
	}
	return nil
}

// check reads the item's data as the revision would, and returns the files that it changes.
func (v revisions) check(ctx context.Context, base string, entry exchange.CatalogueItem, next itemSettings) (
	report quality.Report, files []fileedit.File, err error) {
	d := v.desk
	if err := v.checkBase(ctx, entry.Item, base); err != nil {
		return report, nil, err
	}
	if files, err = v.files(ctx, entry, next); err != nil {
		return report, nil, err
	}
	report, err = d.try(ctx, entry, next, source.ReadRowCounts(d.Host.Config.Vault).WithKeys(d.Host.ID.Keys))
	if err != nil && next.Config.Database != nil { // the error may have the database's address
		d.Host.Log.Warn("failed to read a database with an item's new settings", "item", entry.Item, "err", err)
		return report, nil, offer.Refuse("query", "")
	}
	return report, files, d.explain(&draft{}, err)
}

func (v revisions) files(ctx context.Context, entry exchange.CatalogueItem, next itemSettings) (
	[]fileedit.File, error) {
	d := v.desk
	oldEntry, old, err := v.inForce(ctx, entry.Item)
	if err != nil {
		return nil, err
	}
	putEntry := func(text []byte) ([]byte, error) { return text, nil }
	if entry.Version == oldEntry.Version {
		err = d.checkUnedited(ctx)
	} else {
		err = d.checkRevisable(ctx, entry)
		putEntry = func(text []byte) ([]byte, error) { return itemdraft.PutEntry(text, entry) }
	}
	if err != nil {
		return nil, err
	}
	catalogue, catalogueErr := fileedit.Edit(d.Host.Config.Catalogue, putEntry)
	config, err := fileedit.Edit(host.ConfigFile(d.Host.Config), func(text []byte) ([]byte, error) {
		return fileedit.Patch(text, []string{"sources", old.Source}, old.Config, next.Config)
	})
	if err := cmp.Or(catalogueErr, err); err != nil { // it may quote the configuration
		d.Host.Log.Warn("failed to edit an item in the node's files", "item", entry.Item, "err", err)
		return nil, offer.Refuse("layout", "")
	}
	return []fileedit.File{catalogue, config}, nil
}

// apply writes and publishes a revision with both signatures. The caller holds applying.
func (v revisions) apply(ctx context.Context, u waitingUpload, signers []string) error {
	d := v.desk
	next, err := decodeSettings(u.Settings)
	if err != nil {
		return err
	}
	_, files, err := v.check(ctx, u.Base, u.Revision.After.Entry, next) // the data may be newer than at first
	if err != nil {
		return err
	}
	if err := d.write(files); err != nil {
		return err
	}
	for _, f := range u.Revision.After.Entry.Fields { // both administrators have signed them
		if err := d.Publisher.Withdrawals.Confirm(ctx, string(u.Item)+":"+string(f.Name)); err != nil {
			return err
		}
	}
	defer d.Sources.Loads.ApproveContract(u.Item, signers)()
	if _, err := d.Publisher.PublishCatalogue(ctx); err != nil {
		d.Host.Log.Warn("failed to publish a signed change of an item", "item", u.Item, "err", err)
		return webui.Refuse(exchange.Conflict, "", "items.keywords.unpublished")
	}
	return nil
}
