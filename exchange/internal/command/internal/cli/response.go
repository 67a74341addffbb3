package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
)

// JSONField returns one field of a JSON object. A string is unquoted.
func JSONField(answer []byte, name string) ([]byte, error) {
	var all map[string]json.RawMessage
	if err := json.Unmarshal(answer, &all); err != nil {
		return nil, exchange.Errorf("--get %s: %w", name, err)
	}
	value, ok := all[name]
	if !ok { // the answer itself may name people, and errors end up in logs
		return nil, exchange.Errorf("the response has no field %q; available fields: %s", name,
			strings.Join(slices.Sorted(maps.Keys(all)), ", "))
	}
	var text string
	if json.Unmarshal(value, &text) == nil {
		return []byte(text), nil
	}
	return value, nil
}

// Decoded returns a function that decodes a response and prints it for people.
func Decoded[T any](table func(*cobra.Command, io.Writer, T)) func(*cobra.Command, []byte) error {
	return func(cmd *cobra.Command, response []byte) error {
		var v T
		if err := json.Unmarshal(response, &v); err != nil {
			return err
		}
		return Show(cmd, json.RawMessage(response), func(w io.Writer) { table(cmd, w, v) })
	}
}

// lines are those of a text for people, in which nothing speaks to their terminal.
func lines(text string) []string {
	list := strings.Split(text, "\n")
	for i := range list {
		list[i] = Visible(list[i])
	}
	return list
}

// PrintFields prints a JSON value, one field per line and in the original order.
func PrintFields(w io.Writer, name string, value json.RawMessage) {
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	first, err := d.Token()
	if err != nil {
		return // it was valid before
	}
	if _, list := first.(json.Delim); !list {
		text := fmt.Sprint(first)
		if t, err := time.Parse(time.RFC3339, text); err == nil {
			text = t.Local().Format(time.RFC3339Nano)
		}
		fmt.Fprintf(w, "%s\t%s\n", Visible(name), strings.Join(lines(text), "\n\t"))
		return
	}
	for d.More() {
		under := name
		if first == json.Delim('{') {
			key, err := d.Token()
			if err != nil {
				return
			}
			under = strings.TrimPrefix(name+"."+fmt.Sprint(key), ".")
		}
		var v json.RawMessage
		if err := d.Decode(&v); err != nil {
			return
		}
		PrintFields(w, under, v)
	}
}
