package publish

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
)

// WithdrawnHold is followed by an item that the catalogue file has, and the ledger no longer offers.
const WithdrawnHold = "withdrawn:"

// Withdrawals keeps an older catalogue file from undoing the withdrawal of an item. It is safe for concurrent use.
type Withdrawals struct {
	host  *host.Host
	mu    sync.Mutex // held from reading the record until it is written
	table records.Table[offered]
}

// offered has the items that the department has ever published, except those whose return a person has confirmed.
type offered struct {
	Items   []exchange.Item `cbor:"1,keyasint,omitempty"`
	Version uint64          `cbor:"2,keyasint"` // of the newest part of the catalogue that Items reflects
}

const offeredKey = "catalogue-history"

// update brings the record up to date with the ledger, and returns the withdrawn items. It forgets the withdrawal of
// confirmed.
func (w *Withdrawals) update(ctx context.Context, confirmed exchange.Item) (withdrawn map[exchange.Item]bool, _ error) {
	var parts []*ledger.Fact
	err := w.host.Ledger.Read(ctx, func(v *ledger.View) error {
		parts = v.Parts(ledger.FactCatalogue, w.host.Config.Department)
		return nil
	})
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	stored, _, err := w.table.Get([]byte(offeredKey))
	if err != nil {
		return nil, err
	}
	next := offered{slices.Clone(stored.Items), stored.Version}
	inForce := map[exchange.Item]bool{}
	for _, part := range parts {
		next.Version = max(next.Version, part.Version)
		err := host.EachVersion(w.host.Ledger, part, stored.Version, func(f *ledger.Fact) error {
			var items []exchange.CatalogueItem
			_ = canon.Unmarshal(f.Content, &items) // a malformed part has offered nothing
			for _, c := range items {
				next.Items = append(next.Items, c.Item)
				inForce[c.Item] = inForce[c.Item] || f == part
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(next.Items)
	next.Items = slices.DeleteFunc(slices.Compact(next.Items),
		func(item exchange.Item) bool { return item == confirmed })
	withdrawn = map[exchange.Item]bool{}
	for _, item := range next.Items {
		withdrawn[item] = !inForce[item]
	}
	if next.Version == stored.Version && slices.Equal(next.Items, stored.Items) {
		return withdrawn, nil
	}
	return withdrawn, w.table.Put([]byte(offeredKey), next)
}

// among returns those of the items that were withdrawn.
func (w *Withdrawals) among(ctx context.Context, items []exchange.CatalogueItem) (held []exchange.Item, _ error) {
	withdrawn, err := w.update(ctx, "")
	for _, c := range items {
		if withdrawn[c.Item] {
			held = append(held, c.Item)
		}
	}
	slices.Sort(held)
	return held, err
}

// Held returns the withdrawn items that the catalogue file would offer again.
func (w *Withdrawals) Held(ctx context.Context) ([]exchange.Item, error) {
	// An invalid file cannot be published, and doctor reports it.
	items, _, _ := governance.ReadCatalogue(w.host.Config.Catalogue, w.host.Config.Department)
	return w.among(ctx, items)
}

// Confirm lets the next publication offer a withdrawn item again.
func (w *Withdrawals) Confirm(ctx context.Context, item exchange.Item) error {
	_, err := w.update(ctx, item)
	return err
}

// withdrawnError refuses a catalogue file that has a withdrawn item.
func withdrawnError(item exchange.Item) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRestored, Op: "node.PublishCatalogue",
		Msg: fmt.Sprintf("%s was withdrawn, but the catalogue file offers it", item),
		Hint: "delete it from the file, and from sources in node.yaml; or, to offer it again, " +
			"run xinqiao hold confirm " + WithdrawnHold + string(item)}
}
