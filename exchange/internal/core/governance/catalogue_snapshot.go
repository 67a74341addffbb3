package governance

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/calendar"
	"xinqiao/policy/catalogue"
)

// CatalogueSnapshot is what the ledger holds of the members' catalogues, as it is needed
// to read and to review them without a node.
type CatalogueSnapshot struct {
	Items   []CatalogueEntry  `json:"items"` // in order of holder and item
	Reviews []SnapshotReviews `json:"reviews"`
}

// CatalogueEntry is an item as it stands on the ledger.
type CatalogueEntry struct {
	exchange.CatalogueItem
	State     CatalogueState       `json:"state"`
	Part      uint64               `json:"part"`      // ledger version of the part of the catalogue that it stands in
	Published time.Time            `json:"published"` // of that part, ledger time
	Objection *catalogue.Objection `json:"objection,omitempty"`
	Review    *calendar.Deadline   `json:"review,omitempty"` // by when the authority has to look at it; none once it has
	Late      int                  `json:"late,omitempty"`   // working days
	// Rivals are others that are said to be the source of the same data: see FindRivals.
	Rivals []catalogue.Claim `json:"rivals,omitempty"`
	// MovedTo is who holds the item now, if its state is ItemMoved.
	MovedTo exchange.Dept `json:"movedTo,omitempty"`
}

// CatalogueState says whether an item counts.
type CatalogueState string

// The states of an item on the ledger. One in force may still be denied to everybody.
const (
	ItemInForce    CatalogueState = "in force"
	ItemIncomplete CatalogueState = "incomplete"
	ItemObjected   CatalogueState = "objected"
	ItemMoved      CatalogueState = "moved"
)

// SnapshotReviews is what the authority has said of one department's catalogue.
type SnapshotReviews struct {
	Department exchange.Dept         `json:"department"`
	Version    uint64                `json:"version"` // of the authority's word, 0 without one
	Objections []catalogue.Objection `json:"objections,omitempty"`
	Seen       []gm.Digest           `json:"seen,omitempty"`
	// Serial counts the reviews from the department's first succession on, so that none can leave its objections out.
	Serial uint64 `json:"serial,omitempty"`
}

// reviewOf returns what the authority has said of a department's catalogue.
func (s Snapshot) reviewOf(dept exchange.Dept) SnapshotReviews {
	if s.Catalogue != nil {
		for _, r := range s.Catalogue.Reviews {
			if r.Department == dept {
				return r
			}
		}
	}
	return SnapshotReviews{Department: dept}
}

// replace returns the change that puts a review in the place of r.
func (r SnapshotReviews) replace(next catalogue.Review) (ledger.FactChange, error) {
	if len(next.Objections) == 0 {
		next.Objections = nil // as it is after a snapshot's JSON, so that both encode alike
	}
	slices.SortFunc(next.Objections, func(x, y catalogue.Objection) int { return cmp.Compare(x.Item, y.Item) })
	content, err := next.Encode()
	c := ledger.FactChange{Type: ledger.FactCatalogueReview, Key: string(r.Department), Action: ledger.Set,
		Replaces: r.Version, Content: content}
	if r.Serial > 0 {
		c.Serial = r.Serial + 1
	}
	return c, err
}

// DropWithdrawnItems removes the items of withdrawn members from the catalogue. An inbox has them only because they can
// still move to a successor.
func (s Snapshot) DropWithdrawnItems() {
	withdrawn := func(e CatalogueEntry) bool {
		holder := s.Member(e.Holder)
		return holder.Version > 0 && !holder.Active
	}
	s.Catalogue.Items = slices.DeleteFunc(s.Catalogue.Items, withdrawn)
}

// FindRivals fills in the entries' Rivals. Whoever reads the snapshot does that, and believes no
// node about it. Only items in force are compared: what the authority has taken out is settled.
func (c *CatalogueSnapshot) FindRivals() {
	var items []exchange.CatalogueItem
	var of []*CatalogueEntry
	for i := range c.Items {
		if e := &c.Items[i]; e.State == ItemInForce {
			items, of = append(items, e.CatalogueItem), append(of, e)
		}
	}
	for i, rivals := range catalogue.Rivals(items) {
		of[i].Rivals = rivals
	}
}

// seen returns the hashes of the parts of a department's catalogue by what is shown of
// them here: whoever has the snapshot from a node that lies reviews what the node made up,
// and every other node sees that it is not what stands on the ledger.
func (c *CatalogueSnapshot) seen(dept exchange.Dept) (parts []gm.Digest, err error) {
	engine, items := gm.Emmansun(), map[uint64][]gm.Digest{}
	for _, e := range c.Items {
		if e.Holder != dept {
			continue
		}
		hash, err := catalogue.ItemHash(engine, e.CatalogueItem)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", catalogue.ErrReview, err)
		}
		items[e.Part] = append(items[e.Part], hash)
	}
	for _, part := range slices.Sorted(maps.Keys(items)) {
		parts = append(parts, catalogue.PartHash(engine, items[part]))
	}
	return parts, nil
}

// ReviewCatalogue is the authority's change that says that it has seen a department's
// catalogue as it stands here. It adds objections, to the present versions of their items,
// and keeps the earlier ones but those whose item is in lifted: without one, the department
// could publish the old version once more.
func (s Snapshot) ReviewCatalogue(dept exchange.Dept, lifted []exchange.Item, objections ...catalogue.Objection) (ledger.FactChange, error) {
	seen, err := s.Catalogue.seen(dept)
	if err != nil {
		return ledger.FactChange{}, err
	}
	if len(seen) == 0 {
		return ledger.FactChange{}, fmt.Errorf("%w: %q has published no catalogue", catalogue.ErrReview, dept)
	}
	was := s.reviewOf(dept)
	for _, item := range lifted {
		if to := s.Successions[dept].Items[item]; to != "" {
			return ledger.FactChange{}, exchange.Errorf("%s has moved to %s: only a succession can move it back",
				item, to)
		}
		if !slices.ContainsFunc(was.Objections, func(o catalogue.Objection) bool { return o.Item == item }) {
			return ledger.FactChange{}, fmt.Errorf("%w: there is no objection to %s of %s", catalogue.ErrReview, item, dept)
		}
	}
	r := catalogue.Review{Suite: gm.Suite, Seen: seen}
	for _, o := range objections {
		have := slices.IndexFunc(s.Catalogue.Items, func(e CatalogueEntry) bool { return e.Holder == dept && e.Item == o.Item })
		if have < 0 {
			return ledger.FactChange{}, fmt.Errorf("%w: the catalogue of %s has no item %q", catalogue.ErrReview, dept, o.Item)
		}
		o.Version = s.Catalogue.Items[have].Version
		r.Objections = append(r.Objections, o)
	}
	for _, o := range was.Objections {
		again := slices.IndexFunc(r.Objections, func(have catalogue.Objection) bool { return have.Item == o.Item })
		switch {
		case again >= 0:
			r.Objections[again].Version = max(r.Objections[again].Version, o.Version)
		case !slices.Contains(lifted, o.Item):
			r.Objections = append(r.Objections, o)
		}
	}
	return was.replace(r)
}
