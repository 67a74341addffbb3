package exchange

import "time"

// FlagState says how far a flag has been handled.
type FlagState string

// The states of a flag.
const (
	FlagOpen     FlagState = "open"
	FlagMuted    FlagState = "muted"
	FlagInReview FlagState = "in_review"
	FlagClosed   FlagState = "closed"
)

// A Flag (预警) is one incident that a misuse rule has found.
type Flag struct {
	ID    string    `json:"id"`
	Rule  string    `json:"rule"` // of the first reason
	State FlagState `json:"state"`
	// Department is where the operator or officer works. A flag names at most one of the two.
	Department Dept      `json:"department"`
	Operator   Operator  `json:"operator,omitempty"`
	Unit       Unit      `json:"unit,omitempty"`
	Officer    string    `json:"officer,omitempty"` // an administrator's ID
	Entries    []uint64  `json:"entries"`           // ledger indices, ascending
	Raised     time.Time `json:"raised"`
	Updated    time.Time `json:"updated"`
	Review     string    `json:"review,omitempty"` // ID of its review case

	Reasons []FlagReason `json:"reasons"` // one for each rule that fired
	// First and Last are the times of the earliest and the latest entry. They are zero once all entries are erased.
	First     time.Time  `json:"first,omitzero"`
	Last      time.Time  `json:"last,omitzero"`
	Truncated bool       `json:"truncated,omitempty"` // the incident has later entries than Entries has room for
	Mutes     []FlagMute `json:"mutes,omitempty"`     // oldest first

	Group   *FlagGroup  `json:"group,omitempty"` // instead of Operator, if several operators have raised it
	Batches []FlagBatch `json:"batches,omitempty"`
}

// A FlagGroup is what the accesses of several operators have in common.
type FlagGroup struct {
	Scope     string     `json:"scope"` // "case", "unit", "system" or "department"
	Name      string     `json:"name"`
	Operators []Operator `json:"operators"`
}

// A FlagBatch counts the entries of a flag that name a supervisor who had not signed them.
type FlagBatch struct {
	Supervisor Operator  `json:"supervisor"`
	Entries    int       `json:"entries"`
	Confirmed  time.Time `json:"confirmed,omitzero"` // zero until the supervisor confirms them
	// Unverified is when the requester reported a confirmation whose signature this node could not verify.
	Unverified time.Time `json:"unverified,omitzero"`
}

// A FlagReason is the measurement by which a rule fired. The manual page govern/flags gives each rule's unit.
type FlagReason struct {
	Rule          string `json:"rule"`
	Variant       string `json:"variant,omitempty"` // which of the rule's thresholds applied
	Observed      int    `json:"observed"`
	Threshold     int    `json:"threshold"`
	WindowSeconds int    `json:"windowSeconds"`
	Base          int    `json:"base,omitempty"` // what Observed is compared with, where a rule has such a number
}

// A FlagMute records that an officer muted a flag.
type FlagMute struct {
	By       string    `json:"by"`
	At       time.Time `json:"at"`
	Until    time.Time `json:"until"`
	Reason   string    `json:"reason"`
	LiftedBy string    `json:"liftedBy,omitempty"` // who ended the mute early, at Until
}

// FlagQuery selects flags. Zero fields select everything.
type FlagQuery struct {
	State FlagState
	Rule  string    // of any reason
	Since time.Time // updated at or after
	Page  Page

	Department Dept
	Operator   Operator
	Severity   string    `json:"-"` // of the gravest reason; only the console selects by it
	From, To   time.Time // raised at or after From, and before To
}
