// Package audit describes and counts accesses for the console: their subjects and grounds, and their distribution
// over time, operators and items.
package audit

import (
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// Mask hides the birth date or registration number in a subject's identifier.
func Mask(id string) string {
	const shown = 4
	if len(id) <= 2*shown {
		return strings.Repeat("*", len(id))
	}
	return id[:shown] + strings.Repeat("*", len(id)-2*shown) + id[len(id)-shown:]
}

// Summary is what a list shows of an access beyond its ledger row. It is zero without the detail.
type Summary struct {
	Subject string             // masked
	Alias   string             // a short code that tells subjects with the same mask apart
	Basis   exchange.BasisKind // empty if the request named none
	Table   bool               // the subject is an area
	Roll    int                // the number of people, if the subject is a roll
	Match   string             // then "admission" or "result"
	NoCase  bool               // this department requested it under a number that none of its cases had
}

// Names lists the terms that officers can search by.
type Names struct {
	Departments, Purposes []policy.Term
}

// DecisionInputs is what the decision on an access was based on. Its texts are in one language.
type DecisionInputs struct {
	Matter string
	Params string // the requested periods; empty if the item has no parameters
	Role   string // the operator's; empty if they were not on the roster
	Basis  *Basis // nil if the request named none
	Rule   string // the holder's rule as it was then, in plain language; empty if there was none
	Grant  *Grant // nil if there was none
	// Decided is the rule that Rule describes, or nil.
	Decided *policy.Rule
	// RuleEntry is the entry that published the rule.
	RuleEntry uint64
	// Suspension is the entry that had suspended the operator or the supervisor; 0 if none had.
	Suspension uint64
	// Incomplete is set if the rule and grant of that time cannot be read.
	Incomplete bool
}

// Basis is a consent or another legal basis, without its subject.
type Basis struct {
	Kind        exchange.BasisKind
	Assurance   policy.Assurance
	From, Until time.Time
	MaxReads    uint32
	Witnesses   []exchange.Operator // of a consent, or who declared an emergency and agreed to it
	Statutes    []exchange.Statute
	Notice      exchange.Notice // that the subject was shown
	Wording     string          // of that notice; empty if this node lacks its template
	Incident    exchange.Case
	Reason      string // of an emergency
	Order       string // the number of a court order
	Actor       string // masked: who consented or asked in the subject's place
	Check       bool   // the request only asked whether Actor may do so
	Entry       uint64 // that registered it; 0 if the ledger does not have it
}

// Grant is the share grant between the two departments.
type Grant struct {
	Scenario, Basis string
	From, Until     time.Time
	Entry           uint64
}

// NodeState is what every administrator sees of the node.
type NodeState struct {
	Problems          []string // why it is not ready
	Entries, Cosigned uint64
}
