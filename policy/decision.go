package policy

import (
	"maps"
	"slices"

	"xinqiao/exchange"
)

// Decision is the outcome of Decide. The zero Decision denies. It permits
// nothing by itself: what opens a source is its Permit.
type Decision struct {
	Allow       bool
	Reasons     []exchange.Reason // every guard that failed, in a fixed order; empty exactly when Allow
	Rule        string            // the rule that permitted, or came closest to it; "" when the holder has none
	Obligations Obligations       // of the requester; set exactly when Allow

	permit Permit
}

// Codes returns the different codes of the reasons, sorted.
func Codes(reasons []exchange.Reason) []exchange.Code {
	list := make([]exchange.Code, 0, len(reasons))
	for _, r := range reasons {
		list = append(list, r.Code)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// Obligations is what the holder's rule demands of the requester afterwards.
type Obligations struct {
	Retain string // how long it may keep the material, ISO 8601 duration
	Onward string // "deny": it may not be passed on
}

// Permit is a decision that allowed. Only Decide makes a valid one, and its
// zero value refuses, so a source that asks for a Permit cannot be opened
// without a decision.
type Permit struct {
	valid     bool
	holder    exchange.Dept
	requester exchange.Dept
	item      exchange.Item
	purpose   exchange.Purpose
	views     []exchange.View
	params    exchange.Params
	rule      string
}

// Permit returns the permit of a decision that allowed. Setting Allow on a
// denial, or removing its reasons, does not make one.
func (d Decision) Permit() (Permit, bool) {
	if !d.Allow || len(d.Reasons) > 0 || !d.permit.valid {
		return Permit{}, false
	}
	return d.permit, true
}

// Inspection returns the permit with which a holder reads its own item to check it. It has no views, so it lets nothing
// be disclosed.
func Inspection(holder exchange.Dept, item exchange.Item, params exchange.Params) Permit {
	return Permit{valid: true, holder: holder, requester: holder, item: item, params: maps.Clone(params)}
}

// Valid reports whether the permit permits anything.
func (p Permit) Valid() bool { return p.valid }

// Holder returns whose data may be opened.
func (p Permit) Holder() exchange.Dept { return p.holder }

// Requester returns for whom.
func (p Permit) Requester() exchange.Dept { return p.requester }

// Item returns the item that may be opened.
func (p Permit) Item() exchange.Item { return p.item }

// Purpose returns what for.
func (p Permit) Purpose() exchange.Purpose { return p.purpose }

// Rule returns the id of the holder's rule that permitted.
func (p Permit) Rule() string { return p.rule }

// Views returns a copy of exactly what may be disclosed.
func (p Permit) Views() []exchange.View { return slices.Clone(p.views) }

// Params returns a copy of the parameters that select the rows.
func (p Permit) Params() exchange.Params { return maps.Clone(p.params) }
