package misuse

import (
	"cmp"
	"slices"
	"time"
)

const (
	// MaxRows is how many rows an incident lists.
	MaxRows = 5000
	// incidentGap is the longest pause between findings of one incident that share no rows.
	incidentGap = time.Hour
)

// An Incident is the related findings about one actor.
type Incident struct {
	Actor   Actor      `cbor:"1,keyasint"`
	Reasons []Reason   `cbor:"2,keyasint"` // the strongest of each rule, in the order of Rules
	Rows    []Evidence `cbor:"3,keyasint"` // ascending
	// Unlisted is the latest of the rows that came when MaxRows were listed. Its Row is zero if there were none.
	Unlisted Evidence `cbor:"4,keyasint"`
}

// Has reports whether a row of the incident's actor belongs to the incident.
func (n *Incident) Has(row uint64) bool {
	i, listed := n.position(row)
	return listed || i > 0 && i == len(n.Rows) && row <= n.Unlisted.Row
}

func (n *Incident) position(row uint64) (int, bool) {
	return slices.BinarySearchFunc(n.Rows, row, func(e Evidence, row uint64) int { return cmp.Compare(e.Row, row) })
}

// Last returns the latest row. The incident must have rows.
func (n *Incident) Last() Evidence {
	if last := n.Rows[len(n.Rows)-1]; last.Row > n.Unlisted.Row {
		return last
	}
	return n.Unlisted
}

// HasRule reports whether one of the reasons is of the rule.
func (n *Incident) HasRule(r Rule) bool {
	return slices.ContainsFunc(n.Reasons, func(have Reason) bool { return have.Rule == r })
}

// Related reports whether a finding belongs to the incident: it is about the same actor, and it shares a row with
// the incident or follows it closely.
func (n *Incident) Related(f Finding) bool {
	if f.Actor != n.Actor || len(n.Rows) == 0 {
		return false
	}
	latest, gap := f.Evidence[len(f.Evidence)-1].Time, incidentGap.Milliseconds()
	return latest >= n.Rows[0].Time-gap && latest <= n.Last().Time+gap ||
		f.Continues != nil && n.Has(f.Continues.Row) ||
		slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return n.Has(e.Row) })
}

// Add merges a finding into the incident and reports whether that changed it. Adding a finding again changes nothing.
func (n *Incident) Add(f Finding) (changed bool) {
	n.Actor = f.Actor
	for _, e := range f.Evidence {
		switch i, listed := n.position(e.Row); {
		case listed:
		case len(n.Rows) < MaxRows:
			n.Rows, changed = slices.Insert(n.Rows, i, e), true
		case e.Row > n.Unlisted.Row:
			n.Unlisted, changed = e, true
		}
	}
	order := Rules()
	i, known := slices.BinarySearchFunc(n.Reasons, f.Rule, func(have Reason, r Rule) int {
		return slices.Index(order, have.Rule) - slices.Index(order, r)
	})
	switch {
	case !known:
		n.Reasons = slices.Insert(n.Reasons, i, f.Reason)
	case f.stronger(n.Reasons[i]):
		n.Reasons[i] = f.Reason
	default:
		return changed
	}
	return true
}

// stronger reports whether r explains an incident better than another reason of its rule. A count of subjects says
// more than a count of cases; otherwise the reason that exceeds its threshold further wins.
func (r Reason) stronger(other Reason) bool {
	if (r.Variant == ManyCases) != (other.Variant == ManyCases) {
		return other.Variant == ManyCases
	}
	return r.Observed*other.Threshold > other.Observed*r.Threshold
}

// Remove takes erased rows out of the incident and reports whether it had any. With the last row the actor's name goes.
func (n *Incident) Remove(rows map[uint64]bool) bool {
	before := len(n.Rows)
	n.Rows = slices.DeleteFunc(n.Rows, func(e Evidence) bool { return rows[e.Row] })
	if len(n.Rows) == 0 {
		n.Actor.Name, n.Unlisted = "", Evidence{}
	}
	return len(n.Rows) < before
}

// Excuses reports whether nothing remains of an incident once a supervisor has confirmed all its events but the rest.
func (g *Engine) Excuses(n *Incident, rest []Event) bool {
	standing := []Rule{WatchListed, OwnRecord, NonParty, Emergency, WitnessPair, Children} // whoever approves
	if len(rest) > 0 {
		standing = append(standing, Dormant, Rereads, UnknownCase) // cannot be applied again without their history
	}
	if n.Unlisted.Row != 0 || slices.ContainsFunc(standing, n.HasRule) {
		return false
	}
	again := New(g.limits, g.days)
	again.limits.SubjectsPerHour /= 2 // the least that a history can make it
	return !slices.ContainsFunc(rest, func(e Event) bool {
		return slices.ContainsFunc(again.Observe(e), func(f Finding) bool { return n.HasRule(f.Rule) })
	})
}
