package exchange

import "time"

// Inquiry is a consent about which this department, whose data it opens, has to hear from
// the person itself: so far it has the word of the department that wants them.
type Inquiry struct {
	ID string // of the authority record
	Covered
	Requester Dept     // who registered it
	Assurance string   // how it says that the consent was given, "C3"
	Deputy    *Subject // who it says gave it in the subject's place
	// AskBy is by when they should have been asked.
	AskBy time.Time
	// Given says that this department has relied upon the consent already: it is one of some
	// about which people are called back.
	Given  bool
	Text   string // ready to be sent, Chinese
	TextEN string //
	// Blocked says that Deputy is left out because of a block, and must not be asked.
	Blocked bool
}

// Reply is what the person has said to an Inquiry.
type Reply struct {
	Given   bool     // the consent is theirs
	Channel string   // by which they were asked: a code of the department's own list, "sms"
	Officer Operator // who has heard it, where the channel is "window"
}

// What a person has said about a consent, as AuthorityInfo has it.
const (
	Confirmed = "confirmed"
	Disowned  = "denied"
)

// Refusal is a person's no to this department: they do not agree to it getting their data
// from the provider for these purposes.
type Refusal struct {
	Provider Dept      `json:"provider"`
	Subject  Subject   `json:"subject"`
	Purposes []Purpose `json:"purposes"` // at least one
}
