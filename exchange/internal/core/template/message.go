package template

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Limits of a message's template.
const (
	maxMessage = 32 << 10 // bytes
	maxDepth   = 32       // of nested values, counting those of nested documents
)

// Syntax is the kind of document that a message is.
type Syntax string

// The syntaxes.
const (
	JSON       Syntax = "JSON"
	XML        Syntax = "XML"
	SOAP11     Syntax = "SOAP 1.1"
	SOAP12     Syntax = "SOAP 1.2"
	URLEncoded Syntax = "a form"
)

// A Message is the template of a whole message: JSON, XML or a form. Unlike a Template it knows the document's
// structure, so it can leave out a missing value and repeat the rows of a list. It is immutable.
type Message struct {
	Syntax  Syntax
	Charset string // empty for UTF-8
	// Slots are the placeholders, in the order of the text.
	Slots []Slot

	text string
	root span
}

// A Slot is a placeholder with its place in a message.
type Slot struct {
	Placeholder
	Bare     bool // it stands in JSON without quotes, and takes a number, true or false
	Repeated bool // it is inside the part that is written once for each row
}

// Data supplies the values of a message.
type Data interface {
	// Rows returns how often the repeated part is written.
	Rows() int
	// Value returns a slot's value, or "" if it has none. row is -1 outside the repeated part.
	Value(s Slot, row int) (string, error)
}

// A span is a part of a message's text. Without a slot or a nested message, its text is written as it is, except for
// its inner spans.
type span struct {
	from, to int
	inner    []span

	slot    *Slot
	nested  *Message // a document inside a text
	escape  escaper  // of the slot's value or the nested message
	missing string   // is written for a slot without a value

	omitted   bool
	dropsWith *Slot // the span is left out if this has no value
	repeats   bool
	separator string
}

// MessageOptions say how to parse a message.
type MessageOptions struct {
	Charset string // empty for UTF-8; an encoding in the XML declaration replaces it
	// PerRow reports whether a placeholder can have another value in each row. Nil means that none can.
	PerRow func(name string) bool
}

// parser reads one document. A nested document has its own.
type parser struct {
	MessageOptions
	text  string
	depth int
}

// slotPattern also matches the names of fields, which can have digits and hyphens.
var slotPattern = regexp.MustCompile(`\{([a-z][\w-]*(?:\.[\w.-]+)?)(?::([^{}"<>]*))?\}`)

// almostSlot matches a mistyped placeholder, which would otherwise be sent as a value.
var almostSlot = regexp.MustCompile(`^(?:[{｛]\s*\pL[\pL\w.-]{0,31}(?::[^{}"]*)?\s*[}｝]?|[a-z][\w.-]{0,31}[}｝])$`)

// ParseMessage parses the template of a message. A placeholder must be a whole value, or a whole value of a JSON or XML
// document that is nested in a text.
func ParseMessage(text string, o MessageOptions) (*Message, error) {
	text = strings.Trim(text, "\ufeff \t\r\n")
	switch {
	case len(text) > maxMessage:
		return nil, fmt.Errorf("it is longer than %d bytes", maxMessage)
	case !utf8.ValidString(text) || strings.ContainsRune(text, utf8.RuneError):
		return nil, errors.New("it is not UTF-8: write the template in UTF-8, whatever the encoding of its messages is")
	case o.PerRow == nil:
		o.PerRow = func(string) bool { return false }
	}
	p := parser{MessageOptions: o, text: text}
	m, err := p.parse()
	if err != nil {
		return nil, err
	}
	m.Slots = m.root.slots(false)
	return m, nil
}

func (p *parser) parse() (*Message, error) {
	switch {
	case strings.HasPrefix(p.text, "<"):
		return p.xml()
	case isDocument(p.text):
		return p.json()
	}
	return p.form()
}

// isDocument reports whether a text begins like JSON or XML, and not with a placeholder.
func isDocument(text string) bool {
	at := slotPattern.FindStringIndex(text)
	return text != "" && strings.Contains("{[<", text[:1]) && (at == nil || at[0] > 0)
}

