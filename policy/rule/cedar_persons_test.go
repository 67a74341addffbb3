package rule_test

import (
	"slices"

	"pgregory.net/rapid"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// withPersons turns some of a world's requests into people's own, those of representatives, and court orders.
func withPersons(t *rapid.T, w world) world {
	l := w.layers
	l.Rules = slices.Clone(l.Rules)
	for i := range l.Rules {
		l.Rules[i].Logins = pick(t, [][]policy.Login{nil, {policy.LoginOIDC}, {policy.LoginKey, policy.LoginOIDC}})
		l.Rules[i].Representatives = pick(t, [][]exchange.Field{someFields, someFields, someFields[:1], nil})
		if r := &l.Rules[i]; !often(t) && len(r.To) > 0 {
			r.Basis = []exchange.BasisKind{exchange.BasisSubjectRequest}
			r.To = []policy.Recipient{{Dept: r.To[0].Dept, Matters: r.To[0].Matters}}
		}
	}
	facts := slices.Clone(w.facts[:len(w.facts)/3])
	for i := range facts {
		f := &facts[i]
		f.Rules = l.Rules
		f.Authority.Barred = !often(t)
		f.Authority.Basis = pick(t, []exchange.BasisKind{exchange.BasisSubjectRequest, exchange.BasisSubjectRequest, exchange.BasisConsent,
			exchange.BasisLegalClaim})
		switch f.Authority.Basis {
		case exchange.BasisConsent:
			f.Authority.Guardian = true
			f.Authority.Ward = often(t)
		case exchange.BasisLegalClaim:
			f.Authority.NoCourt = !often(t)
			f.Authority.Unsigned = !often(t)
		default:
			either := []bool{true, false}
			f.Role = pick(t, []exchange.Role{"", f.Role})
			f.Own = policy.OwnRequest{Present: often(t), Proven: often(t), Relationship: pick(t, either),
				Represented: pick(t, either), Sensitive: pick(t, either), Locates: !often(t),
				Login: pick(t, []policy.Login{policy.LoginOIDC, policy.LoginKey, policy.LoginDemo, ""})}
		}
	}
	return world{layers: l, facts: facts}
}
