package template

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
)

var (
	stringOrSlot = regexp.MustCompile(jsonString.String() + "|" + slotPattern.String())
	bareValue    = regexp.MustCompile(`^(?:true|false|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?)$`)
)

// IsBare reports whether a value can stand in JSON without quotes.
func IsBare(value string) bool { return bareValue.MatchString(value) }

// jsonParser reads a copy of the text in which each placeholder without quotes is a number of the same length.
type jsonParser struct {
	*parser
	dec *json.Decoder
}

func (p *parser) json() (*Message, error) {
	masked := stringOrSlot.ReplaceAllStringFunc(p.text, func(found string) string {
		if found[0] == '"' {
			return found
		}
		return strings.Repeat("1", len(found))
	})
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(masked), new(json.RawMessage))); ok {
		line := 1 + strings.Count(masked[:syntax.Offset], "\n")
		return nil, fmt.Errorf("the JSON is malformed in line %d: %w", line, syntax)
	}
	j := jsonParser{parser: p, dec: json.NewDecoder(strings.NewReader(masked))}
	j.dec.UseNumber()
	root, err := j.next()
	return &Message{Syntax: JSON, Charset: p.Charset, text: p.text, root: root}, err
}

// token returns the next token with its extent.
func (j jsonParser) token() (json.Token, span, error) {
	from := len(j.text) - len(strings.TrimLeft(j.text[j.dec.InputOffset():], " \t\r\n,:"))
	token, err := j.dec.Token()
	return token, span{from: from, to: int(j.dec.InputOffset())}, err
}

func (j jsonParser) next() (span, error) {
	token, s, err := j.token()
	switch token := token.(type) {
	case json.Delim:
		return j.container(s, token == '{')
	case string:
		s.missing = "null"
		_, err = j.value(&s, token, j.quote)
	case json.Number:
		if text := j.text[s.from:s.to]; text != token.String() {
			return s, j.bare(&s, text)
		}
	}
	return s, err
}

func (j jsonParser) bare(s *span, text string) error {
	if slotPattern.FindString(text) != text {
		return fmt.Errorf("%s must be a whole value, not part of a number", slotPattern.FindString(text))
	}
	s.missing = "null"
	_, err := j.value(s, text, func(v string) (string, bool) { return v, IsBare(v) })
	s.slot.Bare = true
	return err
}

func (j jsonParser) container(s span, object bool) (span, error) {
	if err := j.descend(); err != nil {
		return s, err
	}
	for j.dec.More() {
		if object {
			name, _, _ := j.token() // the JSON is valid
			if found := slotPattern.FindString(name.(string)); found != "" {
				return s, fmt.Errorf("%s must be a value, not the name of a field", found)
			}
		}
		inner, err := j.next()
		if err != nil {
			return s, err
		}
		s.inner = append(s.inner, inner)
	}
	j.depth--
	_, end, err := j.token()
	s.to = end.to
	// An array with one element shows what each row looks like, unless it only wraps such an array.
	if !object && len(s.inner) == 1 && slices.ContainsFunc(s.inner[0].slots(false), j.ofRow) {
		s.inner[0].repeats = true
		s.inner[0].separator = ","
	}
	return s, err
}

// ofRow reports whether a slot takes a row's value and is not repeated yet.
func (p *parser) ofRow(s Slot) bool { return !s.Repeated && p.PerRow(s.Name) }

func (p *parser) quote(value string) (string, bool) {
	escaped, ok := escapeJSON(value)
	return `"` + p.withinCharset(escaped, jsonEscapes) + `"`, ok
}

func jsonEscapes(r rune) (escapes string) {
	for _, unit := range utf16.Encode([]rune{r}) {
		escapes += fmt.Sprintf(`\u%04x`, unit)
	}
	return escapes
}
