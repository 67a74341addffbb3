package api

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
)

func (s *server) deceased(r call, key string, in Deceased) (any, error) {
	if err := in.check(s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.Authorities.RegisterDeceased(r.Context(), r.sys.Name, key, in.noun()))
}

func (d Deceased) noun() exchange.DeceasedForm {
	return exchange.DeceasedForm{Covered: d.Covered.Noun(), Relative: *d.Relative.noun(), Kinship: d.Kinship, Interest: d.Interest, Evidence: d.Evidence, Officers: d.Officers}
}

func (d *Deceased) check(p populationOf) error {
	switch {
	case !d.Kinship.Near():
		return bad("/kinship", "kinship is none of %q", exchange.Kinships())
	case !d.Interest.Valid():
		return bad("/interest", "interest is not a code of a-z, 0-9, _ and - that begins with a letter")
	case len(d.Evidence) == 0 || len(d.Evidence) > maxEvidence:
		return bad("/evidence", "evidence does not have 1 to %d hashes", maxEvidence)
	case len(d.Officers) != 2 || !d.Officers[0].Valid() || !d.Officers[1].Valid() || d.Officers[0] == d.Officers[1]:
		return bad("/officers", "officers does not name two people")
	case d.Relative.Mandate != nil:
		return bad("/relative/mandate", "a relative asks for themselves and has no mandate")
	}
	if i := slices.IndexFunc(d.Evidence, unhashed); i >= 0 {
		return bad(fmt.Sprintf("/evidence/%d", i), "not 64 hexadecimal digits in lower case")
	}
	if err := d.Relative.check("/relative", p); err != nil {
		return err
	}
	return d.Covered.check(p)
}
