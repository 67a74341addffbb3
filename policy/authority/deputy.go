package authority

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// Deputy is who gave the authority in the subject's place: a guardian at level C4, an
// agent at C5, an organisation's representative at C6. At D it is who asks for themselves, about
// somebody who has died.
type Deputy struct {
	Subject  exchange.Subject `cbor:"1,keyasint"`
	Evidence []gm.Digest      `cbor:"2,keyasint"`           // SM3 of what proves it
	Mandate  *Mandate         `cbor:"3,keyasint,omitempty"` // of an agent and of an organisation's handler
	// MinorsView is a guardian's to record: always of a minor of the law's HeardAge and over.
	MinorsView exchange.MinorsView `cbor:"4,keyasint,omitempty"`
	// Relationship takes the place of Evidence, for a guardian or a legal representative whom a register lists.
	Relationship *exchange.RelationshipRef `cbor:"5,keyasint,omitempty"`
	Ward         bool                      `cbor:"6,keyasint,omitempty"` // the guardian is an adult's
}

// Mandate is the written authority that a deputy was given (Civil Code Art. 165). Times
// are Unix seconds.
type Mandate struct {
	Matter    exchange.Matter `cbor:"1,keyasint"`
	Items     []exchange.Item `cbor:"2,keyasint"`
	NotBefore int64           `cbor:"3,keyasint"`
	NotAfter  int64           `cbor:"4,keyasint"` // it ends at this second
}

// deputised holds that a deputy goes with the level, and has shown to be one. There is one
// between the subject and the department and never a second: nobody passes on a mandate
// (Civil Code Art. 169), and a guardian sends no agent.
func (r *Record) deputised() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	c, d := &r.Collection, r.Collection.Deputy
	deputy := c.Assurance == policy.C4 || c.Assurance == policy.C5 || c.Assurance == policy.C6 || c.Assurance == policy.Relative
	switch {
	case (c.Assurance == policy.C2 || c.Assurance == policy.C3) && r.Subject.Kind == exchange.Organisation:
		return bad("an organisation consents through its legal representative or a handler, at level C6")
	case deputy != (d != nil):
		return bad("a guardian goes with level C4, an agent with C5, an organisation's representative with C6, a near relative with D, and each level with them")
	case deputy && d.Relationship != nil && (d.Mandate != nil || c.Assurance == policy.Relative):
		return bad("a register confirms only a guardian or a legal representative")
	case deputy && d.Relationship == nil && !proven(d.Evidence):
		return bad("evidence of the right to consent for the subject is missing")
	}
	if deputy && d.MinorsView != "" && c.Assurance != policy.C4 {
		return bad("a minor's view belongs to their guardian's consent")
	}
	return nil
}

// given holds who may give the authority in another's place.
func (r *Record) given(law profile.Profile) error {
	d, from := r.Collection.Deputy, time.Unix(r.NotBefore, 0)
	switch r.Collection.Assurance {
	case policy.C4:
		return r.guardian(law, d, from)
	case policy.C5:
		return r.agent(law, d, from)
	case policy.C6:
		return r.representative(law, d, from)
	case policy.Relative:
		return r.relative(law, d, from)
	}
	return nil
}

// guardian holds a guardian's consent (PIPL Art. 31), and how long it lasts: until the
// birthday with which the subject's own word begins to count.
func (r *Record) guardian(law profile.Profile, d *Deputy, from time.Time) error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	age := policy.AgeOf(law, r.Subject, from)
	born, _ := r.Subject.Born() // whoever has no birthday there is asked
	switch {
	case r.Subject.Kind != exchange.Person:
		return bad("an organisation has a representative, not a guardian")
	case d.Ward != (age == policy.Adult):
		return bad("a minor's guardian does not consent for an adult, nor an adult's for a minor")
	case d.MinorsView != "" && !slices.Contains(exchange.MinorsViews(), d.MinorsView):
		return bad(`the minor's own view is none of "agrees", "objects" and "unable"`)
	case d.MinorsView == "" && !d.Ward && exchange.FullYears(born, from) >= law.HeardAge:
		return bad(fmt.Sprintf("a minor of %d and over is heard: record their own view beside the guardian's consent (Civil Code Art. 35)", law.HeardAge))
	case !named(d.Subject) || d.Subject.Same(r.Subject) || policy.AgeOf(law, d.Subject, from) != policy.Adult:
		return bad("the guardian is neither another person of full age nor an organisation")
	case d.Mandate != nil:
		return bad("a guardian acts by law and has no mandate")
	case policy.AgeOf(law, r.Subject, time.Unix(r.NotAfter-1, 0)) != age:
		return bad(fmt.Sprintf("a guardian's consent ends no later than the day on which the minor turns %d or %d begins in Beijing", law.ConsentAge, law.FullAge))
	}
	return nil
}

