// Package misuse finds suspicious patterns in a stream of accesses, and groups them into incidents.
//
// The rules read no clock and do no I/O: the same events in the same order give the same findings. Memory is bounded,
// and an event costs amortised constant time.
package misuse

import (
	"time"

	"xinqiao/exchange"
)

// A Rule names a pattern. The names appear in the configuration, the API and metrics, and never change.
type Rule string

// The rules.
const (
	WatchListed   Rule = "watch-listed"
	BulkReads     Rule = "bulk-reads"
	CaseSubjects  Rule = "case-subjects"
	NoRecord      Rule = "no-record"
	NewBasis      Rule = "new-basis"
	RepeatSubject Rule = "repeat-subject"
	WitnessPair   Rule = "witness-pair"
	BulkReveals   Rule = "bulk-reveals"
	Emergency     Rule = "emergency"
	Dormant       Rule = "dormant"
	OffHours      Rule = "off-hours"
	OwnRecord     Rule = "own-record"
	NonParty      Rule = "non-party"
	Rereads       Rule = "rereads"
	UnknownCase   Rule = "unknown-case"
	Children      Rule = "children"
)

// Rules lists all rules. Of an incident's reasons, the one that comes first here leads.
func Rules() []Rule {
	return []Rule{WatchListed, OwnRecord, BulkReads, CaseSubjects, NonParty, NoRecord, NewBasis, RepeatSubject, Rereads,
		UnknownCase, WitnessPair, BulkReveals, Emergency, Children, Dormant, OffHours}
}

// An Actor is an operator, an officer or a group of operators. Names are unique only within a department.
type Actor struct {
	Dept    exchange.Dept `cbor:"1,keyasint"`
	Name    string        `cbor:"2,keyasint"`
	Officer bool          `cbor:"3,keyasint"`
	Scope   Scope         `cbor:"4,keyasint,omitempty"` // empty for one person
}

// A Scope is what the accesses of a group have in common.
type Scope string

// The scopes.
const (
	CaseScope       Scope = "case"
	UnitScope       Scope = "unit"
	SystemScope     Scope = "system"
	DepartmentScope Scope = "department"
)

// An Event is one committed access or, if its actor is an officer, one reveal of subjects.
type Event struct {
	Row   uint64 // ledger index
	Time  time.Time
	Actor Actor
	// Reviewed marks an event that a review has taken up. It counts as history, but not as evidence.
	Reviewed bool
	Revealed int // how many subjects an officer revealed at once; 0 counts as 1

	// The remaining fields describe an access.

	Subject      uint64 // keyed tag of the identifier
	Organisation bool   // the subject is not a person
	Watched      bool   // the subject was on the watch list at that time
	Holder       exchange.Dept
	Item         exchange.Item
	Case         exchange.Case
	Outcome      exchange.Outcome
	Withdrawn    bool // denied because the legal basis was withdrawn
	Approved     bool // a supervisor has signed it
	Basis        Basis
	Unit         exchange.Unit // the operator's

	// Only the requester's node knows the remaining fields.

	System   string // the calling system
	Role     CaseRole
	Relation Relation
}

// CaseRole says what the requester's cases know of an access.
type CaseRole uint8

// The roles. The zero value means that the node cannot tell.
const (
	NoCase   CaseRole = iota + 1 // no case has the number
	Party                        // the subject is a party to the case
	Stranger                     // the case exists, and the subject is no party to it
)

// Relation says what the roster declares about a subject.
type Relation uint8

// The relations, from the most distant. The zero value is none.
const (
	Colleague Relation = iota + 1 // another operator, or their relative
	Relative                      // of the operator
	Self
)

// Basis is the legal basis that an access cited.
type Basis struct {
	ID        string // "" if it cited none
	Kind      BasisKind
	Witnesses [2]string // of a CounterConsent: the officer at the counter, and the second witness
}

// BasisKind says who took part in creating a legal basis.
type BasisKind uint8

// The kinds of basis.
const (
	SelfRegistered    BasisKind = iota // the requester alone, as for a statutory duty
	CounterConsent                     // the subject, before two witnesses
	OnlineConsent                      // the subject, on the identity platform or with their own key
	DeclaredEmergency                  // two officers
)

// A Variant tells which of a rule's thresholds applied, if it has several.
type Variant string

// The variants.
const (
	AboveUsual      Variant = "above-usual" // BulkReads: the threshold comes from the operator's history
	ManyCases       Variant = "cases"       // BulkReads: cases are counted
	AfterWithdrawal Variant = "withdrawal"  // NewBasis: the earlier basis was withdrawn
	Night           Variant = "night"       // OffHours
	Together        Variant = "together"    // BulkReads: a group's subjects are counted
	OfRelative      Variant = "relative"    // OwnRecord
	OfColleague     Variant = "colleague"   // OwnRecord
	AnyBasis        Variant = "any-basis"   // Rereads: days with a new application count too
	InTable         Variant = "table"       // WatchListed, OwnRecord: the person is in a delivered table
)

// A Reason is one rule's measurement. Observed and Threshold count subjects, except: cases for RepeatSubject,
// WitnessPair, OffHours and ManyCases; denials for NewBasis; days for Dormant and Rereads; reveals for BulkReveals.
type Reason struct {
	Rule      Rule          `cbor:"1,keyasint"`
	Variant   Variant       `cbor:"2,keyasint"`
	Observed  int           `cbor:"3,keyasint"`
	Threshold int           `cbor:"4,keyasint"`
	Window    time.Duration `cbor:"5,keyasint"`
	// Base is, for NoRecord, the number of subjects looked up; for AboveUsual and Together, the usual peak.
	// For UnknownCase, Observed of the latest Base visits were alike, where Threshold would be usual.
	// For Children, Observed of a table's Base rows name a minor.
	Base int `cbor:"6,keyasint"`
}

// A Finding says that an event has reached a rule's threshold.
type Finding struct {
	Reason
	Actor Actor
	// Evidence lists the events that count towards the reason and that the rule has not reported before.
	Evidence []Evidence
	// Continues is the latest event that counts and was reported before, or nil.
	Continues *Evidence
}

// Evidence identifies an event.
type Evidence struct {
	Row  uint64 `cbor:"1,keyasint"`
	Time int64  `cbor:"2,keyasint"` // Unix ms
}
