package document

import (
	"encoding/json"
	"errors"
	"strings"
)

// parseJSON keeps numbers as they are written. It refuses duplicate names: another reader could take the other value.
func parseJSON(text string) (any, error) {
	if !json.Valid([]byte(text)) { // which also bounds the depth
		return nil, errors.New("the JSON is malformed or truncated")
	}
	dec := json.NewDecoder(strings.NewReader(text))
	dec.UseNumber()
	return jsonValue(dec)
}

func jsonValue(dec *json.Decoder) (any, error) {
	token, err := dec.Token()
	if err != nil {
		return nil, err
	}
	switch token {
	case json.Delim('['):
		list := []any{}
		for dec.More() {
			v, err := jsonValue(dec)
			if err != nil {
				return nil, err
			}
			list = append(list, v)
		}
		_, err = dec.Token()
		return list, err
	case json.Delim('{'):
		object := map[string]any{}
		for dec.More() {
			name, err := dec.Token()
			if err != nil {
				return nil, err
			}
			if _, twice := object[name.(string)]; twice {
				return nil, errors.New("a JSON object has two fields of one name")
			}
			if object[name.(string)], err = jsonValue(dec); err != nil {
				return nil, err
			}
		}
		_, err = dec.Token()
		return object, err
	}
	return token, nil
}
