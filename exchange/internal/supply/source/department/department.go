package department

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/vault"
	"xinqiao/policy"
)

// Sources are all sources of one department: its own systems, and the vault for the items that none of them has.
type Sources struct {
	Vault *vault.Vault
	// Logins, if set, keeps refused database logins across reloads.
	Logins *database.Logins
	// IndexCache, if set, keeps the indexes of exports across reloads and restarts.
	IndexCache *export.IndexCache

	live []*live
}

// Attach adds one of the department's own systems and connects to nothing yet. No two
// may have the same item.
func (d *Sources) Attach(name string, c Config, o source.Office) error {
	d.Logins = cmp.Or(d.Logins, &database.Logins{})
	l, err := d.openLive(name, c, o)
	if err != nil {
		return fmt.Errorf("source %s: %w", name, err)
	}
	for item := range l.items {
		if other := d.of(item); other != nil {
			return errors.Join(fmt.Errorf("%w: %s is in source %s and in source %s", source.ErrMapping, item,
				other.name, name), l.close())
		}
	}
	d.live = append(d.live, l)
	return nil
}

// Retire leaves items that nobody can request out of all probes and reports, and their indexes out of the cache.
func (d *Sources) Retire(items []exchange.Item) {
	for _, item := range items {
		if l := d.of(item); l != nil {
			l.items[item].retired.Store(true)
		}
	}
}

// of returns the system that has an item, nil if none has.
func (d *Sources) of(item exchange.Item) *live {
	for _, l := range d.live {
		if _, has := l.items[item]; has {
			return l
		}
	}
	return nil
}

// Fetch asks the source that has the permit's item.
func (d *Sources) Fetch(
	ctx context.Context, permit policy.Permit, subject exchange.Subject,
) (material.Material, error) {
	m, _, err := d.FetchDated(ctx, permit, subject)
	return m, err
}

// FetchDated is Fetch, and also returns when the data was exported, even with ErrNoRecord. The time is zero for a
// source that is read live.
func (d *Sources) FetchDated(
	ctx context.Context, permit policy.Permit, subject exchange.Subject,
) (material.Material, time.Time, error) {
	if l := d.of(permit.Item()); l != nil {
		return l.fetch(ctx, permit, subject)
	}
	m, err := d.Vault.Fetch(ctx, permit, subject)
	return m, time.Time{}, err
}

// Place stores a material that this department issues in the vault. An item of one of its own
// systems is not looked for there.
func (d *Sources) Place(subject exchange.Subject, m material.Material) error {
	if err := d.issuedHere(m); err != nil {
		return err
	}
	return d.Vault.Put(subject, m)
}

// PlaceRow is Place for one of a subject's several licences; see Vault.PlaceRow.
func (d *Sources) PlaceRow(subject exchange.Subject, slot []byte, m material.Material) error {
	if err := d.issuedHere(m); err != nil {
		return err
	}
	return d.Vault.PlaceRow(subject, slot, m)
}

func (d *Sources) issuedHere(m material.Material) error {
	head, err := m.Head()
	if err != nil {
		return err
	}
	if l := d.of(head.Item); l != nil {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeLicence, Op: "source.Place",
			Msg: fmt.Sprintf("%s comes from source %s of this department, which issues it", head.Item, l.name), Hint: "take the item out of sources in node.yaml to issue it here"}
	}
	return nil
}

// PlacePart stores a file that belongs to a record in the vault.
func (d *Sources) PlacePart(s exchange.Subject, item exchange.Item, p exchange.Part, content io.Reader) error {
	return d.Vault.PlacePart(s, item, p, content)
}

// Piece returns a piece of it.
func (d *Sources) Piece(s exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error) {
	if l := d.of(item); l != nil && l.items[item].table != nil {
		return l.items[item].table.Piece(p, n)
	} else if l != nil {
		return l.piece(p, n)
	}
	return d.Vault.Piece(s, item, p, n)
}

// DropPart deletes it.
func (d *Sources) DropPart(s exchange.Subject, item exchange.Item, p exchange.Part) error {
	return d.Vault.DropPart(s, item, p)
}

// Probe asks each system for a record of nobody, item by item, and reports which items
// are not really attached. ErrMapping is the department's mistake, anything else a
// system that cannot be asked now, or not in this way. It also loads new exports and repeats expired scans.
func (d *Sources) Probe(ctx context.Context) error { return d.probe(ctx, true) }

// Poll is Probe without waiting for large exports, which load in the background. An item of which no version is
// ready yet gives ErrIndexing.
func (d *Sources) Poll(ctx context.Context) error { return d.probe(ctx, false) }

func (d *Sources) probe(ctx context.Context, wait bool) error {
	var (
		wg   sync.WaitGroup
		mu   sync.Mutex
		errs error // protected by mu
	)
	for _, l := range d.live {
		for item, a := range l.items {
			if a.retired.Load() {
				continue
			}
			wg.Go(func() {
				if err := l.probe(ctx, item, wait); err != nil {
					mu.Lock()
					defer mu.Unlock()
					errs = errors.Join(errs, fmt.Errorf("source %s: %s: %w", l.name, item, err))
				}
			})
		}
	}
	wg.Wait()
	return errs
}

// Unattached returns the items that nothing here has: no system names them, and the vault never
// had a record of them. Requests for them fail.
func (d *Sources) Unattached(items []exchange.CatalogueItem) (left []exchange.Item, err error) {
	for _, c := range items {
		if d.of(c.Item) != nil {
			continue
		}
		stored, err := d.Vault.Stored(c.Item)
		if err != nil {
			return nil, err
		}
		if !stored {
			left = append(left, c.Item)
		}
	}
	return left, nil
}

// Close ends the connections to the department's own systems, and deletes the indexes that are not cached.
func (d *Sources) Close() error {
	var errs error
	for _, l := range d.live {
		errs = errors.Join(errs, l.close())
	}
	return errs
}
