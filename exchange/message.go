package exchange

import (
	"encoding/json"
	"fmt"
)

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

// UnmarshalJSON also restores the arguments that are messages themselves.
func (m *Message) UnmarshalJSON(data []byte) error {
	type plain Message
	if err := json.Unmarshal(data, (*plain)(m)); err != nil {
		return err
	}
	m.restoreNested()
	return nil
}

func (m *Message) restoreNested() {
	for i, arg := range m.Args {
		fields, _ := arg.(map[string]any)
		if key, ok := fields["key"].(string); ok {
			nested := &Message{Key: key}
			nested.Args, _ = fields["args"].([]any)
			nested.restoreNested()
			m.Args[i] = nested
		}
	}
}
