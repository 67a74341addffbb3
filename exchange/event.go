package exchange

import "time"

// An Event says that something happened at a node. It holds no personal data: the receiver looks up Ref through the
// API.
type Event struct {
	ID   string    `json:"id"` // the same in every delivery
	Type EventType `json:"type"`
	Time time.Time `json:"timestamp"` // when the node journalled the event
	Ref  string    `json:"ref"`
	// Cursor resumes a read behind this event.
	Cursor string `json:"cursor"`
}

// An EventPage is a part of the journal, oldest event first.
type EventPage struct {
	Events []Event `json:"events"`
	Next   string  `json:"next"` // resumes the read; never empty
	More   bool    `json:"more"` // further events are waiting
}

// EventType names what happened, and so what an event's reference is.
type EventType string

// Events whose reference is the id of an exchange.
const (
	EventExchangeCompleted EventType = "exchange.completed" // an asynchronous request has its response or its error
	EventExchangeCorrected EventType = "exchange.corrected" // the holder corrected a value in it, or recalled it
	EventLicenceLapsed     EventType = "licence.lapsed"     // a licence in the response is no longer valid
	EventNoticeDue         EventType = "notice.due"         // the subject must be told of the access
	EventDisposalDue       EventType = "disposal.due"       // the response's retention period has ended
)

// Events whose reference is the id of a legal basis.
const (
	EventAuthorityWithdrawn EventType = "authority.withdrawn"
	EventAuthorityConfirmed EventType = "authority.confirmed" // the subject told the holder that it is theirs
	EventAuthorityDisowned  EventType = "authority.disowned"  // the subject told the holder that it is not
	EventConfirmationDue    EventType = "confirmation.due"    // the holder must ask the subject
)

// Events whose reference is the id of a correction.
const (
	EventCorrectionFiled    EventType = "correction.filed"
	EventCorrectionAnswered EventType = "correction.answered"
	EventCorrectionOverdue  EventType = "correction.overdue"
)

// EventRecallIssued says that a holder has recalled responses to this department. Its reference is the recall's id.
const EventRecallIssued EventType = "recall.issued"

// Events whose reference is the id of a case.
const (
	EventCaseReady    EventType = "case.ready"
	EventCaseChanged  EventType = "case.changed"
	EventCaseStopped  EventType = "case.stopped" // a material in use became invalid
	EventCaseClosed   EventType = "case.closed"
	EventCaseReferred EventType = "case.referred"
	EventCaseProgress EventType = "case.progress"
	EventCaseOverdue  EventType = "case.overdue"
	EventCaseEnding   EventType = "case.ending" // a legal basis or a material of the case ends within seven days
)

// Events whose reference is the id of a watch.
const (
	EventWatchChanged EventType = "watch.changed" // the holder reported a change of the record
	EventWatchEnded   EventType = "watch.ended"
	EventWatchGap     EventType = "watch.gap" // the holder was restored, and may have lost changes; the watch goes on
)

// Events whose reference is the id of a complaint, or of the follow-up of a bad rating.
const (
	EventComplaintFiled    EventType = "complaint.filed"
	EventComplaintAnswered EventType = "complaint.answered"
	EventComplaintOverdue  EventType = "complaint.overdue"
	EventFollowUpOpened    EventType = "followup.opened"
	EventFollowUpClosed    EventType = "followup.closed"
	EventFollowUpOverdue   EventType = "followup.overdue"
)

// EventNodeRestored says that a restore has lost records and events. Its reference is the time of the backup.
const EventNodeRestored EventType = "node.restored"

// A DeadLetter is an event that a system's webhook did not accept, and that the node no longer retries.
type DeadLetter struct {
	System string    `json:"system"`
	Event  Event     `json:"event"`
	Failed time.Time `json:"failed"` // the time of the last attempt
	Error  string    `json:"error"`
}

// A DeadLetterPage is a page of dead letters, by system and then oldest first.
type DeadLetterPage struct {
	DeadLetters []DeadLetter `json:"deadLetters"`
	Next        string       `json:"next,omitempty"`
}
