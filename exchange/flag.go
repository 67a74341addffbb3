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
	Rule  string    `json:"rule"`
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
}

// FlagQuery selects flags. Zero fields select everything.
type FlagQuery struct {
	State FlagState
	Rule  string
	Since time.Time // updated at or after
	Page  Page
}
