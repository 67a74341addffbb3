package api

import (
	"errors"

	"xinqiao/exchange"
)

// Reason is one failed guard with what a person needs to know about it, in the
// language of the request.
type Reason struct {
	Code    exchange.Code `json:"code"`
	Article string        `json:"article,omitempty"`
	Detail  string        `json:"detail,omitempty"`
	Text    string        `json:"text,omitempty"`
	Remedy  string        `json:"remedy,omitempty"`
}

// Problem is a problem document (RFC 9457).
type Problem struct {
	Type      string        `json:"type"`
	Title     string        `json:"title"`
	Status    int           `json:"status"`
	Detail    string        `json:"detail,omitempty"`
	Instance  string        `json:"instance,omitempty"`
	Kind      string        `json:"kind"`
	Code      exchange.Code `json:"code"`
	Hint      string        `json:"hint,omitempty"`
	TraceID   string        `json:"traceId"`
	Pointer   string        `json:"pointer,omitempty"`
	Reasons   []Reason      `json:"reasons,omitempty"`
	Retryable bool          `json:"retryable"`
	// Of a denial: the exchange that ended so, and its entry.
	ID      string        `json:"id,omitempty"`
	Outcome string        `json:"outcome,omitempty"`
	Holder  exchange.Dept `json:"holder,omitempty"`
	Item    exchange.Item `json:"item,omitempty"`
	Receipt *Receipt      `json:"receipt,omitempty"`
	// DetailKey is the cause in translatable form. Only the routes of matches send it.
	DetailKey *DetailKey `json:"detailKey,omitempty"`
}

// DetailKey is an exchange.Message in JSON, with the errors that it wraps.
type DetailKey struct {
	Key  string `json:"key"`
	Args []any  `json:"args,omitempty"`
	// Causes has the arguments that are errors, by their position. The Key of one without Args is its text.
	Causes map[int]*DetailKey `json:"causes,omitempty"`
}

// NewDetailKey returns the translatable form of an error.
func NewDetailKey(err error) *DetailKey {
	m, ok := err.(*exchange.Message)
	if !ok || len(m.Args) == 0 {
		return &DetailKey{Key: err.Error()}
	}
	k := &DetailKey{Key: m.Key, Args: make([]any, len(m.Args)), Causes: map[int]*DetailKey{}}
	for i, arg := range m.Args {
		if cause, ok := arg.(error); ok {
			k.Causes[i] = NewDetailKey(cause)
		} else {
			k.Args[i] = arg
		}
	}
	return k
}

// Message returns the message for translation, or nil if k is nil.
func (k *DetailKey) Message() *exchange.Message {
	if k == nil {
		return nil
	}
	if len(k.Args) == 0 {
		return exchange.Messagef("%w", errors.New(k.Key))
	}
	m := &exchange.Message{Key: k.Key}
	for i, arg := range k.Args {
		if cause := k.Causes[i]; cause != nil {
			arg = cause.Message()
		}
		m.Args = append(m.Args, arg)
	}
	return m
}
