package authority

import (
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// Kin says what a near relative is to somebody who has died, and why they want the records
// (PIPL Art. 49). Who they are stands in the collection's deputy.
type Kin struct {
	Kinship  exchange.Kinship `cbor:"1,keyasint"`
	Interest exchange.Purpose `cbor:"2,keyasint"` // a code of the department's own list
}

// FromDeceased makes the record on which a near relative's application is read, from now on.
func FromDeceased(id ID, grantee exchange.Dept, f exchange.DeceasedForm, law profile.Profile, now time.Time) (Record, error) {
	if len(f.Officers) != 2 {
		return Record{}, fmt.Errorf("%w: two officers must check the proof of death and kinship", ErrRecord)
	}
	r := covering(id, grantee, exchange.BasisDeceased, f.Covered, now)
	r.Kin = &Kin{Kinship: f.Kinship, Interest: f.Interest}
	evidence, err := digests(f.Evidence)
	if err != nil {
		return Record{}, err
	}
	kinship, err := digests(f.Relative.Evidence)
	if err != nil {
		return Record{}, err
	}
	r.Collection = Collection{Channel: "window", Assurance: policy.Relative, Evidence: evidence, Officer: f.Officers[0], Second: f.Officers[1],
		Deputy: &Deputy{Subject: f.Relative.Subject, Evidence: kinship}}
	return r, r.Check(law, now)
}

// deceased holds the form of reading about somebody who has died.
func (r *Record) deceased() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	c := &r.Collection
	switch {
	case c.Assurance != policy.Relative || c.Channel != "window":
		return bad("a near relative must apply at a service counter, with assurance D")
	case !r.Kin.Kinship.Near():
		return bad("near relatives are spouse, parents, children, siblings, grandparents and grandchildren (Civil Code Art. 1045)")
	case !r.Kin.Interest.Valid():
		return bad("the relative's own interest is a code")
	case len(r.Statute) > 0:
		return bad("an application of a relative cites no statute")
	case !proven(c.Evidence):
		return bad("it has no proof of death")
	case !c.Officer.Valid() || !c.Second.Valid() || c.Officer == c.Second:
		return bad("two different officers must check the proof of death and kinship")
	case r.Use.Fetch != "once":
		return bad("it is for one case")
	}
	return nil
}

// relative holds who may ask about somebody who has died.
func (r *Record) relative(law profile.Profile, d *Deputy, from time.Time) error {
	if r.Subject.Kind != exchange.Person || !grownUp(law, d.Subject,
		from) || d.Subject.Same(r.Subject) || d.Mandate != nil {
		return fmt.Errorf("%w: another person of full age asks about a person who has died, for themselves", ErrRecord)
	}
	return nil
}
