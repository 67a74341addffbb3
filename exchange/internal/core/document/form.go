package document

import (
	"errors"
	"net/url"
)

// ParseForm reads a URL-encoded form as an object. A name that occurs several times has a list.
func ParseForm(raw []byte, charset string) (Value, error) {
	fields, err := url.ParseQuery(trim(string(raw)))
	if err != nil {
		return Value{}, errors.New("the form is malformed: percent-encode each % and ; in its values")
	}
	form := &element{}
	for name, values := range fields {
		if name, err = decode([]byte(name), charset); err != nil {
			return Value{}, err
		}
		for _, value := range values {
			if value, err = decode([]byte(value), charset); err != nil {
				return Value{}, err
			}
			form.add(name, value)
		}
	}
	if form.Fields == nil {
		return Value{}, errors.New("the body is empty")
	}
	return Value{form.Fields, charset}, nil
}
