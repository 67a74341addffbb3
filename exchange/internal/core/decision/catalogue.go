package decision

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// Listed is an item as it stands on the ledger, in force or not.
type Listed struct {
	*exchange.CatalogueItem                      // shared: nobody changes it
	At                      time.Time            // when its part of the catalogue was published
	Part                    uint64               // ledger version of that part
	Reviewed                bool                 // the sharing authority has looked at that part
	Objection               *catalogue.Objection //
	Complete                bool                 // catalogue.Check finds nothing
	hash                    gm.Digest            // of the item; see catalogue.Review
}

// InForce reports whether the item counts: it says all that it has to, and the sharing
// authority does not object.
func (l Listed) InForce() bool { return l.Complete && l.Objection == nil }

// Holdings is what one department's catalogue adds up to. It is never changed.
type Holdings struct {
	Items  []Listed // in order of item, each once; shared: nobody changes it
	parts  []*ledger.Fact
	review *ledger.Fact // what the authority says of them
}

// Item returns the department's item if it is in force.
func (h *Holdings) Item(name exchange.Item) (exchange.CatalogueItem, bool) {
	l := h.listed(name)
	if l == nil || !l.InForce() {
		return exchange.CatalogueItem{}, false
	}
	return *l.CatalogueItem, true
}

func (h *Holdings) listed(name exchange.Item) *Listed {
	i, known := slices.BinarySearchFunc(h.Items, name, func(l Listed, name exchange.Item) int { return cmp.Compare(l.Item, name) })
	if !known {
		return nil
	}
	return &h.Items[i]
}

// part returns the part of the catalogue that has an item, or nil.
func (h *Holdings) part(name exchange.Item) *ledger.Fact {
	l := h.listed(name)
	if l == nil {
		return nil
	}
	return h.parts[slices.IndexFunc(h.parts, func(f *ledger.Fact) bool { return f.Version == l.Part })]
}

// Holdings returns what a department offers. Its catalogue stands in parts, counted from 0
// without a gap; only those that have changed are read again.
func (rd *Reader) Holdings(v *ledger.View, dept exchange.Dept) *Holdings {
	parts, review := v.Parts(ledger.FactCatalogue, dept), v.Fact(ledger.FactCatalogueReview, string(dept))
	rd.mu.Lock()
	have := rd.holds[dept]
	rd.mu.Unlock()
	if have != nil && have.review.Ref() == review.Ref() && slices.EqualFunc(have.parts, parts, func(a, b *ledger.Fact) bool { return a.Version == b.Version }) {
		return have
	}
	now := &Holdings{parts: parts, review: review}
	var said catalogue.Review
	if review != nil && review.Active {
		var err error
		if said, err = catalogue.DecodeReview(review.Content); err != nil {
			rd.log.Warn("catalogue left out: what the authority says of it does not read", "dept", dept, "err", err)
			parts = nil
		}
	}
	for _, f := range parts {
		items, err := parse(&rd.mu, &rd.catalogues, f, [2]uint64{}, func(content []byte) ([]Listed, error) { return rd.readPart(content, dept) })
		if err != nil {
			rd.log.Warn("part of a catalogue left out: it does not read", "fact", f.Key, "err", err)
		}
		for _, l := range items {
			l.At, l.Part, l.Objection = f.Time, f.Version, said.Against(*l.CatalogueItem)
			now.Items = append(now.Items, l)
		}
	}
	slices.SortStableFunc(now.Items, func(x, y Listed) int { return cmp.Or(cmp.Compare(x.Item, y.Item), cmp.Compare(y.Version, x.Version)) })
	now.Items = slices.CompactFunc(now.Items, func(x, y Listed) bool { return x.Item == y.Item })
	rd.markReviewed(now.Items, said)
	rd.mu.Lock()
	defer rd.mu.Unlock()
	rd.holds[dept] = now
	return now
}

// markReviewed holds each part to what the authority was shown of it.
func (rd *Reader) markReviewed(list []Listed, said catalogue.Review) {
	parts, seen := map[uint64][]gm.Digest{}, map[uint64]bool{}
	for _, l := range list {
		parts[l.Part] = append(parts[l.Part], l.hash)
	}
	for part, items := range parts {
		seen[part] = slices.Contains(said.Seen, catalogue.PartHash(rd.engine, items))
	}
	for i := range list {
		list[i].Reviewed = seen[list[i].Part]
	}
}

// readPart reads one part of a department's catalogue. What it lists of others is none of it.
func (rd *Reader) readPart(content []byte, dept exchange.Dept) ([]Listed, error) {
	var items []exchange.CatalogueItem
	if err := canon.Unmarshal(content, &items); err != nil {
		return nil, err
	}
	list := make([]Listed, 0, len(items))
	for i := range items {
		if items[i].Holder != dept {
			continue
		}
		hash, err := catalogue.ItemHash(rd.engine, items[i])
		if err != nil {
			return nil, err
		}
		list = append(list, Listed{CatalogueItem: &items[i], Complete: len(catalogue.Check(items[i])) == 0, hash: hash})
	}
	return list, nil
}
