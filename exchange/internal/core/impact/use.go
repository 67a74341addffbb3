// Package impact finds what a change of the baseline, a catalogue, rules or a roster breaks. A node lists the uses that
// are in force, each with the faults that it has now. Anybody with that list can check a draft against it, also
// offline. The result is advice for people: it decides no request.
package impact

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

// Kind says what a Use is.
type Kind string

// The kinds.
const (
	Rule        Kind = "rule"
	Restriction Kind = "restriction"
	Grant       Kind = "grant"    // one item of a share grant
	Matter      Kind = "matter"   // a definition, or one of its needs
	Role        Kind = "role"     // the operators who have a role
	Endpoint    Kind = "endpoint" // of a calling system; its ID is SYSTEM/NAME
)

// A Use is something in force that depends on the baseline or on other facts. It has only the fields that apply.
type Use struct {
	Kind  Kind          `json:"kind"`
	Owner exchange.Dept `json:"owner"` // who can change it; of a grant, the requester
	ID    string        `json:"id"`
	Title lang.Text     `json:"title,omitzero"`

	Holder    exchange.Dept        `json:"holder,omitempty"`
	Requester exchange.Dept        `json:"requester,omitempty"`
	Item      exchange.Item        `json:"item,omitempty"`
	Views     []exchange.View      `json:"views,omitempty"`
	Purposes  []exchange.Purpose   `json:"purposes,omitempty"`
	Matters   []exchange.Matter    `json:"matters,omitempty"`
	Roles     []exchange.Role      `json:"roles,omitempty"`
	Bases     []exchange.BasisKind `json:"bases,omitempty"`
	Materials []string             `json:"materials,omitempty"`
	Withheld  []exchange.Field     `json:"withheld,omitempty"` // by a restriction

	// Call is what else the calls of an endpoint have in common. It is zero for the other kinds.
	Call Call `json:"call,omitzero"`

	// Accepted lists the roles to which the holder's rules open a grant's or a need's item.
	Accepted []exchange.Role `json:"accepted,omitempty"`
	// Match is set if those rules are for matches.
	Match bool `json:"match,omitempty"`
	// OpenCases is at least how many cases of a matter are open at the node that made the list.
	OpenCases int     `json:"openCases,omitempty"`
	Faults    []Fault `json:"faults,omitempty"`
}

// requests reports whether the use stands for requests to a holder.
func (u Use) requests() bool { return u.Requester != "" && u.Item != "" }

// OfRule returns the use that a rule is.
func OfRule(r policy.Rule) Use {
	u := Use{Kind: Rule, Owner: r.Provider, ID: r.ID, Holder: r.Provider, Item: r.Item, Purposes: r.Purposes,
		Bases: r.Basis}
	for _, to := range r.To {
		u.Matters = append(u.Matters, to.Matters...)
		u.Roles = append(u.Roles, to.Roles...)
	}
	u.Matters = distinct(u.Matters)
	u.Roles = distinct(u.Roles)
	for _, views := range r.Fields {
		u.Views = append(u.Views, views...)
	}
	slices.SortFunc(u.Views, compareViews)
	return u
}

// OfRestrictions returns a use for each restriction that names a code.
func OfRestrictions(own *policy.Restrictions) (uses []Use) {
	if own == nil {
		return nil
	}
	for _, l := range own.Limit {
		if len(l.Roles)+len(l.Purposes) > 0 {
			uses = append(uses, Use{Kind: Restriction, Owner: own.Dept, ID: l.ID, Roles: l.Roles, Purposes: l.Purposes})
		}
	}
	return uses
}

// OfWithheld returns a use for each item of which a restriction withholds fields: every item with the name that it
// gives, or else those of granted that have such a field.
func OfWithheld(
	own *policy.Restrictions, items []exchange.CatalogueItem, granted func(*exchange.CatalogueItem) bool,
) (uses []Use) {
	if own == nil {
		return nil
	}
	for _, l := range own.Limit {
		for i := 0; i < len(items) && len(l.Never) > 0; i++ {
			item := &items[i]
			u := Use{Kind: Restriction, Owner: own.Dept, ID: l.ID, Holder: item.Holder, Item: item.Item}
			for _, name := range l.Never {
				if _, has := item.Field(name); l.Item == item.Item || l.Item == "" && has && granted(item) {
					u.Withheld = append(u.Withheld, name)
				}
			}
			if u.Withheld != nil {
				uses = append(uses, u)
			}
		}
	}
	return uses
}

// OfGrant returns a use for each item of a share grant.
func OfGrant(id string, holder, requester exchange.Dept, items []policy.GrantItem) (uses []Use) {
	for _, i := range items {
		uses = append(uses, Use{Kind: Grant, Owner: requester, ID: id, Holder: holder, Requester: requester,
			Item: i.Item, Views: i.Views, Purposes: i.Purposes})
	}
	return uses
}

// OfMatter returns a use for a definition's own codes, and one for each need at each of its holders.
func OfMatter(d matter.Definition) []Use {
	base := Use{Kind: Matter, Owner: d.Lead, ID: string(d.Matter), Title: lang.Text(d.Title),
		Matters: []exchange.Matter{d.Matter}}
	own := base
	own.Purposes = []exchange.Purpose{d.Purpose}
	var needs []Use
	for _, n := range d.Needs {
		own.Materials = append(own.Materials, n.Type)
		requester, purpose := d.Obtainer(n)
		for _, holder := range n.Holders {
			u := base
			u.Holder = holder
			u.Requester = requester
			u.Item = n.Item
			u.Views = n.Views
			u.Purposes = []exchange.Purpose{purpose}
			u.Bases = []exchange.BasisKind{n.Basis}
			needs = append(needs, u)
		}
	}
	own.Materials = distinct(own.Materials)
	return append([]Use{own}, needs...)
}

func distinct[T ~string](list []T) []T { return slices.Compact(slices.Sorted(slices.Values(list))) }
