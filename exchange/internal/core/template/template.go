// Package template builds HTTP messages and their parts from texts with placeholders such as {subject}. It escapes each
// value for the place where it lands. Errors never quote a value.
package template

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// ValueError reports a value that cannot be written where its placeholder is.
type ValueError struct{ Name string }

// Error names the placeholder.
func (e ValueError) Error() string {
	return "the value of {" + e.Name + "} cannot be sent in its place"
}

// Placeholder is {Name} or {Name:Format}.
type Placeholder struct{ Name, Format string }

// Values returns the value of a placeholder.
type Values func(Placeholder) (string, error)

// Template is a parsed text. It is immutable.
type Template struct {
	parts     []part
	mediaType string // of a body
	charset   string // empty for UTF-8; any other is written as GB 18030
}

// part is literal text, or a placeholder if escape is set.
type part struct {
	text string
	Placeholder
	escape escaper
}

// An escaper reports false for a value that it cannot represent.
type escaper func(value string) (string, bool)

var placeholder = regexp.MustCompile(`\{([a-z][A-Za-z_]*(?:\.[\w.-]+)?)(?::([^{}"<>]*))?\}`)

// split cuts text at its placeholders. place returns the escaper for text[from:to], or nil if that is literal text.
func split(text string, place func(from, to int) (escaper, error)) (parts []part, err error) {
	done := 0
	for _, m := range placeholder.FindAllStringIndex(text, -1) {
		escape, err := place(m[0], m[1])
		if err != nil {
			return nil, err
		} else if escape != nil {
			name, format, _ := strings.Cut(text[m[0]+1:m[1]-1], ":")
			parts = append(parts, part{text: text[done:m[0]]},
				part{Placeholder: Placeholder{name, format}, escape: escape})
			done = m[1]
		}
	}
	return append(parts, part{text: text[done:]}), nil
}

// Path parses the path and query of a URL.
func Path(text, charset string) (Template, error) {
	if _, err := url.ParseRequestURI(placeholder.ReplaceAllString(text, "x")); err != nil ||
		!strings.HasPrefix(text, "/") || strings.Contains(text, "#") {
		return Template{}, errors.New("want /PATH or /PATH?QUERY")
	}
	parts, err := split(text, func(from, _ int) (escaper, error) {
		if strings.Contains(text[:from], "?") {
			return queryEscaper(charset), nil
		}
		// Servers and proxies decode a path before they resolve it, so escaping these characters is not enough.
		return func(s string) (string, bool) {
			return url.PathEscape(encode(s, charset)), !strings.ContainsAny(s, `/\`) && strings.Trim(s, ".") != ""
		}, nil
	})
	unsafe := regexp.MustCompile(`[^!-~]+`)
	for i, p := range parts {
		parts[i].text = unsafe.ReplaceAllStringFunc(p.text, func(s string) string {
			return url.PathEscape(encode(s, charset))
		})
	}
	return Template{parts: parts}, err
}

func queryEscaper(charset string) escaper {
	return func(s string) (string, bool) {
		return strings.ReplaceAll(url.QueryEscape(encode(s, charset)), "+", "%20"), true
	}
}

// Header parses the value of a header.
func Header(text string) (Template, error) {
	if strings.ContainsFunc(text, unicode.IsControl) {
		return Template{}, errors.New("the value has a control character")
	}
	parts, err := split(text, func(int, int) (escaper, error) {
		return func(s string) (string, bool) { return s, !strings.ContainsFunc(s, unicode.IsControl) }, nil
	})
	return Template{parts: parts}, err
}

// Plain parses a text that needs no escaping.
func Plain(text string) Template {
	parts, _ := split(text, func(int, int) (escaper, error) {
		return func(s string) (string, bool) { return s, true }, nil
	})
	return Template{parts: parts}
}

// Form parses the fields of a URL-encoded form. A placeholder must be the whole value of a field.
func Form(fields map[string]string, charset string) (Template, error) {
	t, escape := Template{mediaType: "application/x-www-form-urlencoded", charset: charset}, queryEscaper(charset)
	for i, name := range slices.Sorted(maps.Keys(fields)) {
		text := fields[name]
		parts, err := split(text, func(from, to int) (escaper, error) {
			return wholeValue(text[from:to], to-from == len(text), escape)
		})
		if err != nil {
			return Template{}, err
		}
		for j := range parts {
			parts[j].text, _ = escape(parts[j].text)
		}
		name, _ = escape(name)
		if i > 0 {
			name = "&" + name
		}
		t.parts = append(append(t.parts, part{text: name + "="}), parts...)
	}
	return t, nil
}

// wholeValue returns escape for a placeholder that is a whole value. A longer text could be SQL or another document,
// whose escaping is unknown. There, {word} is literal text, as in GraphQL, and any other placeholder is an error.
func wholeValue(found string, whole bool, escape escaper) (escaper, error) {
	name, _, _ := strings.Cut(strings.Trim(found, "{}"), ":")
	switch {
	case whole:
		return escape, nil
	case name == "subject" || strings.Contains(name, "."):
		return nil, fmt.Errorf("{%s} must be a whole value: put a nested document under embed", name)
	}
	return nil, nil
}

// Text fills in the values.
func (t Template) Text(values Values) (string, error) {
	var out strings.Builder
	for _, p := range t.parts {
		if out.WriteString(p.text); p.escape == nil {
			continue
		}
		value, err := values(p.Placeholder)
		if err != nil {
			return "", err
		}
		escaped, ok := p.escape(value)
		if !ok {
			return "", ValueError{p.Name}
		}
		out.WriteString(escaped)
	}
	return out.String(), nil
}

// Bytes is Text in the template's character set.
func (t Template) Bytes(values Values) ([]byte, error) {
	text, err := t.Text(values)
	return []byte(encode(text, t.charset)), err
}

// PlainText returns the Content-Type and the bytes of a text in a character set.
func PlainText(text, charset string) (contentType string, body []byte) {
	return Template{mediaType: "text/plain", charset: charset}.ContentType(), []byte(encode(text, charset))
}

func encode(text, charset string) string {
	if charset != "" {
		text, _ = simplifiedchinese.GB18030.NewEncoder().String(text) // it covers all of Unicode
	}
	return text
}
