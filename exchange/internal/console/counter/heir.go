package counter

import (
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	casecounter "xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
)

// Relatives lists the parties who can apply for the records of one who has died.
func (v counterCase) Relatives() (list []web.Option) {
	for _, p := range v.People {
		if !p.Deceased && !p.Minor && p.Subject.Kind == exchange.Person {
			list = append(list, web.Option{Value: p.Party.Party, Label: p.Name})
		}
	}
	return list
}

// heir reads a relative's application for the records of p, and returns it with what the witness confirms.
func (r counter) heir(v casecounter.View, p casecounter.PersonView) (h cases.Heir, _ []signing.Field, err error) {
	prefix := p.Party.Party + "-"
	h = cases.Heir{Deceased: p.Party.Party, Relative: r.Form.Text(prefix + "relative"), Officers: r.officers(),
		Kinship:  exchange.Kinship(r.Form.Text(prefix + "kinship")),
		Interest: exchange.Purpose(r.Form.Text(prefix + "interest"))}
	i := slices.IndexFunc(v.Parties, func(p cases.Party) bool { return p.Party == h.Relative })
	interest := r.Optional("counter.interest." + string(h.Interest))
	r.Form.Check(i >= 0, prefix+"relative", "counter.error.heirs.n")
	r.Form.Check(h.Kinship.Near(), prefix+"kinship", "form.required")
	r.Form.Check(interest != "", prefix+"interest", "form.required")
	h.Evidence, err = r.scans(p, "death")
	r.Form.Refuse(err)
	h.KinshipEvidence, err = r.scans(p, "kinship-proof")
	r.Form.Refuse(err)
	if err := r.Form.Refused(); err != nil {
		return h, nil, err
	}
	files := r.files(p, "death")
	maps.Copy(files, r.files(p, "kinship-proof"))
	relative := v.Parties[i].Name + " " + v.Parties[i].Subject.Key()
	return h, []signing.Field{{Name: "sheet-deceased", Value: p.Name + " " + p.Subject.Key()},
		{Name: "sheet-relative", Value: relative + "\n" + r.T("counter.kinship."+string(h.Kinship)) + "\n" + interest},
		{Name: "sheet-records", Value: strings.Join(p.ForHeir, "\n")},
		{Name: "sheet-scans", Value: strings.Join(slices.Sorted(maps.Values(files)), "\n")}}, nil
}
