package webui

import "xinqiao/exchange"

// A Refusal is an error that a page explains in the reader's language. The domains' errors implement it.
type Refusal interface {
	error
	// Refusal returns the kind, the name of the form field at fault ("" for the whole form), and the key and arguments
	// of the message. An argument may be a lang.Text, a Key, or a Refusal that stands for its message.
	Refusal() (kind exchange.Kind, field, key string, args []any)
}

// A Key stands for its text in the reader's language.
type Key string

// Refuse returns a Refusal.
func Refuse(kind exchange.Kind, field, key string, args ...any) error {
	return &refusal{kind, field, key, args}
}

type refusal struct {
	kind       exchange.Kind
	field, key string
	args       []any
}

// Error leaves out the arguments, which may be personal data.
func (r *refusal) Error() string { return r.key }

func (r *refusal) Refusal() (exchange.Kind, string, string, []any) {
	return r.kind, r.field, r.key, r.args
}
