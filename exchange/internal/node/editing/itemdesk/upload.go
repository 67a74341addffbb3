package itemdesk

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/supply/loads"
	"xinqiao/policy/rule"
)

const uploadsKey = "item-uploads"

// waitingUpload is an export or a revision with its first signature. An item has at most one of each.
type waitingUpload struct {
	offer.Upload
	Key        string      // of the first signer
	Base       string      // see Desk.baseOf and revisions.baseOf
	Comparison *comparison `json:",omitempty"` // of an export
	Settings   []byte      `json:",omitempty"` // of a revision; see itemSettings
}

func exportOf(sum string, asOf time.Time) loads.Export {
	x := loads.Export{Modified: asOf}
	_, _ = hex.Decode(x.Hash[:], []byte(sum)) // Begin has computed it
	return x
}

func (d *Desk) exportPaths() map[exchange.Item]string {
	return sources.ExportPaths(host.Config{Sources: d.Sources.Configs()})
}

// sameFile returns the items that are read from an item's export.
func (d *Desk) sameFile(item exchange.Item) []exchange.Item {
	paths := d.exportPaths()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(paths)),
		func(other exchange.Item) bool { return paths[other] != paths[item] })
}

// baseOf identifies the mappings and the data against which an item's upload is checked.
func (d *Desk) baseOf(ctx context.Context, item exchange.Item) (base string, err error) {
	for _, item := range d.sameFile(item) {
		version, unread := d.Sources.Loads.Version(ctx, item)
		dataTime, err := d.Sources.DataTime(ctx, item)
		if err := cmp.Or(unread, err); err != nil {
			return "", err
		}
		base += fmt.Sprintf("%s %x %d %d\n", item, d.Sources.Contract(item), version, dataTime.UnixMilli())
	}
	return base, nil
}

func readList[T any](table records.Table[[]byte], key string) (list []T, err error) {
	raw, found, err := table.Get([]byte(key))
	if !found || err != nil {
		return nil, err
	}
	err = json.Unmarshal(raw, &list)
	return list, err
}

// waitingUploads leaves out the expired ones.
func (d *Desk) waitingUploads(ctx context.Context) ([]waitingUpload, error) {
	list, err := readList[waitingUpload](d.uploads, uploadsKey)
	list = slices.DeleteFunc(list, func(u waitingUpload) bool { return d.Host.Clock().After(u.Due) })
	for i, u := range list {
		baseOf := d.baseOf
		if u.Revision != nil {
			baseOf = d.revisions.baseOf
		}
		base, err := baseOf(ctx, u.Item)
		if err != nil {
			return nil, err
		}
		list[i].Outdated = base != u.Base
	}
	return list, err
}

// replaces reports whether only one of the two can wait at a time.
func (u waitingUpload) replaces(other waitingUpload) bool {
	return u.Item == other.Item && (u.Revision == nil) == (other.Revision == nil)
}

// replaceUploads removes the waiting uploads that match and the expired ones, and adds next. reason is why those that
// match end unused, or empty. The caller holds applying.
func (d *Desk) replaceUploads(ctx context.Context, match func(waitingUpload) bool, reason offer.Outcome,
	next ...waitingUpload) error {
	stored, storedErr := readList[waitingUpload](d.uploads, uploadsKey)
	unused, err := readList[offer.UnusedUpload](d.uploads, unusedUploadsKey)
	if err := cmp.Or(storedErr, err); err != nil {
		return err
	}
	var kept []waitingUpload
	now := d.Host.Clock()
	for _, u := range stored {
		if match(u) || now.After(u.Due) && d.Member.ClockAgreed(ctx) {
			unused = u.appendIfUnused(unused, reason, now)
		} else {
			kept = append(kept, u)
		}
	}
	rawKept, keptErr := json.Marshal(append(kept, next...))
	rawUnused, unusedErr := json.Marshal(unused)
	listUnused, err := d.uploads.Set([]byte(unusedUploadsKey), rawUnused)
	if err := cmp.Or(keptErr, unusedErr, err); err != nil {
		return err
	}
	defer d.pruneUploads(ctx)
	return d.uploads.Put([]byte(uploadsKey), rawKept, listUnused)
}

// pruneUploads deletes the stored files that neither wait nor are in force. The caller holds applying.
func (d *Desk) pruneUploads(ctx context.Context) {
	list, err := d.waitingUploads(ctx)
	var waiting []gm.Digest
	for _, u := range list {
		if u.Returned == nil && u.Revision == nil {
			waiting = append(waiting, exportOf(u.Sum, u.AsOf).Hash)
		}
	}
	if err == nil {
		err = d.Sources.Loads.Prune(ctx, slices.Collect(maps.Keys(d.exportPaths())), waiting)
	}
	if err != nil && ctx.Err() == nil {
		d.Host.Log.Warn("failed to delete replaced uploads; retrying within an hour", "err", err)
	}
}

