package policy

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
)

// Rule is what the holder of an item permits: who may see which fields of it
// in which mode, for what. It is a closed form without expressions, negation or
// wildcards. Only a holder's rule can permit the holder's data.
type Rule struct {
	ID       string
	Item     exchange.Item
	Provider exchange.Dept
	To       []Recipient // of a department named twice only the first counts
	Purposes []exchange.Purpose
	Basis    []exchange.BasisKind
	Statute  []string                           // the law it is made under, as cited by its owner
	Fields   map[exchange.Field][]exchange.View // what is permitted; a field with no view, or absent, is never shown
	Limits   Limits
	Params   map[string]ParamLimit // of the item's parameters, by name
	// GuardianOfYouth is whether a guardian consents for minors of 14 and over too. For a
	// child under 14 one does by law, which no rule relaxes.
	GuardianOfYouth bool
	Assurance       []Assurance // the ways in which a consent may have been given; none is any
	Confirm         bool        // a consent counts once the person has told the holder that it is theirs
	Watch           bool        // recipients may be told when a field changes whose value they may read
	Retain          string      // how long the requester may keep it, ISO 8601 duration
	Onward          string      // "deny": may not be passed on
	NotBefore       time.Time   //
	NotAfter        time.Time   // the rule ends at this time; zero has ended

	Logins          []Login          // that prove a person's own request; see AcceptedLogins
	Representatives []exchange.Field // that those who act for the subject may fetch
}

// Recipient is one department that a rule opens the item to.
type Recipient struct {
	Dept    exchange.Dept
	Matters []exchange.Matter
	Roles   []exchange.Role
	Signed  bool // only questions that everybody named in them has signed
}

// Limits bounds how often a rule may be used. Zero is no bound.
type Limits struct {
	PerCase       uint32 // reads of the item about one person in one case, whatever records they rest on
	PerOfficerDay uint32 // reads of the item by one operator on one day of Beijing time
	Batch         uint32 // people on the roll of a match; any other request has one subject
	Probes        uint32 // guesses about one record, where fewer than the law's are wanted
	Matches       uint32 // admissions for one requester in exchange.MatchPeriod; zero permits no match
}

// MostProbes returns how many guesses the limits leave: never more than the law.
func (l Limits) MostProbes(law profile.Profile) uint32 {
	if l.Probes == 0 {
		return uint32(law.Guesses)
	}
	return min(l.Probes, uint32(law.Guesses))
}

// Probes reports whether a view answers a guess: yes or no to something that the
// requester has thought of.
func Probes(v exchange.View) bool { return v.Mode == exchange.Compare || v.Mode == exchange.Predicate }

// Baseline is what the sharing authority (共享主管部门) demands of every exchange:
// closed code lists and prohibitions. It can forbid and never permit.
type Baseline struct {
	ID       string
	Purposes []Term               // the purpose list
	Matters  []Term               // the matters that may be handled through the exchange
	Roles    []Term               // the roles a roster may hold
	Bases    []exchange.BasisKind // the kinds of basis accepted at all
	Forbid   []Prohibition
	Law      profile.Profile // the jurisdiction's, which nothing relaxes
	// Certifiers are the CAs whose word says which key is whose, of people and organisations.
	Certifiers []Certifier
	// Calendar holds the years that the authority adds to those that are shipped.
	Calendar []calendar.Year
	// Materials lists the material types (材料类型) that catalogue items and matters refer to.
	Materials []Term
	// Portal is the zero value where there is no citizen portal.
	Portal Portal
	// Relationships are the registers that say who may act for whom.
	Relationships []Relationship
	// LostBlockKeys names keys that registers have lost. Nobody can check the blocks under them, so those are void.
	LostBlockKeys []string
	// Courts are the members that may register court orders: courts and arbitration bodies.
	Courts []exchange.Dept
}

// Term is one entry of a code list with its names.
type Term struct{ Code, ZH, EN string }

// Certifier is a CA outside the exchange (电子认证服务机构) that certifies people's and
// organisations' own keys, with which they sign consents.
type Certifier struct {
	Term
	Root string // SM3 hash of its root certificate (DER), hexadecimal
}

// Prohibition forbids views above a mode. Each part that is set narrows it: one
// that names nothing covers every item, department, purpose and field.
type Prohibition struct {
	ID       string
	Class    string
	Item     exchange.Item
	To       []exchange.Dept
	Purposes []exchange.Purpose
	Fields   []exchange.Field
	Above    exchange.Mode // views that disclose more than this are forbidden
	Article  string        // the law it rests on
}

// Restrictions is how a requester holds back its own staff, beyond what holders
// demand. It can forbid and never permit.
type Restrictions struct {
	ID    string
	Dept  exchange.Dept // whose they are
	Limit []Restriction
	Rolls []exchange.Item // the department sends rolls for these items, and for no others
}

// Restriction is one rule of a department for its own staff. Item and Unit select what
// it applies to; the other parts are conditions, and one left empty is none.
type Restriction struct {
	ID       string
	Item     exchange.Item      // "" is every item
	Unit     exchange.Unit      // "" is every unit, and the department itself
	Units    []exchange.Unit    // of its units only these may ask; the department itself may
	PerDay   uint32             // reads of an item by one unit, or by the department itself, on one day of Beijing time
	Roles    []exchange.Role    // only these roles may ask
	Purposes []exchange.Purpose // only for these purposes
	Never    []exchange.Field   // fields not to be asked for in any mode
	Hours    *Hours             // only at this time of day
	Signed   bool               // only questions that everybody named in them has signed
}

// Hours is a part of the day, From ≤ t < To, in minutes since midnight at a
// fixed offset from UTC.
type Hours struct {
	From, To int
	Offset   int // minutes east of UTC
}

// Includes reports whether t, after 1970, lies in the hours.
func (h Hours) Includes(t time.Time) bool {
	const day = 24 * 60 * 60 * 1000
	ms := (t.UnixMilli() + int64(h.Offset)*60_000) % day
	return ms >= int64(h.From)*60_000 && ms < int64(h.To)*60_000
}

// recipient returns the entry of dept.
func (r *Rule) recipient(dept exchange.Dept) (Recipient, bool) {
	for _, to := range r.To {
		if to.Dept == dept {
			return to, true
		}
	}
	return Recipient{}, false
}

// covers reports whether a request for v is within the prohibition's reach.
func (p *Prohibition) covers(
	requester exchange.Dept, item exchange.Item, purpose exchange.Purpose, v exchange.View,
) bool {
	return (p.Class == "" || p.Class == item.Class()) && (p.Item == "" || p.Item == item) &&
		within(p.To, requester) && within(p.Purposes, purpose) && within(p.Fields, v.Field) && v.Mode > p.Above
}

// Forbids reports whether one of the baseline's prohibitions covers a request for v.
func (b *Baseline) Forbids(
	requester exchange.Dept, item exchange.Item, purpose exchange.Purpose, v exchange.View,
) bool {
	for i := range b.Forbid {
		if b.Forbid[i].covers(requester, item, purpose, v) {
			return true
		}
	}
	return false
}

// lists reports whether terms has an entry with the code.
func lists(terms []Term, code string) bool {
	for _, t := range terms {
		if t.Code == code {
			return true
		}
	}
	return false
}
