package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/ledger"
)

// ErrNotRaised reports items that are to replace another content under the same version.
var ErrNotRaised = errors.New("a changed item needs a higher version")

// PublishCatalogue puts the catalogue's file in force while exchanges go on: what stays as it
// was is there all the time. A file of which one item is wrong changes nothing. It also reloads the sources.
func (p *Publisher) PublishCatalogue(ctx context.Context) (admin.CatalogueChange, error) {
	p.catalogues.Lock()
	defer p.catalogues.Unlock()
	if !p.published.Load() {
		return admin.CatalogueChange{}, errors.New("the node is still publishing its initial facts; retry shortly")
	}
	items, drafts, err := governance.ReadCatalogue(p.host.Config.Catalogue, p.host.Config.Department)
	if err != nil {
		return admin.CatalogueChange{}, err
	}
	reading, stop := context.WithTimeout(ctx, admin.Timeout)
	defer stop()
	r, err := p.reviewCatalogue(reading, items)
	if err := cmp.Or(err, r.refusal); err != nil {
		return admin.CatalogueChange{}, err
	}
	change := r.change
	if err := p.host.ReplicateFiles(); err != nil {
		return admin.CatalogueChange{}, err
	}
	// Before the ledger: an item that can be asked for has a source.
	opened, err := p.sources.Open(ctx, slices.Concat(items, drafts))
	if err != nil {
		return admin.CatalogueChange{}, err
	}
	if err := p.sources.Use(opened); err != nil {
		p.host.Log.Warn("failed to close a source", "err", err)
	}
	p.inForce = items
	ctx, cancel := context.WithTimeout(ctx, admin.Timeout)
	defer cancel()
	if err := p.publishItems(ctx, items); err != nil {
		return admin.CatalogueChange{}, fmt.Errorf("the catalogue is only partly published; publish it again: %w", err)
	}
	p.sources.RecordLoads(ctx)
	p.deleteUnreadCopies(ctx, p.exports, items)
	p.exports = sources.ExportsOf(host.Config{Sources: p.sources.Configs()}, items)
	p.host.Log.Info("catalogue in force", "added", len(change.Added), "changed", len(change.Changed), "removed", len(change.Removed))
	return change, os.RemoveAll(host.RestoredCatalogueMarker(p.host.Config))
}

// HasEdits reports whether the catalogue or the sources on file differ from those in force, so that publishing one
// item would publish more.
func (p *Publisher) HasEdits(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, admin.Timeout)
	defer cancel()
	if err := p.cluster.SyncWithLeader(ctx); err != nil {
		return false, err
	}
	parts, err := p.catalogueParts(ctx)
	onFile, configErr := host.Load(host.ConfigFile(p.host.Config))
	items, _, readErr := governance.ReadCatalogue(p.host.Config.Catalogue, p.host.Config.Department)
	c, compareErr := CompareCatalogues(slices.Concat(parts...), items)
	return cmp.Or(configErr, readErr, compareErr) != nil || len(c.Added)+len(c.Changed)+len(c.Removed) > 0 ||
		!reflect.DeepEqual(onFile.Sources, p.sources.Configs()), err
}

// A catalogueReview is the result of comparing a catalogue file with the ledger.
type catalogueReview struct {
	published []exchange.CatalogueItem
	change    admin.CatalogueChange
	refusal   error // why the file must not be published
}

// reviewCatalogue makes the checks of every publication. Its error means that they could not be made.
func (p *Publisher) reviewCatalogue(ctx context.Context, items []exchange.CatalogueItem) (r catalogueReview, _ error) {
	base, _, err := p.workingDays(ctx)
	if err != nil {
		return r, err
	}
	parts, err := p.catalogueParts(ctx)
	if err != nil {
		return r, err
	}
	withdrawn, err := p.Withdrawals.among(ctx, items)
	if err != nil {
		return r, err
	}
	r.published = slices.Concat(parts...)
	r.change, r.refusal = CompareCatalogues(r.published, items)
	r.refusal = cmp.Or(checkMaterialTypes(base, items), r.refusal)
	if r.refusal == nil && len(withdrawn) > 0 {
		r.refusal = withdrawnError(withdrawn)
	}
	return r, nil
}

