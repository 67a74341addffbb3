// Package rowname writes and reads the row of a list that a person's correction request is about.
package rowname

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"

	"xinqiao/exchange"
)

const prefix = "row "

// A Row names one row of a list by the values that a person saw in it. It is empty if a request names no row.
//
// It travels at the start of the request's text, as in `row {"month":"2026-03"}: too low`. So every node and every
// calling system that shows the text also shows the row.
type Row map[exchange.Field]string

// Before returns a request's text with the row at its start.
func (r Row) Before(text string) (string, error) {
	if len(r) == 0 {
		return text, nil
	}
	values, err := json.Marshal(r, json.Deterministic(true))
	return strings.TrimSpace(prefix + string(values) + ": " + text), err
}

// Cut is the reverse of Before.
func Cut(wish string) (row Row, text string) {
	rest, ok := strings.CutPrefix(wish, prefix)
	if !ok {
		return nil, wish
	}
	decoder := jsontext.NewDecoder(strings.NewReader(rest))
	if err := json.UnmarshalDecode(decoder, &row); err != nil || len(row) == 0 {
		return nil, wish
	}
	text, ok = strings.CutPrefix(rest[decoder.InputOffset():], ":")
	if !ok {
		return nil, wish
	}
	return row, strings.TrimSpace(text)
}
