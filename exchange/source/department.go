package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/material"
	"xinqiao/policy"
)

// Config is one of the department's own systems: exactly one kind, and what all kinds
// have.
type Config struct {
	// Within bounds a question to it, waiting included: 5s when left out, 10s at most.
	Within   time.Duration `yaml:"within,omitempty"`
	Database *Database     `yaml:"database,omitempty"`
	Service  *Service      `yaml:"service,omitempty"`
	Tables   *Tables       `yaml:"tables,omitempty"`
}

// Only returns the configuration of an export's or a database's item without the source's other items. It reports false
// if the source has no such item.
func (c Config) Only(item exchange.Item) (Config, bool) {
	switch {
	case c.Tables != nil && c.Tables.Items[item].About != "":
		c.Tables = new(*c.Tables)
		c.Tables.Items = map[exchange.Item]Table{item: c.Tables.Items[item]}
	case c.Database != nil && c.Database.Queries[item].About != "":
		c.Database = new(*c.Database)
		c.Database.Queries = map[exchange.Item]Query{item: c.Database.Queries[item]}
	default:
		return Config{}, false
	}
	return c, true
}

// kind is a kind of source as it is configured.
type kind interface {
	// about returns the items that it has, and whose identifiers each takes.
	about() map[exchange.Item]exchange.SubjectKind
	// files returns where it names files, by the name of the key.
	files() map[string]*string
	// options returns an item's options, which may be nil.
	options(item exchange.Item) *Options
	// open connects to nothing yet. items are those of about, as catalogued.
	open(o Office, items []*mapping) (finder, error)
}

func (c Config) kind() (kind, error) {
	var found []kind
	listed := false // an empty list declares a connection to which items are added later
	if c.Database != nil {
		found, listed = append(found, c.Database), c.Database.Queries != nil
	}
	if c.Service != nil {
		found, listed = append(found, c.Service), c.Service.Items != nil
	}
	if c.Tables != nil {
		found, listed = append(found, c.Tables), c.Tables.Items != nil
	}
	switch {
	case len(found) != 1:
		return nil, errors.New("a source is one of database, service and tables")
	case !listed:
		return nil, errors.New("it has no item")
	case c.Within < 0 || c.Within > maxWithin:
		return nil, fmt.Errorf("within is not between 0s and %v", maxWithin)
	}
	return found[0], nil
}

// Check reports what can be seen to be wrong without the catalogue.
func (c Config) Check() error {
	k, err := c.kind()
	if err != nil {
		return err
	}
	for item := range k.about() {
		if _, err := cmp.Or(k.options(item), &Options{}).Concurrency.bounds(); err != nil {
			return fmt.Errorf("%s: %w", item, err)
		}
	}
	return nil
}

// Files returns where the configuration names files, by the name of the key.
func (c Config) Files() map[string]*string {
	k, err := c.kind()
	if err != nil {
		return nil
	}
	return k.files()
}

// Department is all sources of one: what its own systems have, and the vault for the
// rest.
type Department struct {
	Vault  *Vault
	live   []*live
	logins *Logins
}

// Attach adds one of the department's own systems and connects to nothing yet. No two
// may have the same item.
func (d *Department) Attach(name string, c Config, o Office) error {
	d.logins = cmp.Or(o.Logins, d.logins, &Logins{})
	o.Logins = d.logins
	l, err := openLive(name, c, o)
	if err != nil {
		return fmt.Errorf("source %s: %w", name, err)
	}
	for item := range l.items {
		if other := d.of(item); other != nil {
			return errors.Join(fmt.Errorf("%w: %s is in source %s and in source %s", ErrMapping, item, other.name,
				name), l.close())
		}
	}
	d.live = append(d.live, l)
	return nil
}

// Retire leaves items that nobody can request out of all probes and reports, and their indexes out of the cache.
func (d *Department) Retire(items []exchange.Item) {
	for _, item := range items {
		if l := d.of(item); l != nil {
			l.items[item].retired.Store(true)
		}
	}
}

// of returns the system that has an item, nil if none has.
func (d *Department) of(item exchange.Item) *live {
	for _, l := range d.live {
		if _, has := l.items[item]; has {
			return l
		}
	}
	return nil
}

// Fetch asks the source that has the permit's item.
func (d *Department) Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error) {
	m, _, err := d.FetchDated(ctx, permit, subject)
	return m, err
}

// FetchDated is Fetch, and also returns when the data was exported, even with ErrNoRecord. The time is zero for a
// source that is read live.
func (d *Department) FetchDated(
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
func (d *Department) Place(subject exchange.Subject, m material.Material) error {
	if err := d.issuedHere(m); err != nil {
		return err
	}
	return d.Vault.Put(subject, m)
}

// PlaceRow is Place for one of a subject's several licences; see Vault.PlaceRow.
func (d *Department) PlaceRow(subject exchange.Subject, slot []byte, m material.Material) error {
	if err := d.issuedHere(m); err != nil {
		return err
	}
	return d.Vault.PlaceRow(subject, slot, m)
}

func (d *Department) issuedHere(m material.Material) error {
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
func (d *Department) PlacePart(s exchange.Subject, item exchange.Item, p exchange.Part, content io.Reader) error {
	return d.Vault.PlacePart(s, item, p, content)
}

// Piece returns a piece of it.
func (d *Department) Piece(s exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error) {
	if l := d.of(item); l != nil && l.items[item].table != nil {
		return l.items[item].table.piece(p, n)
	} else if l != nil {
		return l.Piece(p, n)
	}
	return d.Vault.Piece(s, item, p, n)
}

// DropPart deletes it.
func (d *Department) DropPart(s exchange.Subject, item exchange.Item, p exchange.Part) error {
	return d.Vault.DropPart(s, item, p)
}

// Probe asks each system for a record of nobody, item by item, and reports which items
// are not really attached. ErrMapping is the department's mistake, anything else a
// system that cannot be asked now, or not in this way. It also loads new exports and repeats expired scans.
func (d *Department) Probe(ctx context.Context) error { return d.probe(ctx, true) }

// Poll is Probe without waiting for large exports, which load in the background. An item of which no version is
// ready yet gives ErrIndexing.
func (d *Department) Poll(ctx context.Context) error { return d.probe(ctx, false) }

func (d *Department) probe(ctx context.Context, wait bool) error {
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
// had a record of them. No question about them is answered.
func (d *Department) Unattached(items []exchange.CatalogueItem) (left []exchange.Item, err error) {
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
func (d *Department) Close() error {
	var errs error
	for _, l := range d.live {
		errs = errors.Join(errs, l.close())
	}
	return errs
}