// publishAtStart is publishItems, unless PublishCatalogue would refuse the file, or it may be from a backup. The
// ledger's catalogue then stays in force.
func (p *Publisher) publishAtStart(ctx context.Context, items []exchange.CatalogueItem) error {
	if err := p.cluster.SyncWithLeader(ctx); err != nil {
		return err
	}
	r, err := p.reviewCatalogue(ctx, items)
	if err != nil {
		return err
	}
	marker := host.RestoredCatalogueMarker(p.host.Config)
	_, err = os.Stat(marker)
	restored := !errors.Is(err, os.ErrNotExist)
	switch c := r.change; {
	case restored && r.refusal == nil && len(c.Added)+len(c.Changed)+len(c.Removed) == 0:
		return os.Remove(marker)
	case restored:
		p.host.Log.Warn("the restored catalogue file differs from the ledger's, which still applies: " +
			"update it and run xinqiao catalogue publish")
		return nil
	case r.refusal == nil:
		return p.publishItems(ctx, items)
	}
	p.host.Log.Warn("the catalogue file is not published, and the ledger's still applies: "+
		"correct it and run xinqiao catalogue publish", "err", r.refusal)
	p.catalogues.Lock()
	p.inForce = r.published
	p.catalogues.Unlock()
	if _, err := p.ReloadSources(ctx); err != nil { // they were opened for the file's items
		p.host.Log.Warn("failed to open the sources for the ledger's catalogue", "err", err)
	}
	return nil
}

// CompareCatalogues tells what is new, and refuses another content under an old version:
// whoever has seen that version would take it for the same.
func CompareCatalogues(was, now []exchange.CatalogueItem) (c admin.CatalogueChange, err error) {
	stands := map[exchange.Item]exchange.CatalogueItem{}
	for _, item := range was {
		stands[item.Item] = item
	}
	var problems []error
	for _, item := range now {
		old, known := stands[item.Item]
		delete(stands, item.Item)
		switch {
		case !known:
			c.Added = append(c.Added, item.Item)
		case sameItem(old, item):
		case item.Version < old.Version:
			problems = append(problems, fmt.Errorf("%s: this is an older version of the item: the file has version %d, "+
				"and the ledger has version %d: put the current file back; or, to return to this entry on purpose, "+
				"give it version %d", item.Item, item.Version, old.Version, old.Version+1))
		case item.Version == old.Version:
			problems = append(problems, fmt.Errorf("%s: version: %w: it differs from version %d on the ledger: raise it to %d", item.Item, ErrNotRaised, old.Version, old.Version+1))
		case !reflect.DeepEqual(old.Table, item.Table): // it would change what the signed rules and grants open
			problems = append(problems, fmt.Errorf("%s: table: it cannot change once the item is published: "+
				"add an item with another name", item.Item))
		case old.IsMatch() != item.IsMatch():
			problems = append(problems, fmt.Errorf("%s: about: a published item cannot become or cease to be a "+
				"match: add an item with another name", item.Item))
		case changedUnit(old, item) != "":
			problems = append(problems, fmt.Errorf("%s: field %s: its unit cannot change once it is published: "+
				"give the field another name", item.Item, changedUnit(old, item)))
		default:
			c.Changed = append(c.Changed, item.Item)
		}
	}
	for item := range stands {
		c.Removed = append(c.Removed, item)
	}
	slices.Sort(c.Removed)
	return c, errors.Join(problems...)
}

// changedUnit returns a field whose unit the next version changes or drops, or "". The bounds in rules and matters
// have no unit, and neither has a value in a response, so requesters would go on reading the old one.
func changedUnit(old, next exchange.CatalogueItem) exchange.Field {
	for _, f := range next.Fields {
		if before, _ := old.Field(f.Name); before.Unit != "" && before.Unit != f.Unit {
			return f.Name
		}
	}
	return ""
}

// sameItem reports whether two items say the same.
func sameItem(a, b exchange.CatalogueItem) bool {
	x, errX := canon.Marshal(a)
	y, errY := canon.Marshal(b)
	return errX == nil && errY == nil && string(x) == string(y)
}

