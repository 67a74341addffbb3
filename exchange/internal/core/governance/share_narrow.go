package governance

import (
	"fmt"
	"reflect"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// A Narrowing lists the fields to remove from a grant.
type Narrowing struct {
	Remove map[exchange.Item][]exchange.Field `json:"remove"`
}

// Apply returns what remains of a grant's items. It leaves out an item without fields.
func (n Narrowing) Apply(items []policy.GrantItem) (kept []policy.GrantItem) {
	for _, item := range items {
		item.Views = slices.DeleteFunc(slices.Clone(item.Views),
			func(v exchange.View) bool { return slices.Contains(n.Remove[item.Item], v.Field) })
		if len(item.Views) > 0 {
			kept = append(kept, item)
		}
	}
	return kept
}

// narrower returns the change that sets the narrower grant, or none if an earlier attempt has set it.
func (s ShareSnapshot) narrower(share authority.Share, n Narrowing, by exchange.Dept) ([]ledger.FactChange, error) {
	next := share.Wanted
	next.Items = n.Apply(next.Items)
	if by != next.Provider || share.State != authority.ShareProvided || len(s.withdraw(share)) == 0 ||
		reflect.DeepEqual(next, share.Wanted) {
		return nil, fmt.Errorf("%w: only the holder can narrow a grant, while it is active, and by at least one field",
			authority.ErrStep)
	}
	for _, g := range s.Grants {
		have, err := authority.DecodeGrant(g.Content)
		if next.ID = have.ID; err == nil && g.Active && reflect.DeepEqual(have, next) {
			return nil, nil
		}
	}
	next.ID = ledger.NewID()
	change, err := grantChange(next)
	return []ledger.FactChange{change}, err
}
