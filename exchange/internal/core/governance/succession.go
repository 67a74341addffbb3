package governance

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/matter"
)

// An Estate is what one department, present or withdrawn, has published beside its catalogue.
type Estate struct {
	Matters []matter.Definition `json:"matters,omitempty"` // including those that have moved
	Ruled   []exchange.Item     `json:"ruled,omitempty"`   // the items that its rules in force name
	// RuleFiles and MatterFiles are its last signed texts, if it has a succession or is withdrawn.
	RuleFiles   map[string][]byte `json:"ruleFiles,omitempty"`
	MatterFiles map[string][]byte `json:"matterFiles,omitempty"`

	// These describe its ledger.FactSuccession, if it has one.
	Version uint64    `json:"version,omitempty"`
	Serial  uint64    `json:"serial,omitempty"`
	Moved   time.Time `json:"moved,omitzero"`
}

// A Move gives items and matters of one department to another.
type Move struct {
	From, To exchange.Dept
	Items    []exchange.Item
	Matters  []exchange.Matter
	Document string // that orders the reorganisation
}

// Entry returns a department's catalogue entry of an item, or a zero one.
func (c *CatalogueSnapshot) Entry(dept exchange.Dept, item exchange.Item) CatalogueEntry {
	i := slices.IndexFunc(c.Items, func(e CatalogueEntry) bool { return e.Holder == dept && e.Item == item })
	if i < 0 {
		return CatalogueEntry{}
	}
	return c.Items[i]
}

// Movable returns what a department has published and not given up, and what it has taken over, published or not.
func (s Snapshot) Movable(dept exchange.Dept) ([]exchange.Item, []exchange.Matter) {
	items, matters := s.inherited(dept)
	for _, e := range s.Catalogue.Items {
		if e.Holder == dept && e.State != ItemMoved {
			items[e.Item] = true
		}
	}
	for _, d := range s.ledBy(dept) {
		matters[d.Matter] = true
	}
	return slices.Sorted(maps.Keys(items)), slices.Sorted(maps.Keys(matters))
}

// inherited returns what has moved to a department, and not on to another.
func (s Snapshot) inherited(dept exchange.Dept) (map[exchange.Item]bool, map[exchange.Matter]bool) {
	items := map[exchange.Item]bool{}
	matters := map[exchange.Matter]bool{}
	for from, moved := range s.Successions {
		for item := range moved.Items {
			if s.Successions.Holder(from, item) == dept {
				items[item] = true
			}
		}
		for m := range moved.Matters {
			if s.Successions.Lead(from, m) == dept {
				matters[m] = true
			}
		}
	}
	return items, matters
}

// Succeed returns the authority's changes for a move. The catalogue review comes first: every access names its version,
// so from that entry on the ledger commits no response of the old holder that ignores it.
func (s Snapshot) Succeed(m Move) ([]ledger.FactChange, error) {
	if err := s.checkMove(m); err != nil {
		return nil, err
	}
	after := s.after(m)
	var changes []ledger.FactChange
	for _, dept := range []exchange.Dept{m.From, m.To} {
		gone := s.Successions[dept]
		if dept == m.To && maps.Equal(after[dept].Items, gone.Items) && maps.Equal(after[dept].Matters, gone.Matters) {
			continue // nothing moves back
		}
		review, err := s.reviewAfter(m, dept)
		if err != nil {
			return nil, err
		}
		was := s.Estates[dept]
		changes = append(changes, review, ledger.FactChange{Type: ledger.FactSuccession, Key: string(dept),
			Action: ledger.Set, Replaces: was.Version, Serial: was.Serial + 1, Content: canon.MustMarshal(after[dept])})
	}
	return changes, nil
}

func (s Snapshot) checkMove(m Move) error {
	switch {
	case m.To == m.From || !s.Member(m.To).Active:
		return exchange.Errorf("the successor %s must be another department, and a member", m.To)
	case m.Document == "" || !policy.Printable(m.Document):
		return exchange.Errorf("the document's number must be one line of text")
	case len(m.Items)+len(m.Matters) == 0:
		return exchange.Errorf("%s has nothing to move", m.From)
	}
	items, matters := s.Movable(m.From)
	for _, item := range m.Items {
		if !slices.Contains(items, item) {
			return exchange.Errorf("%s does not hold %s: see xinqiao catalogue list", m.From, item)
		}
	}
	for _, code := range m.Matters {
		if !slices.Contains(matters, code) {
			return exchange.Errorf("%s does not lead matter %s: see xinqiao matter list", m.From, code)
		}
	}
	return nil
}