// value makes s the place of a decoded text. It reports false if the text has no placeholder.
func (p *parser) value(s *span, text string, escape escaper) (found bool, err error) {
	text = strings.TrimSpace(text)
	m := slotPattern.FindStringSubmatch(text)
	s.escape = escape
	switch {
	case m == nil && almostSlot.MatchString(text):
		return false, fmt.Errorf("%s is not a placeholder: write a name in lower case between { and }", text)
	case m == nil:
		return false, nil
	case m[0] == text:
		s.slot = &Slot{Placeholder: Placeholder{Name: m[1], Format: m[2]}}
		return true, nil
	case !isDocument(text):
		return false, fmt.Errorf("%s must be a whole value, not part of a longer text", m[0])
	}
	inner := parser{MessageOptions: p.MessageOptions, text: text, depth: p.depth + 1}
	if s.nested, err = inner.parse(); err != nil {
		return false, fmt.Errorf("%s must be a whole value, or be in a nested JSON or XML document: %w", m[0], err)
	}
	return true, nil
}

// descend counts one more level of nesting. The caller subtracts it.
func (p *parser) descend() error {
	p.depth++
	if p.depth > maxDepth {
		return fmt.Errorf("it is nested more than %d levels deep", maxDepth)
	}
	return nil
}

// slots lists the slots within s, and notes in each whether it is repeated.
func (s span) slots(repeated bool) (list []Slot) {
	repeated = repeated || s.repeats
	if s.slot != nil {
		s.slot.Repeated = repeated
		return []Slot{*s.slot}
	}
	if s.nested != nil {
		return s.nested.root.slots(repeated)
	}
	for _, inner := range s.inner {
		list = append(list, inner.slots(repeated)...)
	}
	return list
}

// ContentType returns the Content-Type of the message.
func (m *Message) ContentType() string {
	media := map[Syntax]string{JSON: jsonType, XML: "text/xml", SOAP11: "text/xml", SOAP12: "application/soap+xml",
		URLEncoded: "application/x-www-form-urlencoded"}
	return Template{mediaType: media[m.Syntax], charset: m.Charset}.ContentType()
}

// Bytes fills in the values, and returns the message in its character set.
func (m *Message) Bytes(data Data) ([]byte, error) {
	text, err := m.fill(data, -1)
	return []byte(encode(text, m.Charset)), err
}

func (m *Message) fill(data Data, row int) (string, error) {
	w := writer{text: m.text, data: data}
	err := w.span(m.root, row)
	return w.out.String(), err
}

type writer struct {
	out  strings.Builder
	text string
	data Data
}

func (w *writer) span(s span, row int) error {
	if !s.repeats || row >= 0 { // a list within a row has that row's values
		return w.once(s, row)
	}
	for row := range w.data.Rows() {
		if row > 0 {
			w.out.WriteString(s.separator)
		}
		if err := w.once(s, row); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) once(s span, row int) error {
	if s.omitted {
		return nil
	}
	if s.dropsWith != nil {
		if value, err := w.data.Value(*s.dropsWith, row); value == "" || err != nil {
			return err
		}
	}
	if s.slot != nil || s.nested != nil {
		return w.value(s, row)
	}
	done := s.from
	for _, inner := range s.inner {
		w.out.WriteString(w.text[done:inner.from])
		if err := w.span(inner, row); err != nil {
			return err
		}
		done = inner.to
	}
	w.out.WriteString(w.text[done:s.to])
	return nil
}

func (w *writer) value(s span, row int) (err error) {
	var value, name string
	if s.nested != nil {
		value, err = s.nested.fill(w.data, row)
	} else {
		name = s.slot.Name
		value, err = w.data.Value(*s.slot, row)
	}
	if err != nil {
		return err
	}
	if value == "" {
		w.out.WriteString(s.missing)
		return nil
	}
	escaped, ok := s.escape(value)
	if !ok {
		return ValueError{name}
	}
	w.out.WriteString(escaped)
	return nil
}