// agent holds an agent's consent (Civil Code Arts. 161 to 169).
func (r *Record) agent(law profile.Profile, d *Deputy, from time.Time) error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	switch {
	case r.Subject.Kind != exchange.Person || policy.AgeOf(law, r.Subject, from) != policy.Adult:
		return bad("only an adult can have an agent: a minor has a guardian, an organisation a representative")
	case !grownUp(law, d.Subject, from) || d.Subject.Same(r.Subject):
		return bad("the agent is not another person of full age")
	case d.Mandate == nil:
		return bad("an agent has a written mandate")
	}
	return r.mandated(d.Mandate)
}

// representative holds an organisation's consent. Its legal representative speaks for it
// by law (Civil Code Art. 61), a handler by a mandate; either is known by name.
func (r *Record) representative(law profile.Profile, d *Deputy, from time.Time) error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	switch {
	case r.Subject.Kind != exchange.Organisation:
		return bad("a representative consents for organisations only")
	case !grownUp(law, d.Subject, from):
		return bad("an organisation is represented by a person of full age")
	case d.Mandate == nil:
		return nil
	}
	return r.mandated(d.Mandate)
}

func grownUp(law profile.Profile, s exchange.Subject, at time.Time) bool {
	return s.Kind == exchange.Person && named(s) && policy.AgeOf(law, s, at) == policy.Adult
}

// mandated holds the record within the mandate: its matter, its power and its term.
func (r *Record) mandated(m *Mandate) error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	switch {
	case m.Matter != r.Matter:
		return bad("the mandate is for another matter")
	case len(m.Items) == 0 || len(m.Items) > maxViews || !distinct(m.Items):
		return bad("the mandate names no item, too many, or one twice")
	case m.NotBefore <= 0 || r.NotBefore < m.NotBefore || r.NotAfter > m.NotAfter:
		return bad("the consent begins before the mandate does, or ends after it")
	}
	for _, v := range r.Views {
		if !slices.Contains(m.Items, v.Item) {
			return bad("the mandate does not cover " + string(v.Item))
		}
	}
	return nil
}

// deputyOf returns who gave a consent in the subject's place and the level that goes with
// it, or the level of own when the subject did.
func deputyOf(f exchange.ConsentForm, own policy.Assurance) (*Deputy, policy.Assurance, error) {
	var from *exchange.Deputy
	level := own
	for _, of := range []struct {
		deputy *exchange.Deputy
		level  policy.Assurance
	}{{f.Guardian, policy.C4}, {f.Agent, policy.C5}, {f.Representative, policy.C6}} {
		if of.deputy == nil {
			continue
		}
		if from != nil {
			return nil, "", fmt.Errorf("%w: more than one person gives it in the subject's place", ErrRecord)
		}
		from, level = of.deputy, of.level
	}
	if from == nil {
		return nil, level, nil
	}
	evidence, err := digests(from.Evidence)
	d := &Deputy{Subject: from.Subject, Evidence: evidence, MinorsView: from.MinorsView,
		Relationship: from.Relationship}
	if m := from.Mandate; m != nil {
		d.Mandate = &Mandate{Matter: m.Matter, Items: m.Items, NotBefore: m.NotBefore.Unix(), NotAfter: m.NotAfter.Unix()}
	}
	return d, level, err
}
