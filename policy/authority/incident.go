package authority

import (
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

const incidentDomain = "xinqiao/incident/v1"

// Incident is why a department may read without consent or notice: to protect life,
// health or property in an emergency (PIPL Art. 13(1)(4)). Notice follows when it is over
// (Art. 18(2)). It stays with the parties, like the record that it is part of.
type Incident struct {
	Number exchange.Case    `cbor:"1,keyasint"` // by which the department finds its own file
	Reason exchange.Purpose `cbor:"2,keyasint"` // a code of the department's own list
	Salt   gm.Digest        `cbor:"3,keyasint"` // the same for the same person and incident, and otherwise random
	// Officer declares it and Second, another person, agrees: each with the ticket that
	// proves them to be on the roster.
	Officer Ticket `cbor:"4,keyasint"`
	Second  Ticket `cbor:"5,keyasint"`
}

// emergency holds the form of an emergency.
func (r *Record) emergency() error {
	bad := func(what string) error { return fmt.Errorf("%w: %s", ErrRecord, what) }
	i := r.Incident // form has seen to it that there is one
	switch {
	case r.Collection.Assurance != policy.Declared:
		return bad("an emergency has assurance E")
	case len(r.Statute) > 0:
		return bad("an emergency cites no statute")
	case r.Use.Fetch != "once":
		return bad("an emergency is for one case")
	case !i.Number.Valid() || !i.Reason.Valid() || i.Salt == gm.Digest{}:
		return bad("an emergency names the incident by its number and the reason by its code")
	case !i.Officer.valid() || !i.Second.valid() || i.Officer.Operator == i.Second.Operator:
		return bad("an emergency is declared by two different people of the department's roster")
	}
	return nil
}

// Tag is what the ledger shows of the incident: equal for two records exactly when both
// are about the same person in the same incident.
func (r Record) Tag(e gm.Engine) gm.Digest {
	if r.Incident == nil {
		return gm.Digest{}
	}
	return gm.Commit(e, incidentDomain, r.Incident.Salt[:],
		[]byte(string(r.Incident.Number)+"\x00"+string(r.Subject.Kind)+"\x00"+r.Subject.Key()))
}

// Declared reports whether both people who declared the emergency are on the roster.
func (i Incident) Declared(e gm.Engine, roster Roster) bool {
	return !i.Officer.SamePerson(i.Second) && roster.Holds(e, i.Officer) && roster.Holds(e, i.Second)
}

// FromEmergency makes the record of an emergency that a department system declares, from
// now on. The tickets are the two people's; salt is that of the incident.
func FromEmergency(id ID, grantee exchange.Dept, f exchange.EmergencyForm, officer, second Ticket, salt gm.Digest, law profile.Profile, now time.Time) (Record, error) {
	if officer.SamePerson(second) {
		return Record{}, fmt.Errorf("%w: both who declare the emergency have one key", ErrRecord)
	}
	r := covering(id, grantee, exchange.BasisEmergency, f.Covered, now)
	r.Collection = Collection{Channel: "none", Assurance: policy.Declared}
	r.Incident = &Incident{Number: f.Incident, Reason: f.Reason, Salt: salt, Officer: officer, Second: second}
	return r, r.Check(law, now)
}
