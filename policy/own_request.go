package policy

import (
	"slices"

	"xinqiao/exchange"
)

// A Login is a way in which a person proves a request of their own.
type Login string

// The logins. One at a counter is not among them: it needs only the service centre's officers.
const (
	LoginKey  Login = "key"
	LoginOIDC Login = "oidc"
	LoginDemo Login = "demo" // for synthetic people only; every rule accepts it
)

// OwnRequest has the facts of a request on the basis SubjectRequest. The person's proof takes the place of the
// guards about the requester's staff.
type OwnRequest struct {
	Present bool
	Proven  bool // the holder has verified the proof
	Login   Login
	// Relationship is whether it asks only if somebody may act for the subject. A clerk may ask that without a proof.
	Relationship bool
	Represented  bool // a representative fetches the record
	Sensitive    bool // the catalogue marks a requested field as sensitive
	Locates      bool // a requested field is of the category whereabouts
}

// Classify sets Sensitive and Locates for the requested views of an item.
func (o *OwnRequest) Classify(item exchange.CatalogueItem, views []exchange.View) {
	for _, v := range views {
		field, _ := item.Field(v.Field)
		o.Sensitive = o.Sensitive || field.Sensitive
		o.Locates = o.Locates || field.Locates()
	}
}

// OnlyOwnRequests reports whether the rule permits nothing to the requester's staff, and so needs no roles.
func (r *Rule) OnlyOwnRequests() bool {
	return slices.Equal(r.Basis, []exchange.BasisKind{exchange.BasisSubjectRequest})
}

// ConcernsStaff reports whether the rule takes part in deciding an officer's request. One that names no role would only
// give misleading reasons.
func (r *Rule) ConcernsStaff() bool {
	return !r.OnlyOwnRequests() || slices.ContainsFunc(r.To, func(to Recipient) bool { return len(to.Roles) > 0 })
}

// AcceptedLogins returns the logins with which a person may fetch their record under the rule.
func (r *Rule) AcceptedLogins(sensitive bool) []Login {
	switch {
	case len(r.Logins) > 0:
		return slices.Concat(r.Logins, []Login{LoginDemo})
	case sensitive:
		return []Login{LoginKey, LoginDemo}
	}
	return []Login{LoginKey, LoginOIDC, LoginDemo}
}

func (f *Facts) checkOwnRequest(r *findings) {
	r.unless(f.Own.Proven || f.Own.Relationship && f.Role != "", exchange.DenyProof, "")
	r.unless(!f.Own.Represented || !f.Own.Locates, exchange.DenyField, "whereabouts")
}

func (f *Facts) checkOwnRule(rule *Rule, r *findings) {
	accepted := slices.Contains(rule.AcceptedLogins(f.Own.Sensitive), f.Own.Login)
	r.unless(accepted || f.Own.Relationship, exchange.DenyAssurance, "login")
	for _, v := range f.Views {
		r.unlessShown(!f.Own.Represented || slices.Contains(rule.Representatives, v.Field), v, exchange.DenyField)
	}
}
