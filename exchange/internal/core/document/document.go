// Package document parses a message in JSON, XML or a form, and selects values in it by path. Errors never quote the
// message.
package document

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
	utf16 "golang.org/x/text/encoding/unicode"

	"xinqiao/exchange/internal/core/normalize"
)

// Value is a document or a part of one. The zero value is null.
type Value struct {
	v       any    // what encoding/json decodes into an any, with json.Number, or an *element
	charset string // of the response, which documents in base64 inherit
}

// Parse reads JSON or XML, whichever raw is. charset is the declared one in any spelling, or empty.
func Parse(raw []byte, charset string) (Value, error) {
	text, err := decode(raw, charset)
	if err != nil {
		return Value{}, err
	}
	v, err := parse(text)
	return Value{v, charset}, err
}

func parse(text string) (any, error) {
	switch text = trim(text); {
	case text == "":
		return nil, errors.New("the body is empty")
	case text[0] == '<':
		return parseXML(text)
	case strings.Contains(`{["`, text[:1]):
		return parseJSON(text)
	}
	return nil, errors.New("the content is neither JSON nor XML")
}

func trim(text string) string { return strings.Trim(text, "\ufeff \t\r\n") }

var declaresGB = regexp.MustCompile(`(?i)^\s*<\?xml[^>]*encoding\s*=\s*["']gb`)

// decode converts raw to UTF-8. It takes GB 18030, which includes GBK, only where that is declared. A declaration is
// overruled only if the content cannot be in that encoding.
func decode(raw []byte, charset string) (string, error) {
	if bytes.HasPrefix(raw, []byte{0xff, 0xfe}) || bytes.HasPrefix(raw, []byte{0xfe, 0xff}) {
		text, err := utf16.UTF16(utf16.BigEndian, utf16.ExpectBOM).NewDecoder().Bytes(raw)
		return string(text), err
	}
	charset = strings.ToLower(charset)
	gb := strings.HasPrefix(charset, "gb") || declaresGB.Match(raw)
	switch {
	case utf8.Valid(raw) && (!gb || strings.HasPrefix(charset, "utf") || normalize.MislabelledUTF8(raw)):
		return string(raw), nil
	case !gb:
		return "", errors.New("the content is not UTF-8: if it is GBK, set encoding: gbk")
	}
	// Invalid bytes become U+FFFD, which the value conversion refuses.
	text, err := simplifiedchinese.GB18030.NewDecoder().Bytes(raw)
	return string(text), err
}

// Open returns the document that a text holds: JSON or XML, as it is or in base64. Any other value is returned as it
// is, and so is a blank text.
func (v Value) Open() (Value, error) {
	text, ok := v.v.(string)
	if e, is := v.v.(*element); is && !e.Parent {
		text, ok = e.Text, true
	}
	switch text = trim(text); {
	case !ok || text == "":
		return v, nil
	case strings.Contains("{[<", text[:1]):
		inner, err := parse(text)
		return Value{inner, v.charset}, err
	}
	compact := strings.TrimRight(strings.Join(strings.Fields(text), ""), "=")
	raw, err := base64.RawStdEncoding.DecodeString(strings.NewReplacer("-", "+", "_", "/").Replace(compact))
	if err != nil {
		return Value{}, errors.New("the text is neither JSON, XML nor base64")
	}
	return Parse(raw, v.charset)
}

// Text returns a single value as it is written, and "" for null. It reports false for an object or a list.
func (v Value) Text() (string, bool) {
	switch x := v.v.(type) {
	case nil:
		return "", true
	case string:
		return x, true
	case json.Number:
		return x.String(), true
	case bool:
		return strconv.FormatBool(x), true
	case *element:
		return x.Text, !x.Parent
	}
	return "", false
}

// Literal returns the form in which a condition states v: a text as it is, and anything else as compact JSON.
func (v Value) Literal() string {
	if _, xml := v.v.(*element); xml {
		if text, ok := v.Text(); ok {
			return trim(text)
		}
	} else if text, ok := v.v.(string); ok {
		return text
	}
	return v.Content()
}

// Content returns a text that is equal for two values only if all their fields and attributes are.
func (v Value) Content() string {
	raw, _ := json.Marshal(v.v) // the parsers produce only types that it can encode
	return string(raw)
}

// ErrReference reports a value that a serialiser has replaced with a pointer to another place.
var ErrReference = errors.New("the value is an unresolved reference: have the service write out each value in full")

// isReference recognises the references of fastjson, Json.NET, SOAP encoding, XStream and WCF.
func (v Value) isReference() (found bool) {
	if text, _ := v.Text(); trim(text) != "" {
		return false
	}
	for name := range v.fields() {
		switch strings.ToLower(name) {
		case "$ref", "@href", "@ref", "@idref", "@refid", "@reference":
			found = true
		case "$type", "@type", "@class":
		default:
			return false
		}
	}
	return found
}

// IsObject reports whether v has fields: it is a JSON object, or an XML element with children or attributes.
func (v Value) IsObject() bool { return v.fields() != nil }

func (v Value) fields() map[string]any {
	if e, ok := v.v.(*element); ok {
		return e.Fields
	}
	object, _ := v.v.(map[string]any)
	return object
}

// Elements returns the elements of a list. Any other value is a list of one, as XML cannot tell the two apart.
func (v Value) Elements() []Value {
	list, ok := v.v.([]any)
	if !ok {
		return []Value{v}
	}
	elements := make([]Value, len(list))
	for i, element := range list {
		elements[i] = Value{element, v.charset}
	}
	return elements
}
