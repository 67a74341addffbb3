package exchange

import "fmt"

// Message is an English text that keeps its format and arguments, so that a front end can print it in another
// language. It is also an error, which wraps the arguments of %w. Only strings and numbers survive JSON as arguments.
type Message struct {
	Key  string `json:"key"` // the format, which identifies the message in a catalogue
	Args []any  `json:"args,omitempty"`
}

// Messagef returns a message. The format is that of fmt.Errorf.
func Messagef(format string, args ...any) *Message {
	if false {
		_ = fmt.Errorf(format, args...) // makes go vet check the callers
	}
	return &Message{format, args}
}

// Errorf is fmt.Errorf for an error that can be translated.
func Errorf(format string, args ...any) error { return Messagef(format, args...) }

// Error returns the English text.
func (m *Message) Error() string { return m.Unwrap().Error() }

// Unwrap returns the error that fmt.Errorf makes of the message.
func (m *Message) Unwrap() error { return fmt.Errorf(m.Key, m.Args...) }
