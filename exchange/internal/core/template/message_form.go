package template

import (
	"errors"
	"net/url"
	"strings"
)

// form parses name=value&name=value. A field without its value is left out.
func (p *parser) form() (*Message, error) {
	root := span{to: len(p.text)}
	from := 0
	for field := range strings.SplitSeq(p.text, "&") {
		name, text, ok := strings.Cut(field, "=")
		if !ok || name == "" || strings.ContainsAny(name, "{} \r\n") {
			return nil, errors.New("it is not JSON, XML or a form such as sfzh={subject}&type=1")
		}
		whole := span{from: max(from-1, 0), to: from + len(field)} // with the & before it
		value := span{from: from + len(name) + 1, to: whole.to}
		if decoded, err := url.QueryUnescape(text); err == nil && slotPattern.MatchString(decoded) {
			text = decoded
		}
		found, err := p.value(&value, text, p.formValue)
		if err != nil {
			return nil, err
		} else if found {
			whole.inner = []span{value}
			whole.dropsWith = value.slot
			root.inner = append(root.inner, whole)
		}
		from = whole.to + 1
	}
	return &Message{Syntax: URLEncoded, Charset: p.Charset, text: p.text, root: root}, nil
}

// formValue refuses a character that the form's character set lacks, because a form has no other way to write it.
func (p *parser) formValue(value string) (string, bool) {
	escaped, _ := queryEscaper(p.Charset)(value)
	return escaped, p.withinCharset(value, xmlReference) == value
}