// submitUpload takes the first signature.
func (d *Desk) submitUpload(ctx context.Context, w *draft, base string, s signing.Signed) error {
	if now, err := d.baseOf(ctx, w.Replaces); err != nil || now != base {
		return cmp.Or(err, offer.Refuse("changed", ""))
	}
	compared, err := d.uploadAudit.compare(ctx, w)
	if err != nil {
		return err
	}
	if err := d.Sources.Loads.Uploads.Put(exportOf(w.Sum, w.AsOf).Hash, w.path); err != nil {
		return err
	}
	u := offer.Upload{ID: w.ID, Item: w.Replaces, File: w.File, Sum: w.Sum, AsOf: w.AsOf, Reports: w.Reports}
	return d.awaitSecond(ctx, waitingUpload{Upload: u, Base: base, Comparison: compared}, s)
}

// awaitSecond stores an upload with its first signature. The caller holds applying.
func (d *Desk) awaitSecond(ctx context.Context, u waitingUpload, first signing.Signed) error {
	now := d.Host.Clock()
	u.First = offer.Act{By: first.Signer, Role: first.Role, Time: now}
	u.Key = first.Key
	u.Due = now.Add(rule.PublishWithin)
	return d.replaceUploads(ctx, u.replaces, offer.Superseded, u)
}

// Uploads returns the exports and revisions that wait for a second signature or were returned.
func (d *Desk) Uploads(ctx context.Context) (shown []offer.Upload, err error) {
	list, err := d.waitingUploads(ctx)
	for _, u := range list {
		shown = append(shown, u.Upload)
	}
	return shown, err
}

func (d *Desk) withUpload(ctx context.Context, id string, do func(waitingUpload) error) error {
	d.applying.Lock()
	defer d.applying.Unlock()
	list, err := d.waitingUploads(ctx)
	i := slices.IndexFunc(list, func(u waitingUpload) bool { return u.ID == id })
	if i < 0 {
		return cmp.Or(err, offer.Refuse("changed", ""))
	}
	return do(list[i])
}

// SignUpload takes the second signature, and puts the export or the revision in force.
func (d *Desk) SignUpload(ctx context.Context, id string, s signing.Signed) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), applyTimeout)
	defer cancel()
	d.Sources.RecordLoads(ctx) // a delivery since the check outdates the upload
	return d.withUpload(ctx, id, func(u waitingUpload) error {
		if err := d.checkSigners(ctx, u, s); err != nil {
			return err
		}
		if err := d.keep(u.Item, s); err != nil {
			return err
		}
		apply := d.installUpload
		if u.Revision != nil {
			apply = d.revisions.apply
		}
		if err := apply(ctx, u, []string{u.First.By, s.Signer}); err != nil {
			return err
		}
		_, err := d.Sources.Probe(ctx)
		return errors.Join(err, d.replaceUploads(ctx, u.replaces, ""), d.Host.ReplicateFiles())
	})
}

func (d *Desk) installUpload(ctx context.Context, u waitingUpload, signers []string) error {
	x := exportOf(u.Sum, u.AsOf)
	install := func() error { return explainWrite(d.Sources.Loads.Sources.Install(u.Item, x)) }
	return d.Sources.Loads.Approve(ctx, d.sameFile(u.Item), x, signers, install)
}

// checkSigners requires two different people, of whom the first is still in office.
func (d *Desk) checkSigners(ctx context.Context, u waitingUpload, second signing.Signed) error {
	snapshot, err := d.Publisher.RuleSnapshot(ctx)
	if err != nil {
		return err
	}
	inOffice := slices.ContainsFunc(snapshot.Member(d.Member.Self).Administrators, func(a exchange.Administrator) bool {
		return a.Key == u.Key && a.Role == u.First.Role && a.SignsAt(d.Host.Clock())
	})
	if !inOffice || !u.WaitsFor(second.Role) || second.Key == u.Key || second.Signer == u.First.By {
		return offer.Refuse("changed", "")
	}
	return nil
}

// ReturnUpload voids the first signature, and deletes the file.
func (d *Desk) ReturnUpload(ctx context.Context, id, reason string, s signing.Signed) error {
	return d.withUpload(ctx, id, func(u waitingUpload) error {
		if err := d.keep(u.Item, s); err != nil {
			return err
		}
		u.Returned = &offer.Act{By: s.Signer, Role: s.Role, Time: d.Host.Clock(), Reason: reason}
		return d.replaceUploads(ctx, u.replaces, "", u)
	})
}

// DiscardUpload deletes an upload for the role that has submitted it.
func (d *Desk) DiscardUpload(ctx context.Context, id string, by exchange.AdminRole) error {
	return d.withUpload(ctx, id, func(u waitingUpload) error {
		if by != u.First.Role {
			return offer.Refuse("changed", "")
		}
		return d.replaceUploads(ctx, u.replaces, offer.Discarded)
	})
}
