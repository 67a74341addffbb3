package policy

import (
	"slices"
	"time"

	"xinqiao/exchange"
)

// AuthorityState is where an authority record stands in its life. Only StateActive authorises, and
// nothing leads back to it. A record is not suspended, as domain models have it: whoever disputes
// one ends it, and another is given as quickly as this one would be resumed.
type AuthorityState string

// The states of an authority record.
const (
	StatePending    AuthorityState = "pending_confirmation" // the provider waits for the person's word
	StateActive     AuthorityState = "active"
	StateWithdrawn  AuthorityState = "withdrawn"
	StateExpired    AuthorityState = "expired"
	StateExhausted  AuthorityState = "exhausted"  // its reads are used up
	StateSuperseded AuthorityState = "superseded" // by one under the same number that covers less
	StateInvalid    AuthorityState = "invalid"    // the person has denied it
)

// Facts is everything a decision rests on, read by the caller from one view of
// the ledger. Zero values deny. There is no fact about whether the holder has a
// record of the person: a denial cannot tell.
type Facts struct {
	At              time.Time     // ledger time
	Holder          exchange.Dept //
	Requester       exchange.Dept //
	HolderActive    bool          // member, with a certificate in force
	RequesterActive bool          //

	Item    exchange.Item
	Views   []exchange.View
	Params  exchange.Params
	Purpose exchange.Purpose
	Matter  exchange.Matter
	// Rostered is whether the requester has a roster in force, which two of its
	// administrators have signed. Without one nobody is on it.
	Rostered bool
	Role     exchange.Role // the operator's, proven by a roster ticket; "" is not on the roster
	// Unit is the part of the requester's department that the same ticket proves the operator
	// to be of; "" is the department itself.
	Unit exchange.Unit
	// Supervised is whether the request names a supervisor who approved it, other than
	// the operator, and Supervisor the role in which that one is proven to be on the
	// roster; "" is not on it.
	Supervised bool
	Supervisor exchange.Role
	Age        Age // the subject's at that time, computed by the holder
	Signing    Signing
	// OfficerReads is what the operator has read today of this item. It matters
	// only to a rule with a daily limit; unknown then denies.
	OfficerReads Count
	// CaseReads is what the requester has read of this item about the subject in the case,
	// under whatever authority records. It matters only to a rule with a limit for a case;
	// unknown then denies.
	CaseReads Count
	// UnitReads is what the operator's unit has read today of this item, or the department
	// itself without its units. It matters only to a restriction with a daily limit.
	UnitReads Count
	// Probes is how many different guesses about the subject's record of this item the
	// requester has had answered lately, with those of this question. It matters
	// only to a question that guesses; unknown then denies.
	Probes Count
	// Named is whether the question states the subject's name, which is a guess as well.
	Named bool
	// Watch is whether the request asks to be told of changes instead of for values.
	Watch bool
	// Roll is the number of people in a match, and 0 for any other request.
	Roll uint32
	// Matches is how many other matches of this item the holder has admitted for the requester in
	// exchange.MatchPeriod. It matters only to a match; unknown then denies.
	Matches Count
	// EmergencyRight is whether the requester may still use emergencies as a basis. It
	// matters only to an access that does.
	EmergencyRight bool
	Own            OwnRequest

	CaseOpen         bool // for this requester, matter and subject
	ItemKnown        bool // to the holder's catalogue
	Windowed         bool // no value of biometric or medical information is asked for, so that a consent at a window suffices
	MaterialsCurrent bool // the holder's list of revoked materials is readable and fresh

	Baseline     *Baseline     // the authority's; nil is unknown
	Rules        []Rule        // the holder's: at least all for the item
	Restrictions *Restrictions // the requester's own; nil is unknown
	Grant        Grant
	Authority    Authority
}

// Count is a number that may be unknown. The zero Count is unknown.
type Count struct {
	Known bool
	N     uint32
}

// Signing says what shows that those whom the question names have asked and approved.
type Signing uint8

// What shows it. The zero Signing denies.
const (
	Misigned Signing = iota // a signature is there that does not hold, is too old or was used before
	Asserted                // somebody's name is the word of the requester's system
	Signed                  // everybody has signed the question
)

// Grant is what the ledger says of the share grant (共享授权) between the two
// departments for the item's class.
type Grant struct {
	Present   bool
	Active    bool      // not withdrawn
	NotBefore time.Time //
	NotAfter  time.Time // the grant ends at this time; zero has ended
	Items     []GrantItem
}

// GrantItem is what a share grant opens of one item.
type GrantItem struct {
	Item     exchange.Item      `cbor:"1,keyasint" json:"item"`
	Views    []exchange.View    `cbor:"2,keyasint" json:"views"`
	Purposes []exchange.Purpose `cbor:"3,keyasint" json:"purposes"`
}

// Authority is what is known of the authority record (授权记录) that the request
// names, its content checked against the commitment on the ledger.
type Authority struct {
	Present        bool
	State          AuthorityState
	Basis          exchange.BasisKind
	Provider       exchange.Dept
	Grantee        exchange.Dept
	Guardian       bool // a guardian gave it in the subject's place
	Ward           bool // the guardian is an adult's
	Barred         bool // whoever acted in the subject's place is blocked, or the register no longer lists them
	Given          Age  // how old the subject was when it was registered, or began if that was earlier
	Assurance      Assurance
	OwnKey         bool // of a consent at C1: the subject's signature of it holds, by a key certified as theirs
	AtWindow       bool // a consent was given on paper, before officers
	Confirmed      bool // the person has told the holder that a consent is theirs
	Periodic       bool // it permits watches
	Witnessed      bool // of an emergency: two people of the requester's roster have declared it
	NoCourt        bool // of a court order: the baseline does not list the requester among the courts
	Unsigned       bool // of a court order: it lacks valid signatures of two people on the requester's roster
	SubjectMatches bool // it is about the subject of the request
	CaseMatches    bool // it was given for the case of the request
	Matter         exchange.Matter
	Purposes       []exchange.Purpose
	Views          []exchange.ItemView
	Params         map[exchange.Item]exchange.Params
	Statutes       []string // that a statutory duty cites, as Rule.Statute does
	NotBefore      time.Time
	NotAfter       time.Time // it ends at this time; zero has ended
	MaxReads       int       // as recorded; no more than the rule's limit for a case
	ReadsLeft      int       // none at zero and below
}

// inForce reports whether from ≤ at < to, to the millisecond. A zero from is
// the beginning of time, a zero to has passed.
func inForce(at, from, to time.Time) bool {
	t := at.UnixMilli()
	return t >= from.UnixMilli() && t < to.UnixMilli()
}

// epoch is the earliest time that counts as known, 2 January 1970: a ledger
// time before it was never set. Cedar implementations also differ on the time of
// day before 1970.
const epoch = 24 * 60 * 60 * 1000

func (f *Facts) dated() bool { return f.At.UnixMilli() >= epoch }

// WellFormed reports whether the request itself has the form that package
// exchange demands: named parties that differ, codes in their forms, at least
// one view and none twice. An empty list of views would be permitted by every
// rule and tell whether the person is on record.
func (f Facts) WellFormed() bool {
	if !f.Holder.Valid() || !f.Requester.Valid() || f.Holder == f.Requester || !f.Item.Valid() ||
		!f.Purpose.Valid() || !f.Matter.Valid() || len(f.Views) == 0 || len(f.Views) > exchange.MaxViews {
		return false
	}
	for i, v := range f.Views {
		if !v.Valid() || slices.Contains(f.Views[:i], v) {
			return false
		}
	}
	return true
}
