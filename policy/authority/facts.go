package authority

import (
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// Status is what the ledger says of a record: everything that is known of it
// without the record itself. Times are Unix seconds.
type Status struct {
	Commitment gm.Digest
	Wider      []gm.Digest // of what it has superseded
	Provider   exchange.Dept
	Grantee    exchange.Dept
	State      policy.AuthorityState // as entries brought it about; expiry and use are judged besides
	NotBefore  int64
	NotAfter   int64
	Registered int64
	MaxReads   uint32
	Reads      uint32 // committed
	Confirmed  bool   // by the person, to the provider
}

// At returns the state at t as a person is shown it: an active record past its
// end is expired, one whose reads are used up is exhausted.
func (s Status) At(t time.Time) policy.AuthorityState {
	switch {
	case s.State != policy.StateActive:
		return s.State
	case t.Unix() >= s.NotAfter:
		return policy.StateExpired
	case s.Reads >= s.MaxReads:
		return policy.StateExhausted
	}
	return policy.StateActive
}

// Facts returns what policy.Decide wants to know of the record for a question
// about subject in the given case. A record that is not the one committed to,
// or whose parties, validity or quota differ from the ledger's, is no record:
// the ledger enforces what stands there, so nothing else may be judged. Nor is one that the law
// does not know: its requester may have registered anything.
func (r Record) Facts(e gm.Engine, law profile.Profile, salt []byte, s Status, subject exchange.Subject, c exchange.Case) policy.Authority {
	commitment, err := r.Commitment(e, salt)
	if slices.Contains(s.Wider, commitment) {
		s.Commitment, s.NotAfter, s.MaxReads = commitment, r.NotAfter, r.Use.MaxReads
		if s.State == policy.StateActive {
			s.State = policy.StateSuperseded
		}
	}
	if err != nil || commitment != s.Commitment || r.Provider != s.Provider || r.Grantee != s.Grantee ||
		r.NotBefore != s.NotBefore || r.NotAfter != s.NotAfter || r.Use.MaxReads != s.MaxReads ||
		r.lawful(law) != nil ||
		r.CheckSheet(e) != nil {
		return policy.Authority{}
	}
	return policy.Authority{
		Present: true, State: s.State, Basis: r.Basis, Provider: r.Provider, Grantee: r.Grantee,
		Periodic: r.Use.Periodic(),
		NoCourt:  r.Order != nil, Unsigned: r.Order != nil, // until the caller has read the baseline and the roster
		Ward:     r.Collection.Deputy != nil && r.Collection.Deputy.Ward,
		AtWindow: r.Collection.Channel == "window", Assurance: r.Collection.Assurance, Confirmed: s.Confirmed, Guardian: r.Collection.Assurance == policy.C4, Given: policy.AgeOf(law, r.Subject, time.Unix(min(r.NotBefore, s.Registered), 0)),
		SubjectMatches: r.Subject == subject, CaseMatches: r.Case == c, Matter: r.Matter,
		Purposes: r.Purposes, Views: r.Views, Params: r.Params, Statutes: citations(r.Statute),
		NotBefore: time.Unix(r.NotBefore, 0).UTC(), NotAfter: time.Unix(r.NotAfter, 0).UTC(),
		MaxReads: int(r.Use.MaxReads), ReadsLeft: int(s.MaxReads) - int(s.Reads),
	}
}

func citations(list []exchange.Statute) (out []string) {
	for _, s := range list {
		out = append(out, s.Citation())
	}
	return out
}

// covering makes what every record has in common with the form that it is made from.
func covering(id ID, grantee exchange.Dept, basis exchange.BasisKind, c exchange.Covered, from time.Time) Record {
	return Record{Suite: gm.Suite, Schema: Schema, ID: id, Basis: basis, Subject: c.Subject,
		Provider: c.Provider, Grantee: grantee, Matter: c.Matter, Case: c.Case, Purposes: c.Purposes, Views: c.Views,
		Use: UseOf(c), NotBefore: from.Unix(), NotAfter: c.NotAfter.Unix(),
		Params: c.Params}
}

// covered is the inverse of covering.
func (r *Record) covered() exchange.Covered {
	return exchange.Covered{Provider: r.Provider, Subject: r.Subject, Matter: r.Matter, Case: r.Case,
		Purposes: r.Purposes, Views: r.Views, Params: r.Params, NotAfter: time.Unix(r.NotAfter, 0),
		MaxReads: r.Use.MaxReads, Periodic: r.Use.Periodic()}
}

// FromDuty makes the record of a statutory duty that a department system registers, from
// now on.
func FromDuty(id ID, grantee exchange.Dept, f exchange.DutyForm, law profile.Profile, now time.Time) (Record, error) {
	r := covering(id, grantee, exchange.BasisStatutoryDuty, f.Covered, now)
	r.Statute, r.Collection = f.Statutes, Collection{Channel: "none", Assurance: policy.Statutory}
	return r, r.Check(law, now)
}

// FromConsent makes the record of a consent that a department system registers:
// "window" is assurance C3, "authenticated" is C2, and either is C4 to C6 when a
// deputy gave it; "subject_key" is C1. The grantee is the department that registers. It is checked
// as of now.
func FromConsent(id ID, grantee exchange.Dept, f exchange.ConsentForm, law profile.Profile, now time.Time) (Record, error) {
	from := f.NotBefore
	if from.IsZero() {
		from = now
	}
	r := covering(id, grantee, exchange.BasisConsent, f.Covered, from)
	r.Notice, r.Withdraw, r.Collection.Channel = f.Notice, f.Withdraw, f.Channel
	var level policy.Assurance
	switch f.Channel {
	case "window":
		level = policy.C3
	case "authenticated":
		level = policy.C2
	case "subject_key":
		level = policy.C1
		if f.NotBefore.IsZero() {
			return Record{}, fmt.Errorf("%w: a consent signed with the subject's own key begins when they have signed that it does", ErrRecord)
		}
	}
	var err error
	if r.Collection.Own, err = ownKeyOf(f.Signature); err != nil {
		return Record{}, err
	}
	if r.Collection.Evidence, err = digests(f.Evidence); err != nil {
		return Record{}, err
	}
	if r.Collection.Deputy, r.Collection.Assurance, err = deputyOf(f, level); err != nil {
		return Record{}, err
	}
	if f.Guardian != nil {
		r.Collection.Deputy.Ward = policy.AgeOf(law, r.Subject, from) == policy.Adult
	}
	switch len(f.Officers) {
	case 0:
	case 1:
		r.Collection.Officer = f.Officers[0]
	case 2:
		r.Collection.Officer, r.Collection.Second = f.Officers[0], f.Officers[1]
	default:
		return Record{}, fmt.Errorf("%w: more than two officers", ErrRecord)
	}
	return r, r.Check(law, now)
}

func digests(evidence []string) (out []gm.Digest, err error) {
	for _, h := range evidence {
		var d gm.Digest
		if n, err := hex.Decode(d[:], []byte(trim(h))); err != nil || n != len(d) || len(h) != 2*len(d) {
			return nil, fmt.Errorf("%w: evidence is not an SM3 value of 64 hexadecimal digits", ErrRecord)
		}
		out = append(out, d)
	}
	return out, nil
}

// trim bounds what hex.Decode may write to the size of a digest.
func trim(h string) string { return h[:min(len(h), 2*gm.HashSize)] }

// Facts returns what policy.Decide wants to know of the grant for the two
// departments. Active is the ledger's word on whether it was withdrawn. A grant
// for another pair is no grant.
func (g Grant) Facts(active bool, provider, requester exchange.Dept) policy.Grant {
	if g.form() != nil || g.Provider != provider || g.Requester != requester {
		return policy.Grant{}
	}
	return policy.Grant{Present: true, Active: active, Items: g.Items,
		NotBefore: time.Unix(g.NotBefore, 0).UTC(), NotAfter: time.Unix(g.NotAfter, 0).UTC()}
}
