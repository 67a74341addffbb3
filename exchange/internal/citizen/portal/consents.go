package portal

import (
	"slices"

	"xinqiao/exchange/internal/citizen"
)

// A consentCase has the consents that a person gave for one case. A joint case has several grantees, but two
// departments may also use the same number, so each grantee gets its own. A representative sees no numbers, so the name
// check also separates cases.
type consentCase struct {
	citizen.Consent // the first
	Consents        []citizen.Consent
	Active          int
}

// ByCase groups consents, in the order of each case's first.
func (frame) ByCase(consents []citizen.Consent) (groups []consentCase) {
	for _, c := range consents {
		i := slices.IndexFunc(groups, func(g consentCase) bool {
			return g.Case == c.Case && g.Matter == c.Matter && g.Grantee == c.Grantee && g.NameCheck == c.NameCheck
		})
		if i < 0 {
			i = len(groups)
			groups = append(groups, consentCase{Consent: c})
		}
		groups[i].Consents = append(groups[i].Consents, c)
		if c.State == citizen.ConsentActive {
			groups[i].Active++
		}
	}
	return groups
}
