package endpoint

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
)

func invalid(place, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer(place),
		Msg: fmt.Sprintf(format, args...), Hint: "correct the call and send it again; nothing was released"}
}

// bad reports a value that the call has sent.
func (c *Call) bad(name, cause string) error {
	return invalid(c.places[name], "%s %s %s", title(name), describe(c.places[name]), cause)
}

// require reports a missing value, and says where to send it.
func (c *Call) require(name string) error {
	if c.values[name] != "" {
		return nil
	}
	var places []string
	if place := pointer(c.places[name]); place != "" {
		places = append(places, describe(place))
	}
	if slices.Contains(headerValues(), name) {
		places = append(places, describe(headerOf(name)))
	}
	return invalid(c.places[name], "%s is missing: send it %s", title(name), strings.Join(places, ", or "))
}

// NotConsent reports that the call names another kind of legal basis than its endpoint has.
func (c *Call) NotConsent() error {
	return c.bad(authority, "names a legal basis that is not a consent")
}

// title returns what a person calls the value of a placeholder.
func title(name string) string {
	kind, rest, _ := strings.Cut(name, ".")
	switch {
	case name == subjectName:
		return "the subject's name"
	case name == subject:
		return "the subject's number"
	case name == authority:
		return "the authority (the id of a consent)"
	case kind+"." == paramPrefix:
		return "the parameter " + rest
	case kind+"." == expectPrefix:
		return "the value to compare with " + rest
	case kind+"." == echoPrefix:
		return "the value " + rest
	}
	return "the " + name
}

func describe(place string) string {
	if pointer(place) == "" {
		return "in the header " + place
	}
	return "at " + place + " in the body"
}

// pointer returns a place if it is in the body.
func pointer(place string) string {
	if strings.HasPrefix(place, "/") {
		return place
	}
	return ""
}

// decodeHeader reads a value that may have Chinese characters, as case numbers do. Some clients can send those only
// percent-encoded, and others send them as they are, in UTF-8 or GBK. No valid value has a percent sign of its own.
func decodeHeader(text string) string {
	if decoded, err := url.PathUnescape(text); err == nil {
		text = decoded
	}
	if !utf8.ValidString(text) {
		text, _ = simplifiedchinese.GB18030.NewDecoder().String(text) // invalid bytes become U+FFFD, which is refused
	}
	return text
}
