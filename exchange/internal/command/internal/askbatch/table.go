package askbatch

import (
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/tableinput"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/table"
)

// WithParams sets the parameters in each request. Other parameters of a request stay.
func WithParams(bodies []json.RawMessage, params exchange.Params) error {
	if len(params) == 0 {
		return nil
	}
	for i, body := range bodies {
		var request map[string]json.RawMessage
		own := map[string]any{}
		err := json.Unmarshal(body, &request)
		if given := request["params"]; err == nil && given != nil && string(given) != "null" {
			err = json.Unmarshal(given, &own)
		}
		if err != nil || request == nil {
			return exchange.Errorf("request %d: it or its params is not a JSON object", i+1)
		}
		for name, value := range params {
			own[name] = value
		}
		if request["params"], err = json.Marshal(own); err != nil {
			return err
		}
		if bodies[i], err = json.Marshal(request); err != nil {
			return err
		}
	}
	return nil
}

// Request is one request of a batch.
type Request struct {
	Body json.RawMessage
	duty json.RawMessage // to be registered before, for the question to rest on; nil for none
}

var placeholder = regexp.MustCompile(`\{[^{}]+\}`)

// EachRow returns the question of a file for each row of a table: {name} in one of its texts is the
// cell in the column of that name.
func EachRow(cmd *cobra.Command, templates []json.RawMessage, data []byte) (list []json.RawMessage, err error) {
	if len(templates) != 1 {
		return nil, exchange.Errorf("found %d requests, but --table needs exactly one as the template", len(templates))
	}
	var template any
	if err := json.Unmarshal(templates[0], &template); err != nil {
		return nil, err
	}
	columns := map[string]int{}
	fillTemplate(template, func(name string) string {
		columns[name] = 0
		return ""
	})
	names := slices.Sorted(maps.Keys(columns))
	r, err := tableinput.Open(data, names)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	for _, name := range names {
		if columns[name], err = r.Index(name); err != nil {
			return nil, err
		}
		for i, other := range r.Columns() { // Index prefers an exact match, but users do not see padding
			if i != columns[name] && normalize.Trim(other) == name {
				return nil, exchange.Errorf("column %q appears twice: rename one of them", name)
			}
		}
	}
	err = tableinput.ForEachRow(cmd, r, func(row table.Row) error {
		cell := func(name string) string { return normalize.Text(row.Cells[columns[name]]) }
		body, err := json.Marshal(fillTemplate(template, cell))
		list = append(list, body)
		return errors.Join(row.Err, err)
	})
	if err == nil && len(list) == 0 {
		err = errors.New("the table has no data rows")
	}
	return list, err
}

// fillTemplate returns a copy of a JSON value with its placeholders replaced. It omits fields that become empty.
func fillTemplate(v any, cell func(column string) string) any {
	switch v := v.(type) {
	case string:
		return placeholder.ReplaceAllStringFunc(v, func(p string) string { return cell(p[1 : len(p)-1]) })
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = fillTemplate(v[i], cell)
		}
		return list
	case map[string]any:
		object := map[string]any{}
		for name, field := range v {
			if filled := fillTemplate(field, cell); filled != "" {
				object[name] = filled
			}
		}
		return object
	}
	return v
}

// WithDuties has each question rest on a statutory duty of its own, if a file describes one. What it
// does not say of the duty follows from the question.
func WithDuties(bodies []json.RawMessage, file string) (list []Request, err error) {
	if file == "" {
		for _, body := range bodies {
			list = append(list, Request{Body: body})
		}
		return list, nil
	}
	said := map[string]any{}
	text, err := fileio.ReadTextFile(file)
	if err == nil {
		err = json.Unmarshal(text, &said)
	}
	if err != nil {
		return nil, cli.Hint(exchange.Errorf("read the --duty file: %w", err),
			`write {"statutes": [{"act": "…", "article": "…", "duty": "…"}], "notAfter": "…"}`)
	}
	for i, body := range bodies {
		duty, err := DutyOf(body, said)
		if err != nil {
			return nil, exchange.Errorf("request %d: %w", i+1, err)
		}
		list = append(list, Request{body, duty})
	}
	return list, nil
}

// DutyOf returns the statutory duty for a request. The fields in said override those derived from the request.
func DutyOf(body json.RawMessage, said map[string]any) (json.RawMessage, error) {
	var q struct {
		Holder, Item, Purpose, Matter, Case string
		Subject, Params                     any
		Fields                              []struct{ Field, Mode, Predicate string }
	}
	if err := json.Unmarshal(body, &q); err != nil {
		return nil, err
	}
	views := []map[string]string{}
	for _, f := range q.Fields {
		v := map[string]string{"item": q.Item, "field": f.Field, "mode": f.Mode}
		if f.Predicate != "" {
			v["predicate"] = f.Predicate
		}
		views = append(views, v)
	}
	duty := map[string]any{"provider": q.Holder, "subject": q.Subject, "matter": q.Matter, "case": q.Case, "purposes": []string{q.Purpose}, "views": views, "maxReads": 1}
	if q.Params != nil {
		duty["params"] = map[string]any{q.Item: q.Params}
	}
	normalize.DeleteNulls(said)
	maps.Copy(duty, said)
	return json.Marshal(duty)
}

// withLegalBasis returns a question with the id of an authority record, as the API returned that.
func withLegalBasis(body, record []byte) ([]byte, error) {
	var q map[string]json.RawMessage
	id, err := cli.JSONField(record, "id")
	if err == nil {
		err = json.Unmarshal(body, &q)
	}
	if err != nil {
		return nil, err
	}
	if q["authority"], err = json.Marshal(string(id)); err != nil {
		return nil, err
	}
	return json.Marshal(q)
}
