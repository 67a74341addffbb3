package citizen

import (
	"context"
	"time"

	"xinqiao/exchange"
)

// Limits of complaints and ratings.
const (
	MaxText           = 1000 // characters in a complaint, a comment or an answer
	MaxOpenComplaints = 5    // of one person
	MaxComplaints     = 50   // of one person, until the older ones expire
	ComplaintDays     = 15   // working days to answer a complaint
	FollowUpDays      = 5    // working days to follow up a bad rating
)

// Feedback takes complaints and ratings, at the service centre. An empty or unprintable text is Invalid, and a long one
// TooLarge. A person who has reached a quota gets Denied.
type Feedback interface {
	// Complain files a complaint against the requester of one of the person's accesses. While one about that access is
	// open, another is a Conflict.
	Complain(ctx context.Context, who Login, access, text string) (Complaint, error)
	// Complaints lists the person's complaints, newest first.
	Complaints(ctx context.Context, who Login) ([]Complaint, error)
	// Lost returns the recent periods whose complaints a restore has lost, newest first.
	Lost(ctx context.Context) ([]LostPeriod, error)
	// Rate rates one of the person's cases. comment may be empty. An open or already rated case is a Conflict.
	Rate(ctx context.Context, who Login, caseID string, level Level, comment string) (Rating, error)
	// Rating returns the rating of one of the person's cases. found is false if the case has none; if another party
	// has rated it, only Rating.Case is set.
	Rating(ctx context.Context, who Login, caseID string) (r Rating, found bool, err error)
}

// A LostPeriod is one whose complaints, answers and ratings the service centre has lost.
type LostPeriod struct {
	From time.Time `json:"from,omitzero"` // zero if everything before To may be lost
	To   time.Time `json:"to"`
}

// A Fault is the cause of a refused form. Front ends have a text for each.
type Fault string

// Error returns the name of the fault.
func (f Fault) Error() string { return string(f) }

// Refusal implements webui.Refusal for the officer who handles a complaint.
func (f Fault) Refusal() (kind exchange.Kind, field, key string, args []any) {
	if f == "answered" || f == "department" {
		return exchange.Conflict, "", "complaint.refused." + string(f), nil
	}
	return exchange.Invalid, "text", "complaint.refused." + string(f), nil
}

// A Complaint is about one access.
type Complaint struct {
	ID         string        `json:"id"`         // URL-safe
	Department exchange.Dept `json:"department"` // the accused
	// ToAuthority is true if the complaint concerns the centre. Then only the sharing authority can read Access and
	// Text, and they are empty here.
	ToAuthority bool      `json:"toAuthority"`
	Access      string    `json:"access,omitempty"` // an Access.ID
	Text        string    `json:"text,omitempty"`
	Filed       time.Time `json:"filed"`
	Due         time.Time `json:"due"` // the first instant that is too late
	Overdue     bool      `json:"overdue"`
	Answer      *Answer   `json:"answer,omitempty"` // nil while it is open
}

// An Answer closes a complaint or a follow-up.
type Answer struct {
	Time   time.Time `json:"time"`
	Upheld bool      `json:"upheld"` // always false in a follow-up
	Text   string    `json:"text"`
}

// Level is how satisfied a person is.
type Level int

// The levels. The first two open a follow-up.
const (
	VeryDissatisfied Level = iota + 1 // 非常不满意
	Dissatisfied                      // 不满意
	FairlySatisfied                   // 基本满意
	Satisfied                         // 满意
	VerySatisfied                     // 非常满意
)

// A Rating is a person's opinion of a closed case.
type Rating struct {
	Case    string    `json:"case"` // a Case.ID
	Level   Level     `json:"level,omitzero"`
	Comment string    `json:"comment,omitempty"`
	Time    time.Time `json:"time,omitzero"`
	Due     time.Time `json:"due,omitzero"`     // of the follow-up, if there is one
	Answer  *Answer   `json:"answer,omitempty"` // once the follow-up is closed
}

// Satisfaction gives the centre's totals of ratings.
type Satisfaction interface {
	// Totals counts the ratings given in the month of a time, in exchange.Zone, by the lead department of the case.
	Totals(month time.Time) (map[exchange.Dept]Totals, error)
}

// Totals counts ratings by level. Index 0 is VeryDissatisfied.
type Totals [VerySatisfied]int

// The types of the ledger statements about a complaint. The centre writes both, with the same commitment.
const (
	StatementFiled  = "complaint-filed"
	StatementClosed = "complaint-closed"
)

// A ComplaintStatement is the public content of both statements, in canonical CBOR. They are recorded from noon of the
// day after the filing, so that their time does not point to a login.
type ComplaintStatement struct {
	Department exchange.Dept `cbor:"1,keyasint"`           // the accused
	Due        int64         `cbor:"2,keyasint"`           // Unix seconds; the first instant that is too late
	Upheld     bool          `cbor:"3,keyasint,omitempty"` // only in StatementClosed
}
