package server

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
)

func (s *server) deceased(r call, key string, in api.Deceased) (any, error) {
	if err := checkDeceased(&in, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.Authorities.RegisterDeceased(r.Context(), r.sys.Name, key, in.Domain()))
}

func checkHeir(at string, h cases.Heir) error {
	d := api.Deceased{Kinship: h.Kinship, Interest: h.Interest, Evidence: h.Evidence, Officers: h.Officers}
	if n := len(h.KinshipEvidence); n == 0 || n > maxEvidence || slices.ContainsFunc(h.KinshipEvidence, unhashed) {
		return bad(at+"/kinshipEvidence", "kinshipEvidence does not have 1 to %d hashes in lower case", maxEvidence)
	}
	return checkDeceasedClaim(&d, at)
}

func checkDeceasedClaim(d *api.Deceased, at string) error {
	switch {
	case !d.Kinship.Near():
		return bad(at+"/kinship", "kinship is none of %q", exchange.Kinships())
	case !d.Interest.Valid():
		return bad(at+"/interest", "interest is not a code of a-z, 0-9, _ and - that begins with a letter")
	case len(d.Evidence) == 0 || len(d.Evidence) > maxEvidence:
		return bad(at+"/evidence", "evidence does not have 1 to %d hashes", maxEvidence)
	case len(d.Officers) != 2 || !d.Officers[0].Valid() || !d.Officers[1].Valid() || d.Officers[0] == d.Officers[1]:
		return bad(at+"/officers", "officers does not name two people")
	case d.Relative.Mandate != nil:
		return bad(at+"/relative/mandate", "a relative asks for themselves and has no mandate")
	}
	if i := slices.IndexFunc(d.Evidence, unhashed); i >= 0 {
		return bad(fmt.Sprintf("%s/evidence/%d", at, i), "not 64 hexadecimal digits in lower case")
	}
	return nil
}

func checkDeceased(d *api.Deceased, p populationOf) error {
	if err := checkDeceasedClaim(d, ""); err != nil {
		return err
	}
	if err := checkDeputy(&d.Relative, "/relative", p); err != nil {
		return err
	}
	return checkCovered(&d.Covered, p)
}
