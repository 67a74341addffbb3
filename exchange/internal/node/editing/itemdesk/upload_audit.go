package itemdesk

import (
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/lang"
)

const unusedUploadsKey = "item-uploads-unused"

// uploadAudit guards the comparison of an upload with the data in force. A file with one person's number would reveal
// whether that person is in the register. So the comparison is made only after the first signature, each reading of it
// is recorded on the ledger, and the auditor sees the uploads that never came into force.
type uploadAudit struct{ desk *Desk }

// A comparison is what the data in force reveals about an upload.
type comparison struct {
	Reports     []offer.Report // with the holds that depend on the reference, such as for subjects who are gone
	Differences []offer.Difference
}

// compare takes a signed draft.
func (a uploadAudit) compare(ctx context.Context, w *draft) (*comparison, error) {
	d := a.desk
	reports, err := d.readUpload(ctx, w, source.ReadRowCounts(d.Host.Config.Vault).WithKeys(d.Host.ID.Keys))
	if err != nil {
		return nil, d.explain(w, err)
	}
	entries, err := d.entriesOfExport(ctx, w.Replaces)
	c := &comparison{Reports: reports}
	for _, entry := range entries {
		found, err := d.Sources.CompareExport(ctx, entry.Item, w.path, exportOf(w.Sum, w.AsOf).Hash)
		shown := offer.Difference{}
		if err != nil {
			d.Host.Log.Warn("failed to compare an upload with the export in force", "item", entry.Item, "err", err)
		} else {
			shown = describeDifference(found)
		}
		shown.Title = lang.Text{ZH: entry.Title, EN: entry.TitleEN}
		c.Differences = append(c.Differences, shown)
	}
	return c, err
}

func describeDifference(d export.Difference) offer.Difference {
	shown := offer.Difference{Compared: true, Added: d.Added, Removed: d.Removed, Changed: d.Changed,
		Unchanged: d.Unchanged}
	for _, count := range d.Statuses {
		shown.Statuses = append(shown.Statuses, offer.StatusCount(count))
	}
	return shown
}

// CompareUpload records that an officer reads a waiting upload's comparison, and then returns the upload with it. An
// upload that release 0.4.0 has stored has none.
func (a uploadAudit) CompareUpload(ctx context.Context, officer, id string) (offer.Upload, error) {
	list, err := a.desk.waitingUploads(ctx)
	i := slices.IndexFunc(list, func(u waitingUpload) bool { return u.ID == id && u.Returned == nil && !u.Outdated })
	if i < 0 {
		return offer.Upload{}, cmp.Or(err, offer.Refuse("changed", ""))
	}
	u := list[i]
	if u.Comparison == nil {
		return u.Upload, nil
	}
	if err := a.desk.recordRead(ctx, officer, u.Item, "upload", u.ID); err != nil {
		return offer.Upload{}, err
	}
	u.Reports = u.Comparison.Reports
	u.Differences = u.Comparison.Differences
	return u.Upload, nil
}

// recordRead records an audited read of figures about an item's data. name is that of the draft's kind.
func (d *Desk) recordRead(ctx context.Context, officer string, item exchange.Item, name, id string) error {
	return d.Audit(ctx, exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.ByOfficer, By: officer,
		For: map[string]string{"item": string(item), name: id}})
}

// UnusedUploads lists the uploads that had a first signature and can no longer come into force, newest first.
func (a uploadAudit) UnusedUploads(context.Context) ([]offer.UnusedUpload, error) {
	d := a.desk
	stored, err := readList[waitingUpload](d.uploads, uploadsKey) // first, so that one which ends now is not missed
	if err != nil {
		return nil, err
	}
	list, err := readList[offer.UnusedUpload](d.uploads, unusedUploadsKey)
	for _, u := range stored {
		list = u.appendIfUnused(list, "", d.Host.Clock())
	}
	slices.SortStableFunc(list, func(a, b offer.UnusedUpload) int { return b.First.Time.Compare(a.First.Time) })
	return list, err
}

// appendIfUnused adds an upload that was returned, has expired, or ends now for the given reason, which may be empty.
func (u waitingUpload) appendIfUnused(list []offer.UnusedUpload, reason offer.Outcome,
	now time.Time) []offer.UnusedUpload {
	unused := offer.UnusedUpload{ID: u.ID, Item: u.Item, File: u.File, Sum: u.Sum, First: u.First, Outcome: reason,
		Ended: now}
	if u.Returned != nil {
		unused.Outcome = offer.Returned
		unused.Ended = u.Returned.Time
	} else if now.After(u.Due) {
		unused.Outcome = offer.Expired
		unused.Ended = u.Due
	}
	listed := slices.ContainsFunc(list, func(other offer.UnusedUpload) bool { return other.ID == u.ID })
	if u.Revision != nil || unused.Outcome == "" || listed {
		return list
	}
	unused.Title = u.Reports[0].Title
	unused.Rows = u.Reports[0].Rows
	return append(list, unused)
}
