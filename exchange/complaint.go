package exchange

import "time"

// A FeedbackNotice says whom to notify of the progress of a complaint or a follow-up. It names no department or access.
type FeedbackNotice struct {
	ID      string    `json:"id"`
	Kind    string    `json:"kind"`  // complaint or followup
	State   string    `json:"state"` // open, overdue or closed
	Subject Subject   `json:"subject"`
	Due     time.Time `json:"due"`
}

// A SealedComplaint is an open complaint about the service centre. Only the sharing authority can decrypt it.
type SealedComplaint struct {
	ID     string    `json:"id"`
	Due    time.Time `json:"due"`
	Sealed []byte    `json:"sealed"`
}

// An OpenedComplaint is a SealedComplaint as the sharing authority reads it.
type OpenedComplaint struct {
	ID      string    `json:"id"`
	Due     time.Time `json:"due"`
	Subject Subject   `json:"subject"`
	Entry   uint64    `json:"entry"` // the ledger index of the access
	Text    string    `json:"text"`
}
