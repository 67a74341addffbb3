package endpoint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/template"
)

// A Record has the values of an endpoint's fields by name: a text, a bool, or nil for a missing value.
type Record = map[string]any

// Records returns what an allowed answer has released. For a list, record has only the totals.
func (e *Endpoint) Records(a exchange.Answer) (record Record, rows []Record, err error) {
	inRows := func(name string) bool { return a.Rows != nil && e.perRow(name) }
	record, err = e.record(a.Fields, func(name string) bool { return !inRows(name) })
	if a.Rows != nil {
		rows = make([]Record, len(a.Rows))
	}
	for i := 0; i < len(a.Rows) && err == nil; i++ {
		rows[i], err = e.record(a.Rows[i].Fields, inRows)
	}
	return record, rows, err
}

func (e *Endpoint) record(fields []exchange.Disclosed, wanted func(name string) bool) (Record, error) {
	record := Record{}
	for _, name := range e.names {
		if !wanted(name) {
			continue
		}
		view := e.views[name]
		i := slices.IndexFunc(fields, func(f exchange.Disclosed) bool { return f.View == view })
		switch {
		case i < 0: // unknown is neither a missing value nor false
			return nil, e.misfit("the holder's response lacks the field " + name)
		case !isText(view):
			record[name] = fields[i].Holds
		case fields[i].Value == "":
			record[name] = nil
		default:
			record[name] = fields[i].Value
		}
	}
	return record, nil
}

// misfit reports a recorded response that the endpoint cannot pass on truthfully.
func (e *Endpoint) misfit(cause string) error {
	return &exchange.Error{Kind: exchange.Internal, Code: exchange.CodeEndpoint, Op: "endpoint " + e.Name, Msg: cause}
}

// A Message is a response in the caller's own format.
type Message struct {
	ContentType string
	Body        []byte
}

// HasTemplates reports whether the responses are in the caller's own format.
func (e *Endpoint) HasTemplates() bool { return e.allowed != nil }

// Respond writes an answer that is allowed, or says that there is no record, with the endpoint's templates.
func (c *Call) Respond(a exchange.Answer) (Message, error) {
	e := c.endpoint
	data := responseData{call: c, answer: a}
	if a.Outcome == exchange.NoRecord {
		return e.fill(e.noRecord, data)
	}
	var err error
	if data.record, data.rows, err = e.Records(a); err != nil {
		return Message{}, err
	}
	if e.blankIsNoRecord && data.isBlank() {
		return Message{}, e.misfit("the record has no values, and its response would look like that for no record")
	}
	return e.fill(e.allowed, data)
}

func (e *Endpoint) fill(m *template.Message, data template.Data) (Message, error) {
	body, err := m.Bytes(data)
	if unfit := (template.ValueError{}); errors.As(err, &unfit) {
		err = e.misfit(fmt.Sprintf("the value of {%s} does not fit its place in the template: it is not the date "+
			"or number that is wanted there, or has a character that the format or the encoding lacks", unfit.Name))
	}
	return Message{ContentType: m.ContentType(), Body: body}, err
}

// checkEchoes finds a value of the call that a response cannot repeat, before anything is recorded.
func (c *Call) checkEchoes() error {
	e := c.endpoint
	if e.allowed == nil {
		return nil
	}
	for _, m := range []*template.Message{e.allowed, e.noRecord} {
		_, err := m.Bytes(echoes{c})
		if unfit := (template.ValueError{}); errors.As(err, &unfit) {
			return c.bad(unfit.Name, "cannot be repeated in the response, where it must be a number or in GBK")
		}
	}
	return nil
}

// echoes fills only the placeholders that repeat the call.
type echoes struct{ call *Call }

func (echoes) Rows() int { return 1 }

func (d echoes) Value(s template.Slot, _ int) (string, error) {
	if d.call.endpoint.isField(s) {
		return "", nil
	}
	return d.call.values[s.Name], nil
}

// responseData fills the templates allowed and no_record.
type responseData struct {
	call   *Call
	answer exchange.Answer
	record Record
	rows   []Record // nil unless the item is a list
}

// Rows counts a single record as one row, because old services often return it in a list.
func (d responseData) Rows() int {
	if d.rows == nil && d.answer.Outcome == exchange.Allowed {
		return 1
	}
	return len(d.rows)
}

// isBlank reports a record, or a row, in which the template shows no value. An empty list is not blank: it does mean
// that there is no record.
func (d responseData) isBlank() bool {
	slots := d.call.endpoint.allowed.Slots
	blank := func(r Record) bool {
		return !slices.ContainsFunc(slots, func(s template.Slot) bool { return r[s.Name] != nil })
	}
	return blank(d.record) && d.Rows() > 0 && !slices.ContainsFunc(d.rows, func(r Record) bool { return !blank(r) })
}

func (d responseData) Value(s template.Slot, row int) (string, error) {
	e := d.call.endpoint
	switch {
	case d.record != nil && e.isField(s):
		return d.field(s, row)
	case s.Name == exchangeID:
		return d.answer.ID, nil
	case s.Name == rowCount:
		return strconv.Itoa(d.Rows()), nil
	case s.Name == dataTime && !d.answer.AsOf.IsZero():
		return template.FormatTime(d.answer.AsOf.In(exchange.Zone()), cmp.Or(s.Format, "yyyy-MM-dd HH:mm:ss"))
	}
	return d.call.values[s.Name], nil
}

func (d responseData) field(s template.Slot, row int) (string, error) {
	e := d.call.endpoint
	value := d.record[s.Name]
	if d.rows != nil && e.perRow(s.Name) {
		if row < 0 {
			return "", e.misfit(fmt.Sprintf("the item is a list, but {%s} is not in a part that repeats", s.Name))
		}
		value = d.rows[row][s.Name]
	}
	switch value := value.(type) {
	case bool:
		yes, no := truths(s.Format)
		if value {
			return yes, nil
		}
		return no, nil
	case string:
		return formatValue(s, value)
	}
	return "", nil
}

func formatValue(s template.Slot, value string) (string, error) {
	if s.Format == "" {
		return value, nil
	}
	day, err := time.Parse(time.DateOnly, value)
	if err != nil {
		return "", template.ValueError{Name: s.Name}
	}
	return template.FormatTime(day, s.Format)
}
