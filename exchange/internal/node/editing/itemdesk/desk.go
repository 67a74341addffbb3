// Package itemdesk carries out what administrators decide in the console about their department's items: it shares a
// new one, revises or withdraws one, replaces an export, accepts a shrunken source and collects a recall's signatures.
//
// A draft lives in memory, and its encrypted upload in the data directory. Neither survives a restart, but an export
// or a revision with its first signature does. The node's files change only in the functions that take a signature.
package itemdesk

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/privacy/correction/recall"
	"xinqiao/exchange/internal/supply/source/quality"
)

// Config is what a Desk needs. Every field is required.
type Config struct {
	Host      *host.Host
	Member    *local.Member
	Publisher *publish.Publisher
	Sources   *sources.Set
	Recalls   *recall.Service
	Records   *records.DB
	Audit     func(context.Context, exchange.Viewing) error // records an audited read
}

// Desk implements console.Items. It is safe for concurrent use.
type Desk struct {
	Config
	revisions
	withdrawals
	uploadAudit
	unpublished
	statements records.Table[signing.Signed]
	halfSigned records.Table[map[exchange.Item]halfSigned]
	uploads    records.Table[[]byte] // see waitingUploads
	drafts     sync.Map              // an officer's ID → their *draft
	applying   sync.Mutex            // held while a signed change is carried out
}

// New returns a Desk, and deletes the uploads that an earlier process has left.
func New(c Config) (*Desk, error) {
	d := &Desk{Config: c}
	d.revisions = revisions{d}
	d.withdrawals = withdrawals{d}
	d.uploadAudit = uploadAudit{d}
	d.unpublished = unpublished{d}
	d.statements = records.NewTable[signing.Signed](c.Records, "statement", records.Indefinite, records.Kept)
	d.halfSigned = records.NewTable[map[exchange.Item]halfSigned](c.Records, "statement", records.Indefinite,
		records.Kept)
	d.uploads = records.NewTable[[]byte](c.Records, "statement", records.Indefinite, records.Kept)
	return d, os.RemoveAll(sources.UploadsDir(c.Host.Config))
}

// Overview lists the department's published items. Only the report of the item detailed has findings.
func (d *Desk) Overview(ctx context.Context, officer string, detailed exchange.Item) (o offer.Overview, err error) {
	listed, err := d.Member.Listed(ctx)
	if err != nil {
		return o, err
	}
	reports, configs := map[exchange.Item]quality.Report{}, d.Sources.Configs()
	for _, r := range d.Sources.Reports(detailed) {
		reports[r.Item] = r
	}
	waiting, err := d.waitingRecalls()
	for _, l := range listed {
		if r := reports[l.Item]; l.Holder == d.Member.Self {
			export := configs[r.Source].Tables != nil
			report := describe(r, export)
			_, licence := l.Field(exchange.ECertField) // it is in the vault, even if none is issued yet
			if r.Source == "" && !licence && !d.Sources.Attached(*l.CatalogueItem) {
				report.State = "missing"
			}
			o.Items = append(o.Items, offer.Item{CatalogueItem: l.CatalogueItem, Report: report,
				Export: export, Database: configs[r.Source].Database != nil, Recall: waiting[l.Item].shown,
				Unchecked: len(r.OpenChecks()) > 0})
		}
	}
	o.Databases = slices.DeleteFunc(slices.Sorted(maps.Keys(configs)),
		func(name string) bool { return configs[name].Database == nil })
	if w, ok := d.drafts.Load(officer); ok && w.(*draft).begun.Load() {
		o.Draft = w.(*draft).ID
	}
	return o, err
}

// Accept ends the hold on an item that still has that many rows, and the difference in the signed statement.
func (d *Desk) Accept(ctx context.Context, item exchange.Item, rows int, s signing.Signed) error {
	report, err := d.Sources.Reread(ctx, item)
	if err != nil {
		return err
	}
	hold := describe(report, d.Sources.Configs()[report.Source].Tables != nil).Hold
	for _, f := range s.Decoded().Fields {
		if f.Name == "difference" && f.Value != hold.ZH && f.Value != hold.EN {
			return offer.Refuse("other-load", "")
		}
	}
	if err := d.keep(item, s); err != nil {
		return err
	}
	_, err = d.Sources.Accept(ctx, admin.Principal{Name: s.Signer}, admin.SourceAcceptance{Item: item, Rows: rows})
	if exchange.Is(err, exchange.Conflict) {
		return offer.Refuse("breach", "")
	}
	return err
}

// Loads returns an item's loads or, without an item, the last of each.
func (d *Desk) Loads(ctx context.Context, item exchange.Item) ([]exchange.LoadEntry, error) {
	return d.Sources.Loads.List(ctx, item)
}

// Load returns any department's load at a ledger index.
func (d *Desk) Load(index uint64) (exchange.LoadEntry, error) { return d.Sources.Loads.Entry(index) }

// keep stores a statement before it is carried out, so that no change lacks one.
func (d *Desk) keep(item exchange.Item, s signing.Signed) error {
	return d.statements.Put(fmt.Appendf(nil, "item/%s/%d", item, d.Host.Clock().UnixNano()), s)
}