// catalogueParts returns this department's items as they stand on the ledger, part by part.
func (p *Publisher) catalogueParts(ctx context.Context) ([][]exchange.CatalogueItem, error) {
	var contents [][]byte
	err := p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		contents = nil
		for i := range ledger.MaxCatalogueParts {
			f := v.Fact(ledger.FactCatalogue, ledger.CatalogueKey(p.host.Config.Department, i))
			if f == nil {
				break
			}
			var content []byte
			if f.Active {
				content = f.Content
			}
			contents = append(contents, content)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	parts := make([][]exchange.CatalogueItem, len(contents))
	for i, b := range contents {
		// What does not read counts for nobody, and is replaced.
		if len(b) > 0 && canon.Unmarshal(b, &parts[i]) != nil {
			parts[i] = nil
		}
	}
	return parts, nil
}

// publishItems has the ledger hold these items. One that moves from a part of the catalogue to
// another stands in both for a moment, and never in none.
func (p *Publisher) publishItems(ctx context.Context, items []exchange.CatalogueItem) error {
	parts, err := p.catalogueParts(ctx)
	if err != nil {
		return err
	}
	first, then, err := catalogueFacts(p.host.Config.Department, parts, items)
	if err != nil {
		return err
	}
	if err := p.publish(ctx, first); err != nil {
		return err
	}
	return p.publish(ctx, then)
}

// catalogueFacts packs the items into as many facts as it takes. An item stays in the part that
// it stands in while there is room, so that a change of one touches no others. Parts that
// items have had to leave come last.
func catalogueFacts(dept exchange.Dept, parts [][]exchange.CatalogueItem, items []exchange.CatalogueItem) (first, then []ownFact, err error) {
	where := map[exchange.Item]int{}
	for i, part := range parts {
		for _, item := range part {
			where[item.Item] = i
		}
	}
	type packing struct {
		items []exchange.CatalogueItem
		size  int
		left  bool // by an item that had no room any more
	}
	packs := make([]packing, ledger.MaxCatalogueParts)
	var homeless []exchange.CatalogueItem
	for _, item := range items {
		n := governance.ItemSize(item)
		if n > governance.MaxCataloguePart {
			return nil, nil, fmt.Errorf("the catalogue's item %s is larger than %d bytes: shorten its texts",
				item.Item, governance.MaxCataloguePart)
		}
		at, known := where[item.Item]
		if !known {
			homeless = append(homeless, item)
			continue
		}
		if p := &packs[at]; p.size+n <= governance.MaxCataloguePart {
			p.items, p.size = append(p.items, item), p.size+n
		} else {
			p.left, homeless = true, append(homeless, item)
		}
	}
	for _, item := range homeless {
		n := governance.ItemSize(item)
		i := slices.IndexFunc(packs, func(p packing) bool { return !p.left && p.size+n <= governance.MaxCataloguePart })
		if i < 0 {
			return nil, nil, fmt.Errorf("the catalogue is larger than %d bytes: remove unused items",
				governance.MaxCatalogue)
		}
		packs[i].items, packs[i].size = append(packs[i].items, item), packs[i].size+n
	}
	for i, p := range packs {
		f := ownFact{typ: ledger.FactCatalogue, key: ledger.CatalogueKey(dept, i)}
		if len(p.items) > 0 {
			slices.SortFunc(p.items, func(a, b exchange.CatalogueItem) int { return cmp.Compare(a.Item, b.Item) })
			if f.content, err = canon.Marshal(p.items); err != nil {
				return nil, nil, err
			}
		}
		if p.left {
			then = append(then, f)
		} else {
			first = append(first, f)
		}
	}
	return first, then, nil
}

// ReloadSources opens the sources as the configuration file has them now. It changes nothing if that would break an
// item that works.
func (p *Publisher) ReloadSources(ctx context.Context) ([]quality.Report, error) {
	p.catalogues.Lock()
	defer p.catalogues.Unlock()
	written, err := host.ReadAllItems(p.host.Config)
	if err != nil {
		return nil, err
	}
	// Items in force keep their published form. The others may have a source before they are published.
	items := slices.Clone(p.inForce)
	for _, item := range written {
		if !slices.ContainsFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == item.Item }) {
			items = append(items, item)
		}
	}
	if err := p.host.ReplicateFiles(); err != nil {
		return nil, err
	}
	next, err := p.sources.Open(ctx, items)
	if err != nil {
		return nil, err
	}
	before := p.sources.Reports()
	for _, r := range next.Reports() {
		worked := func(old quality.Report) bool { return old.Item == r.Item && old.Error == "" }
		if r.Error != "" && slices.ContainsFunc(before, worked) {
			err := fmt.Errorf("source %s: %s: %s", r.Source, r.Item, r.Error)
			err = errors.Join(err, next.Close())
			_, probeErr := p.sources.Probe(ctx) // restores the metrics
			return nil, errors.Join(err, probeErr)
		}
	}
	if err := p.sources.Use(next); err != nil {
		p.host.Log.Warn("failed to close the previous sources", "err", err)
	}
	p.sources.RecordLoads(ctx)
	p.host.Log.Info("sources reloaded")
	return p.sources.Reports(), nil
}
