package template

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const jsonType = "application/json"

// Body parses a JSON or XML document. A placeholder must be a whole string, number, element text or attribute value.
// An encoding in the XML declaration replaces charset.
func Body(text, charset string) (Template, error) {
	if trimmed := strings.TrimSpace(text); strings.HasPrefix(trimmed, "<") {
		return xmlBody(trimmed, charset)
	}
	return jsonBody(text, charset)
}

// ContentType returns the Content-Type of a body or form.
func (t Template) ContentType() string {
	if t.mediaType == jsonType && t.charset == "" {
		return jsonType
	}
	return t.mediaType + "; charset=" + cmp.Or(t.charset, "utf-8")
}

var (
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	integer    = regexp.MustCompile(`^(?:0|[1-9][0-9]*)$`)
)

func jsonBody(text, charset string) (Template, error) {
	quoted := jsonString.FindAllStringIndex(text, -1)
	parts, err := split(text, func(from, to int) (escaper, error) {
		i := slices.IndexFunc(quoted, func(s []int) bool { return s[0] < from && to < s[1] })
		if i >= 0 {
			return wholeValue(text[from:to], quoted[i][0] == from-1 && quoted[i][1] == to+1, escapeJSON)
		} else if text[from:to] == "{subject}" {
			return nil, errors.New(`write "{subject}" in quotes`)
		}
		return func(s string) (string, bool) { return s, integer.MatchString(s) }, nil
	})
	t := Template{parts: parts, mediaType: jsonType, charset: charset}
	sample, _ := t.Text(func(Placeholder) (string, error) { return "0", nil })
	if err == nil && !json.Valid([]byte(sample)) {
		err = errors.New("it is neither JSON nor XML")
	}
	return t, err
}

func escapeJSON(s string) (string, bool) {
	quoted, _ := json.Marshal(s) // cannot fail for a string
	return string(quoted[1 : len(quoted)-1]), utf8.ValidString(s)
}

// xmlToken is the extent of a token in the template, with the texts or attribute values that it has.
type xmlToken struct {
	from, to int
	values   []string
}

var xmlEncoding = regexp.MustCompile(`^<\?xml[^>]*encoding\s*=\s*["']([\w-]+)`)

// declaredCharset returns the encoding in an XML declaration, or otherwise charset.
func declaredCharset(text, charset string) (string, error) {
	m := xmlEncoding.FindStringSubmatch(text)
	switch {
	case m == nil:
		return charset, nil
	case strings.EqualFold(m[1], "utf-8"):
		return "", nil
	case strings.HasPrefix(strings.ToLower(m[1]), "gb"):
		return m[1], nil
	}
	return "", errors.New("the XML declaration must name UTF-8, GBK or GB18030")
}

// newXMLDecoder reads a template, which is in UTF-8 whatever it declares.
func newXMLDecoder(text string) *xml.Decoder {
	dec := xml.NewDecoder(strings.NewReader(text))
	dec.CharsetReader = func(_ string, utf8 io.Reader) (io.Reader, error) { return utf8, nil }
	return dec
}

func xmlBody(text, charset string) (t Template, err error) {
	t = Template{mediaType: "text/xml"}
	if t.charset, err = declaredCharset(text, charset); err != nil {
		return t, err
	}
	dec := newXMLDecoder(text)
	var tokens []xmlToken
	for from := 0; from < len(text); from = int(dec.InputOffset()) {
		token, err := dec.Token()
		if err != nil {
			return t, err
		}
		found := xmlToken{from: from, to: int(dec.InputOffset())}
		switch token := token.(type) {
		case xml.CharData:
			found.values = []string{strings.TrimSpace(string(token))}
		case xml.StartElement:
			if token.Name.Space == SOAP12Namespace {
				t.mediaType = "application/soap+xml"
			}
			for _, a := range token.Attr {
				found.values = append(found.values, a.Value)
			}
		}
		tokens = append(tokens, found)
	}
	for err == nil { // the end of an empty element, then EOF or an element that is not closed
		_, err = dec.Token()
	}
	if err != io.EOF {
		return t, fmt.Errorf("the XML is incomplete: %w", err)
	}
	t.parts, err = split(text, func(from, to int) (escaper, error) {
		token, escape := tokens[slices.IndexFunc(tokens, func(t xmlToken) bool { return from < t.to })], escapeXML
		if strings.HasPrefix(text[token.from:], "<![CDATA[") {
			escape = escapeCDATA
		}
		return wholeValue(text[from:to], slices.Contains(token.values, text[from:to]), escape)
	})
	return t, err
}

func escapeXML(s string) (string, bool) {
	var out strings.Builder
	_ = xml.EscapeText(&out, []byte(s)) // a Builder does not fail
	// EscapeText replaces the characters that XML does not allow.
	return out.String(), !strings.Contains(out.String(), "\ufffd")
}

func escapeCDATA(s string) (string, bool) {
	_, ok := escapeXML(s)
	return strings.NewReplacer("]]>", "]]]]><![CDATA[>", "\r", "]]>&#xD;<![CDATA[").Replace(s), ok
}
