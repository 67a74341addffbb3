package matter

import (
	"encoding/json"
	"slices"

	"xinqiao/exchange"
)

// Deceased reports whether the people with a role have died, so that a near relative applies for their records.
func (d Definition) Deceased(role string) bool {
	return slices.ContainsFunc(d.Needs, func(n Need) bool {
		return n.Basis == exchange.BasisDeceased && slices.Contains(n.Parties, role)
	})
}

type plainNeed Need

// needJSON has a field for exchange.BasisDeceased, because the API documents a closed set of values for basis.
type needJSON struct {
	plainNeed
	Deceased bool `json:"deceased,omitempty"`
}

// MarshalJSON writes the basis exchange.BasisDeceased as "deceased": true.
func (n Need) MarshalJSON() ([]byte, error) {
	out := needJSON{plainNeed(n), n.Basis == exchange.BasisDeceased}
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
		in.Basis = exchange.BasisDeceased
	}
	*n = Need(in.plainNeed)
	return err
}
