package citizen

import (
	"context"
	"time"

	"xinqiao/exchange"
)

// Limits of topic requests and feedback. Lengths are in characters.
const (
	MaxTopicTitle   = 60
	MaxTopicText    = 1000
	MaxOpenTopics   = 5   // per person, topic requests and feedback together
	MaxTopics       = 100 // per person, open or closed
	TopicWorkdays   = 20  // to answer a topic request
	ReplyWorkdays   = 5   // to answer feedback
	DisclosuresPage = 20
)

// Topics takes requests to publish something (点题公开) and feedback on the disclosure register, at the service
// centre. Only a request's moderated title is ever published. Bad input is an exchange.Error of kind Invalid, and a
// person at a limit gets one of kind Conflict.
type Topics interface {
	Propose(ctx context.Context, who Login, title, text string) (Topic, error)
	// Comment files feedback on a published register item. Any other item is NotFound.
	Comment(ctx context.Context, who Login, item, text string) (Topic, error)
	// Mine lists the person's topic requests and feedback, newest first.
	Mine(ctx context.Context, who Login) ([]Topic, error)

	// Disclosures returns a page of the register, newest first, and the next page's cursor. It needs no login.
	Disclosures(ctx context.Context, cursor string) (page []Disclosure, next string, err error)
	// Disclosure returns one published register item, or NotFound. It needs no login.
	Disclosure(ctx context.Context, id string) (Disclosure, error)
}

// TopicState is the progress of a topic request or of feedback.
type TopicState string

// The states.
const (
	TopicHeld     TopicState = "held"     // waits for moderation, or feedback waits for its reply
	TopicAccepted TopicState = "accepted" // moderated; waits for its answer
	TopicAnswered TopicState = "answered" // by the register item Answer, or feedback by Reply
	TopicRefused  TopicState = "refused"  // under Article, for the reason in Reply
)

// A Topic is a topic request or, if About is set, feedback on a register item.
type Topic struct {
	ID      string     `json:"id"`              // URL-safe
	About   string     `json:"about,omitempty"` // a Disclosure's ID
	Title   string     `json:"title"`           // for feedback, the item's title
	Text    string     `json:"text"`
	State   TopicState `json:"state"`
	Filed   time.Time  `json:"filed"`
	Due     time.Time  `json:"due"` // the first instant after the deadline
	Closed  time.Time  `json:"closed,omitzero"`
	Answer  string     `json:"answer,omitempty"`  // a Disclosure's ID
	Article string     `json:"article,omitempty"` // a citation in Chinese
	Reply   string     `json:"reply,omitempty"`
}

// A Disclosure is the current version of a register item. Its texts are plain text in the department's language.
type Disclosure struct {
	ID         string        `json:"id"` // URL-safe
	Department exchange.Dept `json:"department"`
	Title      string        `json:"title"`
	Content    string        `json:"content"`
	Published  time.Time     `json:"published"`
	Stale      bool          `json:"stale"` // its period ended without a new version
}
