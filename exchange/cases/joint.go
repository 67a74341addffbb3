package cases

import (
	"time"

	"xinqiao/exchange"
)

// StepState says where a step of a joint case (联办) stands.
type StepState string

// The states of a step.
const (
	Pending          StepState = "pending"  // earlier steps are not decided yet
	Referred         StepState = "referred" // its department can start, and its time runs
	Accepted         StepState = "accepted"
	SupplementNeeded StepState = "supplement_needed" // its time is paused
	Decided          StepState = "decided"
	Skipped          StepState = "skipped"   // the applicant did not want it
	Cancelled        StepState = "cancelled" // an earlier step was rejected, or the case was closed

	// Overdue reports why a step is late. It leaves the step's state as it is.
	Overdue StepState = "overdue"
)

// Ended reports whether nothing more will happen in a step with this state.
func (s StepState) Ended() bool { return s == Decided || s == Skipped || s == Cancelled }

// The results of a decision.
const (
	Approved  = "approved"
	Rejected  = "rejected"
	Withdrawn = "withdrawn" // by the applicant; only of a whole case
)

// A Step is one department's part in a joint case.
type Step struct {
	ID         string        `json:"id"`
	Title      string        `json:"title"`
	Department exchange.Dept `json:"department"`
	After      []string      `json:"after,omitempty"`
	State      StepState     `json:"state"`
	Result     string        `json:"result,omitempty"`
	Reason     string        `json:"reason,omitempty"`
	Changed    time.Time     `json:"changed"`
	Due        time.Time     `json:"due,omitzero"`
	// Overdue is true if the step is past its due date, or was when it was decided.
	Overdue       bool   `json:"overdue"`
	DaysLate      int    `json:"daysLate,omitempty"` // working days
	OverdueReason string `json:"overdueReason,omitempty"`
	// Undelivered is true while a message about the step has not reached the other department.
	Undelivered bool `json:"undelivered,omitempty"`
	// WithdrawalPending is true while a withdrawal or the closing is not in effect at the step's department.
	WithdrawalPending bool `json:"withdrawalPending,omitempty"`
}

// A Link is one change in the history of a joint case.
type Link struct {
	At     time.Time     `json:"at"`
	Step   string        `json:"step,omitempty"`
	State  string        `json:"state"`
	Result string        `json:"result,omitempty"`
	Reason string        `json:"reason,omitempty"`
	By     exchange.Dept `json:"by"`
	Hash   string        `json:"hash"`   // SM3 of Signed, which the next link contains
	Signed []byte        `json:"signed"` // by the lead; see exchange/FORMAT.md
}

// An Anchor proves that the first links of a history existed when a statement was recorded.
type Anchor struct {
	Links    int      `json:"links"`
	Index    uint64   `json:"index"` // of the statement in the ledger
	Position uint64   `json:"position"`
	Size     uint64   `json:"size"`
	Path     []string `json:"path"` // from the hash of the last of those links to the statement's commitment
}

// Progress is what one party may see of a case. It has no material, and nothing about the other parties.
type Progress struct {
	Matter exchange.Matter `json:"matter"`
	Title  string          `json:"title"`
	Case   exchange.Case   `json:"case"`
	Lead   exchange.Dept   `json:"lead"`
	State  State           `json:"state"`
	Bring  []Bring         `json:"bring"`
	Steps  []Step          `json:"steps"`
	// Decision is nil unless the case was closed with one.
	Decision *Decision `json:"decision,omitempty"`
}
