package decision

import (
	"bytes"

	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// readGrant finds the share grant for the item's class. There may be several, each the answer to a request: one that
// opens all that is asked for wins over one in force, and that over one that is not. Among equals the lowest key wins.
func (rd *Reader) readGrant(v *ledger.View, q Request, r *Reading) {
	class := q.Item.Class()
	take := func(g decodedGrant) {
		r.Facts.Grant = g.policy
		*r.Basis.At(ledger.SlotGrant) = g.fact.Ref()
	}
	var inForce decodedGrant
	for _, g := range ledger.DecodedGrants(v, q.Holder, q.Requester, grantsByClass)[class] {
		if !g.fact.In(v.Now()) {
			continue
		}
		if inForce.fact == nil {
			inForce = g
		}
		take(g)
		if r.Facts.GrantOpens() {
			return
		}
	}
	if inForce.fact != nil {
		take(inForce)
	} else if g := firstGrant(v, q, class); g.fact != nil {
		take(g)
	}
}

// firstGrant returns the grant of a class with the lowest key, ended ones included. It reads the pair's history from
// disk, and only gives a denial its reason.
func firstGrant(v *ledger.View, q Request, class string) (first decodedGrant) {
	if q.Holder == "" || q.Requester == "" {
		return first
	}
	for f := range v.After(ledger.Selection{Type: ledger.FactGrant, Provider: q.Holder, Grantee: q.Requester}, 0) {
		if first.fact != nil && f.Key > first.fact.Key || !bytes.Contains(f.Content, []byte(class)) {
			continue
		}
		if g, ok := GrantOf(f); ok && g.Class == class {
			first = decodedGrant{f, g.Facts(f.Active, f.Provider, f.Grantee)}
		}
	}
	return first
}

// GrantOf returns the share grant that a fact holds. The ledger compares no content, so a
// fact that says something else than its key and its validity is no grant, nor is one that
// speaks for other departments.
func GrantOf(f *ledger.Fact) (authority.Grant, bool) {
	g, err := authority.DecodeGrant(f.Content)
	return g, err == nil && ledger.ID(g.ID).String() == f.Key && g.Provider == f.Provider && g.Requester == f.Grantee &&
		g.NotBefore == f.NotBefore && g.NotAfter == f.NotAfter
}

type decodedGrant struct {
	fact   *ledger.Fact
	policy policy.Grant
}

// grantsByClass decodes grants, and keeps their order within each class.
func grantsByClass(facts []*ledger.Fact) map[string][]decodedGrant {
	byClass := map[string][]decodedGrant{}
	for _, f := range facts {
		if g, ok := GrantOf(f); ok {
			byClass[g.Class] = append(byClass[g.Class], decodedGrant{f, g.Facts(f.Active, f.Provider, f.Grantee)})
		}
	}
	return byClass
}