// after returns the successions once a move is recorded. What moves back leaves its new holder's succession, so that
// chains have no cycle.
func (s Snapshot) after(m Move) ledger.Successions {
	all := ledger.Successions{}
	maps.Copy(all, s.Successions)
	all[m.From] = ledger.Succession{Document: m.Document, Items: withMoves(all[m.From].Items, m.Items, m.To),
		Matters: withMoves(all[m.From].Matters, m.Matters, m.To)}
	all[m.To] = ledger.Succession{Document: m.Document, Items: withMoves(all[m.To].Items, m.Items, ""),
		Matters: withMoves(all[m.To].Matters, m.Matters, "")}
	return all
}

// withMoves returns a copy of moves in which the names go to a department, or are missing if that is empty.
func withMoves[Name comparable](moves map[Name]exchange.Dept, names []Name, to exchange.Dept) map[Name]exchange.Dept {
	next := map[Name]exchange.Dept{}
	maps.Copy(next, moves)
	for _, name := range names {
		next[name] = to
	}
	maps.DeleteFunc(next, func(_ Name, to exchange.Dept) bool { return to == "" })
	return next
}

// reviewAfter returns the catalogue review of one side of a move. The old holder gets an objection to every version.
// An item that moves back stays out of force in its old version, whose source is outdated by now.
func (s Snapshot) reviewAfter(m Move, dept exchange.Dept) (ledger.FactChange, error) {
	was := s.reviewOf(dept)
	next := catalogue.Review{Suite: gm.Suite, Seen: was.Seen, Objections: slices.Clone(was.Objections)}
	if len(next.Seen) == 0 {
		next.Seen = []gm.Digest{{}} // the hash of no part: a succession reviews nothing
	}
	for _, item := range m.Items {
		o := catalogue.Objection{Item: item, Version: catalogue.AllVersions, Reason: "划转 moved", Article: m.Document}
		if dept == m.To {
			if s.Successions[dept].Items[item] == "" {
				continue
			}
			o.Version = s.Catalogue.Entry(dept, item).Version
		}
		next.Objections = slices.DeleteFunc(next.Objections, func(p catalogue.Objection) bool { return p.Item == item })
		if o.Version > 0 {
			next.Objections = append(next.Objections, o)
		}
	}
	change, err := was.replace(next)
	change.Serial = was.Serial + 1
	return change, err
}

// movedSoFar returns the content on which a change builds, if that records an earlier succession.
func (s Snapshot) movedSoFar(c ledger.FactChange) (told []byte, builds bool) {
	dept := exchange.Dept(c.Key)
	switch c.Type {
	case ledger.FactSuccession:
		return canon.MustMarshal(s.Successions[dept]), c.Serial > 1
	case ledger.FactCatalogueReview:
		was := s.reviewOf(dept)
		return canon.MustMarshal(catalogue.Review{Suite: gm.Suite, Seen: was.Seen, Objections: was.Objections}),
			c.Serial > 1
	}
	return nil, false
}

// Affected returns the grants in force and the matter definitions that depend on what a move takes away.
func (s Snapshot) Affected(m Move, now time.Time) (grants []ShareInfo, matters []matter.Definition, err error) {
	shares, err := s.Shares.Shares(now)
	if err != nil {
		return nil, nil, err
	}
	next := s
	next.Successions = s.after(m)
	for _, share := range shares {
		if (share.Provider == m.From || share.Requester == m.From) && next.replacesAnew(s, share) {
			grants = append(grants, share)
		}
	}
	needed := func(n matter.Need) bool {
		return slices.Contains(n.Holders, m.From) && slices.Contains(m.Items, n.Item)
	}
	decided := func(step matter.Step) bool { return step.Department == m.From }
	items, led := s.Movable(m.From)
	whole := len(m.Items) == len(items) && len(m.Matters) == len(led)
	for _, lead := range slices.Sorted(maps.Keys(s.Estates)) {
		for _, d := range s.ledBy(lead) {
			if slices.ContainsFunc(d.Needs, needed) ||
				whole && lead != m.From && slices.ContainsFunc(d.Steps, decided) {
				matters = append(matters, d)
			}
		}
	}
	return grants, matters, nil
}

// replacesAnew reports whether a grant needs a replacement that it did not need before.
func (s Snapshot) replacesAnew(before Snapshot, share ShareInfo) bool {
	known := before.replacements(share)
	return slices.ContainsFunc(s.replacements(share), func(g CharterGrant) bool {
		return !slices.ContainsFunc(known, func(old CharterGrant) bool { return reflect.DeepEqual(g, old) })
	})
}

// ledBy returns a department's definitions, except those of matters that have moved.
func (s Snapshot) ledBy(dept exchange.Dept) []matter.Definition {
	return slices.DeleteFunc(slices.Clone(s.Estates[dept].Matters),
		func(d matter.Definition) bool { return s.Successions.Lead(dept, d.Matter) != dept })
}
