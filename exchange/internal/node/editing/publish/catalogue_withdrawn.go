package publish

import (
	"context"
	"slices"
	"strings"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// WithdrawnHold is followed by what the catalogue file has and the ledger no longer offers: ITEM, or ITEM:FIELD.
const WithdrawnHold = "withdrawn:"

// Withdrawals keeps an older catalogue file from undoing the withdrawal of an item or a field. It is safe for
// concurrent use.
type Withdrawals struct {
	host  *host.Host
	mu    sync.Mutex // held from reading the record until it is written
	table records.Table[offered]
}

// offered has the items and fields that the department has ever published, except those whose return a person has
// confirmed.
type offered struct {
	Items   []string `cbor:"1,keyasint,omitempty"` // see offerNames
	Version uint64   `cbor:"2,keyasint"`           // of the newest part of the catalogue that Items reflects
}

const offeredKey = "catalogue-history"

// offerNames returns the name of an item, followed by ITEM:FIELD for each of its fields.
func offerNames(c exchange.CatalogueItem) []string {
	names := []string{string(c.Item)}
	for _, f := range c.Fields {
		names = append(names, string(c.Item)+":"+string(f.Name))
	}
	return names
}

// update brings the record up to date with the ledger, and returns what was withdrawn. It forgets the withdrawal of
// confirmed, which for an item includes its fields.
func (w *Withdrawals) update(ctx context.Context, confirmed string) (withdrawn map[string]bool, _ error) {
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
	inForce := map[string]bool{}
	for _, part := range parts {
		next.Version = max(next.Version, part.Version)
		err := host.EachVersion(w.host.Ledger, part, stored.Version, func(f *ledger.Fact) error {
			var items []exchange.CatalogueItem
			_ = canon.Unmarshal(f.Content, &items) // a malformed part has offered nothing
			for _, c := range items {
				for _, name := range offerNames(c) {
					next.Items = append(next.Items, name)
					inForce[name] = inForce[name] || f == part
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(next.Items)
	next.Items = slices.DeleteFunc(slices.Compact(next.Items), func(name string) bool {
		return !inForce[name] && (name == confirmed || strings.HasPrefix(name, confirmed+":"))
	})
	withdrawn = map[string]bool{}
	for _, item := range next.Items {
		withdrawn[item] = !inForce[item]
	}
	if next.Version == stored.Version && slices.Equal(next.Items, stored.Items) {
		return withdrawn, nil
	}
	return withdrawn, w.table.Put([]byte(offeredKey), next)
}

// among returns those of the items that were withdrawn, and the withdrawn fields of the others.
func (w *Withdrawals) among(ctx context.Context, items []exchange.CatalogueItem) (held []string, _ error) {
	withdrawn, err := w.update(ctx, "")
	for _, c := range items {
		names := slices.DeleteFunc(offerNames(c), func(name string) bool { return !withdrawn[name] })
		if withdrawn[string(c.Item)] {
			names = names[:1]
		}
		held = append(held, names...)
	}
	slices.Sort(held)
	return held, err
}

// Held returns the withdrawn items and fields that the catalogue file would offer again.
func (w *Withdrawals) Held(ctx context.Context) ([]string, error) {
	// An invalid file cannot be published, and doctor reports it.
	items, _, _ := governance.ReadCatalogue(w.host.Config.Catalogue, w.host.Config.Department)
	return w.among(ctx, items)
}

// Confirm lets the next publication offer a withdrawn field, or an item with any of its fields, again.
func (w *Withdrawals) Confirm(ctx context.Context, name string) error {
	_, err := w.update(ctx, name)
	return err
}

// withdrawnError refuses a catalogue file that has withdrawn items or fields.
func withdrawnError(names []string) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRestored, Op: "node.PublishCatalogue",
		Msg: "the catalogue file may be an older copy, because it brings back what was withdrawn: " +
			strings.Join(names, ", "),
		Hint: "delete that from the file, and from sources in node.yaml; or, to offer it again, " +
			"confirm each one, as with xinqiao hold confirm " + WithdrawnHold + names[0]}
}
