package api

import (
	"errors"

	"xinqiao/exchange"
)

// DetailKey is an exchange.Message in JSON, with the errors that it wraps.
type DetailKey struct {
	Key  string `json:"key"`
	Args []any  `json:"args,omitempty"`
	// Causes has the arguments that are errors, by their position. The Key of one without Args is its text.
	Causes map[int]*DetailKey `json:"causes,omitempty"`
}

func toDetailKey(err error) *DetailKey {
	m, ok := err.(*exchange.Message)
	if !ok || len(m.Args) == 0 {
		return &DetailKey{Key: err.Error()}
	}
	k := &DetailKey{Key: m.Key, Args: make([]any, len(m.Args)), Causes: map[int]*DetailKey{}}
	for i, arg := range m.Args {
		if cause, ok := arg.(error); ok {
			k.Causes[i] = toDetailKey(cause)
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
