package matterfile

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy/matter"
)

// deceased refuses whatever would put a line on a dead person's sheet: a consent, or a referral.
func (r *review) deceased(n matter.Need) {
	d := r.file.Definition
	referred := func(step string) bool {
		dept, _ := d.Obtainer(matter.Need{Step: step})
		return dept != d.Lead
	}
	for i, p := range d.Parties {
		if !slices.Contains(n.Parties, p.Role) {
			continue
		}
		needs := slices.DeleteFunc(slices.Clone(d.Needs),
			func(n matter.Need) bool { return !slices.Contains(n.Parties, p.Role) })
		passedOn := func(f matter.Field) bool { return f.Party == p.Role && slices.ContainsFunc(f.Steps, referred) }
		var problem string
		switch {
		case !slices.ContainsFunc(d.Parties[:i], func(p matter.Party) bool { return p.Min > 0 }):
			problem = "cannot apply: list the relative first, as a required party"
		case slices.ContainsFunc(needs, func(n matter.Need) bool { return n.Basis == exchange.BasisConsent }):
			problem = "cannot consent: give that party's other needs basis: deceased too"
		case slices.ContainsFunc(needs, func(n matter.Need) bool { return referred(n.Step) }),
			slices.ContainsFunc(d.Form, passedOn):
			problem = "cannot agree to a referral: keep that party's needs and form fields in the lead's steps"
		default:
			continue
		}
		r.add(Refused, "deceased", n.ID, "the party %s has died, and %s", p.Role, problem)
	}
}
