package governance

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
)

// Tasks is what successions leave for one department to do.
type Tasks struct {
	Items   []Inherited[exchange.Item]   // that are not in force in its catalogue
	Rules   []Inherited[exchange.Item]   // the items for which only a predecessor has rules
	Matters []Inherited[exchange.Matter] // that it has not defined
	Grants  []CharterGrant               // that it has to provide or to request, and that nobody has requested yet
	Stale   []StaleReference             // in the matters that it leads
}

// Inherited is an item or a matter with the nearest predecessor that has published it. From is empty if none has.
type Inherited[Name any] struct {
	Name Name
	From exchange.Dept
}

// A StaleReference is a need whose item has moved, or a step of a department that has been succeeded and withdrawn.
type StaleReference struct {
	Matter   exchange.Matter
	ID       string // of the need or the step
	From, To exchange.Dept
}

// Tasks compares what a department has taken over, or depends on, with what it has published.
func (s Snapshot) Tasks(dept exchange.Dept, now time.Time) (t Tasks, err error) {
	items, matters := s.inherited(dept)
	for _, item := range slices.Sorted(maps.Keys(items)) {
		next := func(from exchange.Dept) exchange.Dept { return s.Successions[from].Items[item] }
		if s.Catalogue.Entry(dept, item).State != ItemInForce {
			listed := func(from exchange.Dept) bool { return s.Catalogue.Entry(from, item).Item == item }
			t.Items = append(t.Items, Inherited[exchange.Item]{item, s.predecessor(dept, next, listed)})
		}
		ruled := func(from exchange.Dept) bool { return slices.Contains(s.Estates[from].Ruled, item) }
		if from := s.predecessor(dept, next, ruled); from != "" && !ruled(dept) {
			t.Rules = append(t.Rules, Inherited[exchange.Item]{item, from})
		}
	}
	for _, code := range slices.Sorted(maps.Keys(matters)) {
		next := func(from exchange.Dept) exchange.Dept { return s.Successions[from].Matters[code] }
		defined := func(from exchange.Dept) bool {
			return slices.ContainsFunc(s.Estates[from].Matters,
				func(d matter.Definition) bool { return d.Matter == code })
		}
		if !defined(dept) {
			t.Matters = append(t.Matters, Inherited[exchange.Matter]{code, s.predecessor(dept, next, defined)})
		}
	}
	for _, d := range s.ledBy(dept) {
		t.Stale = append(t.Stale, s.staleReferences(d)...)
	}
	t.Grants, err = s.missingGrants(dept, now)
	return t, err
}

// predecessor goes back along the chains that end at dept, and returns the first department that has something.
func (s Snapshot) predecessor(
	dept exchange.Dept, next func(exchange.Dept) exchange.Dept, has func(exchange.Dept) bool,
) exchange.Dept {
	chain := []exchange.Dept{dept}
	for i := 0; i < len(chain); i++ {
		for _, from := range slices.Sorted(maps.Keys(s.Successions)) {
			if next(from) != chain[i] || slices.Contains(chain, from) {
				continue
			}
			if has(from) {
				return from
			}
			chain = append(chain, from)
		}
	}
	return ""
}

func (s Snapshot) staleReferences(d matter.Definition) (list []StaleReference) {
	for _, n := range d.Needs {
		for _, holder := range n.Holders {
			if to := s.Successions.Holder(holder, n.Item); to != holder {
				list = append(list, StaleReference{d.Matter, n.ID, holder, to})
			}
		}
	}
	for _, step := range d.Steps {
		if to := s.Successions.Successors(step.Department); len(to) > 0 && !s.Member(step.Department).Active {
			list = append(list, StaleReference{d.Matter, step.ID, step.Department, to[0]})
		}
	}
	return list
}

// missingGrants returns the replacements with dept as a party, except those that were already requested or granted.
func (s Snapshot) missingGrants(dept exchange.Dept, now time.Time) (missing []CharterGrant, err error) {
	shares, err := s.Shares.Shares(now)
	if err != nil {
		return nil, err
	}
	type key struct {
		provider, requester exchange.Dept
		item                exchange.Item
		purpose             exchange.Purpose
	}
	known := map[key]bool{}
	for _, share := range shares {
		for _, i := range share.Items {
			for _, purpose := range i.Purposes {
				known[key{share.Provider, share.Requester, i.Item, purpose}] = true
			}
		}
	}
	for _, share := range shares {
		for _, g := range s.replacements(share) {
			unknown := func(p exchange.Purpose) bool { return !known[key{g.Provider, g.Requester, g.Item, p}] }
			same := func(other CharterGrant) bool { return reflect.DeepEqual(g, other) }
			if (g.Provider == dept || g.Requester == dept) && slices.ContainsFunc(g.Purposes, unknown) &&
				!slices.ContainsFunc(missing, same) {
				missing = append(missing, g)
			}
		}
	}
	return missing, nil
}

// replacements returns the grants that successions make necessary in place of one in force: from an item's new holder,
// and to the new lead of a matter that needs it.
func (s Snapshot) replacements(share ShareInfo) (list []CharterGrant) {
	if share.State != authority.ShareProvided {
		return nil
	}
	for _, i := range share.Items {
		g := CharterGrant{Provider: s.Successions.Holder(share.Provider, i.Item), Item: i.Item, Purposes: i.Purposes,
			Scenario: share.Scenario, Basis: share.Basis, From: share.NotBefore, To: share.NotAfter}
		for _, v := range i.Views {
			g.Views = append(g.Views, matterfile.ViewText(v))
		}
		for _, g.Requester = range s.requesters(share.Requester, i.Item) {
			changed := g.Provider != share.Provider || g.Requester != share.Requester
			if changed && g.Provider != g.Requester && s.Member(g.Provider).Active && s.Member(g.Requester).Active {
				list = append(list, g)
			}
		}
	}
	return list
}

// requesters returns dept, and whoever now leads one of its matters that needs the item.
func (s Snapshot) requesters(dept exchange.Dept, item exchange.Item) []exchange.Dept {
	list := []exchange.Dept{dept}
	for _, d := range s.Estates[dept].Matters {
		lead := s.Successions.Lead(dept, d.Matter)
		if !slices.Contains(list, lead) && slices.ContainsFunc(d.Needs, func(n matter.Need) bool {
			obtainer, _ := d.Obtainer(n)
			return n.Item == item && obtainer == dept
		}) {
			list = append(list, lead)
		}
	}
	return list
}
