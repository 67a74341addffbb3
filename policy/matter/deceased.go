package matter

import (
	"encoding/json"
	"slices"

	"xinqiao/policy"
)

// Deceased reports whether the people with a role have died, so that a near relative applies for their records.
func (d Definition) Deceased(role string) bool {
	return slices.ContainsFunc(d.Needs, func(n Need) bool {
		return n.Basis == policy.Deceased && slices.Contains(n.Parties, role)
	})
}

// deceased refuses whatever would put a line on a dead person's sheet: a consent, or a referral.
func (r *review) deceased(n Need) {
	d := r.file.Definition
	referred := func(step string) bool {
		dept, _ := d.Obtainer(Need{Step: step})
		return dept != d.Lead
	}
	for i, p := range d.Parties {
		if !slices.Contains(n.Parties, p.Role) {
			continue
		}
		needs := slices.DeleteFunc(slices.Clone(d.Needs),
			func(n Need) bool { return !slices.Contains(n.Parties, p.Role) })
		passedOn := func(f Field) bool { return f.Party == p.Role && slices.ContainsFunc(f.Steps, referred) }
		var problem string
		switch {
		case !slices.ContainsFunc(d.Parties[:i], func(p Party) bool { return p.Min > 0 }):
			problem = "cannot apply: list the relative first, as a required party"
		case slices.ContainsFunc(needs, func(n Need) bool { return n.Basis == policy.Consent }):
			problem = "cannot consent: give that party's other needs basis: deceased too"
		case slices.ContainsFunc(needs, func(n Need) bool { return referred(n.Step) }),
			slices.ContainsFunc(d.Form, passedOn):
			problem = "cannot agree to a referral: keep that party's needs and form fields in the lead's steps"
		default:
			continue
		}
		r.add(Refused, "deceased", n.ID, "the party %s has died, and %s", p.Role, problem)
	}
}

type plainNeed Need

// needJSON has a field for policy.Deceased, because the API documents a closed set of values for basis.
type needJSON struct {
	plainNeed
	Deceased bool `json:"deceased,omitempty"`
}

// MarshalJSON writes the basis policy.Deceased as "deceased": true.
func (n Need) MarshalJSON() ([]byte, error) {
	out := needJSON{plainNeed(n), n.Basis == policy.Deceased}
	if out.Deceased {
		out.Basis = ""
	}
	return json.Marshal(out)
}

// UnmarshalJSON is the inverse of MarshalJSON.
func (n *Need) UnmarshalJSON(data []byte) error {
	in := needJSON{plainNeed: plainNeed(*n)}
	err := json.Unmarshal(data, &in)
	if in.Deceased {
		in.Basis = policy.Deceased
	}
	*n = Need(in.plainNeed)
	return err
}
