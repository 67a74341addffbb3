package exchange

import "time"

// ReviewState says what a review case waits for.
type ReviewState string

// The states of a review case.
const (
	ReviewOpen                  ReviewState = "open"
	ReviewAwaitingJustification ReviewState = "awaiting_justification"
	ReviewAwaitingSignature     ReviewState = "awaiting_signature" // of the second person
	ReviewClosed                ReviewState = "closed"
)

// ReviewStates lists the states in the order in which a case passes through them.
func ReviewStates() []ReviewState {
	return []ReviewState{ReviewOpen, ReviewAwaitingJustification, ReviewAwaitingSignature, ReviewClosed}
}

// Verdict (结论) is the result of a review case.
type Verdict string

// The verdicts.
const (
	VerdictJustified       Verdict = "justified"
	VerdictProceduralLapse Verdict = "procedural_lapse"
	VerdictMisuse          Verdict = "misuse"
	VerdictFalseAlarm      Verdict = "false_alarm"
)

// Verdicts lists the verdicts.
func Verdicts() []Verdict {
	return []Verdict{VerdictJustified, VerdictProceduralLapse, VerdictMisuse, VerdictFalseAlarm}
}

// ReviewAction is the kind of a step in a review case.
type ReviewAction string

// The actions. The node itself takes StepErased, when the detail of one of the case's accesses is erased.
const (
	StepOpened    ReviewAction = "opened"
	StepAsked     ReviewAction = "justification_requested"
	StepJustified ReviewAction = "justification_recorded"
	StepProposed  ReviewAction = "verdict_proposed"
	StepReturned  ReviewAction = "verdict_returned"
	StepConfirmed ReviewAction = "verdict_confirmed"
	StepSuspended ReviewAction = "operator_suspended"
	StepErased    ReviewAction = "erased"
)

// A Review (核查) is a case about accesses or audited reads. It exists only at the node that opened it.
type Review struct {
	ID        string             `json:"id"`
	State     ReviewState        `json:"state"`
	Flag      string             `json:"flag,omitempty"` // ID of the flag that it was opened from
	Rule      string             `json:"rule,omitempty"` // of that flag
	Operators []ReviewedOperator `json:"operators,omitempty"`
	Viewers   []string           `json:"viewers,omitempty"` // whose audited reads are reviewed
	Entries   []uint64           `json:"entries"`           // ledger indices, ascending
	Opened    time.Time          `json:"opened"`
	Updated   time.Time          `json:"updated"`
	Due       time.Time          `json:"due,omitzero"` // of the justification, while it is awaited

	Justification string `json:"justification,omitempty"`
	// Verdict is a proposal until the case is closed. A case whose accesses were all erased closes without one.
	Verdict    Verdict            `json:"verdict,omitempty"`
	Reason     string             `json:"reason,omitempty"`
	Commitment *VerdictCommitment `json:"commitment,omitempty"`
	Steps      []ReviewStep       `json:"steps"`
}

// ReviewedOperator is an operator of this or another department.
type ReviewedOperator struct {
	Department Dept     `json:"department" cbor:"1,keyasint"`
	Operator   Operator `json:"operator" cbor:"2,keyasint"`
}

// A ReviewStep is one event in a case's history.
type ReviewStep struct {
	Action   ReviewAction `json:"action"`
	By       string       `json:"by,omitempty"` // an administrator's ID
	At       time.Time    `json:"at"`
	Text     string       `json:"text,omitempty"`
	Verdict  Verdict      `json:"verdict,omitempty"`
	Due      time.Time    `json:"due,omitzero"`
	Operator Operator     `json:"operator,omitempty"` // who was suspended
}

// CommitmentState says how a signed verdict relates to the ledger.
type CommitmentState string

// The states of a commitment.
const (
	CommitmentPending  CommitmentState = "pending"  // not on the ledger yet
	CommitmentRecorded CommitmentState = "recorded" // on the ledger, and not compared with it
	CommitmentVerified CommitmentState = "verified" // the signatures are valid, and the entry commits to them
	CommitmentMismatch CommitmentState = "mismatch"
)

// A VerdictCommitment ties a signed verdict to its ledger entry; see ledger/FORMAT.md. Salt and Signed are missing
// in lists and after an erasure.
type VerdictCommitment struct {
	State  CommitmentState `json:"state"`
	Entry  uint64          `json:"entry,omitempty"` // ledger index
	Digest string          `json:"digest"`          // hexadecimal
	Salt   []byte          `json:"salt,omitempty"`
	Signed []byte          `json:"signed,omitempty"` // the statement with each signature, as CBOR
}

// ReviewQuery selects review cases. Zero fields select everything.
type ReviewQuery struct {
	State ReviewState
	Since time.Time // updated at or after
	Page  Page
}
