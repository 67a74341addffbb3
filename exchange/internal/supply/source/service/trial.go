package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// TrialRequest is a lookup that an operator makes to test the mapping of a service's item.
type TrialRequest struct {
	Item     exchange.Item
	ID, Name string
	Params   exchange.Params
	// Response, if not nil, is a saved response body that is mapped instead. Then nothing is sent, and ID is optional.
	Response []byte
	// ShowValues puts the response's values in the result. Otherwise only their form is there.
	ShowValues bool
}

// TrialOutcome is what a trial's responses amount to.
type TrialOutcome string

// The outcomes.
const (
	TrialRecord   TrialOutcome = "record"
	TrialNoRecord TrialOutcome = "no_record"
	TrialFailed   TrialOutcome = "failed" // also if only one field cannot be converted
)

// Trial shows how a service's responses were mapped.
type Trial struct {
	Item    exchange.Item `json:"item"`
	Outcome TrialOutcome  `json:"outcome"`
	Error   string        `json:"error,omitempty"`
	Pages   int           `json:"pages"` // responses that could be parsed
	AsOf    time.Time     `json:"asOf,omitzero"`
	// Masked is true if each digit of a value is replaced by 9, each ASCII letter by x, and anything outside ASCII
	// by *.
	Masked bool `json:"masked"`
	// Conditions are evaluated on the last response.
	Conditions []TrialCondition `json:"conditions"`
	Rows       [][]TrialField   `json:"rows"`
	// Warning is that of the item's Report.
	Warning string `json:"warning,omitempty"`
	// Profile covers only these rows.
	Profile *quality.Profile `json:"profile,omitempty"`
}

// TrialCondition is one path of none, found or wrong_name.
type TrialCondition struct {
	Key   string `json:"key"`
	Path  string `json:"path"`
	Want  string `json:"want"`
	Got   string `json:"got"`
	Equal bool   `json:"equal"`
}

// TrialField is one field of a record.
type TrialField struct {
	Field  exchange.Field `json:"field"`
	Path   string         `json:"path"`
	Absent bool           `json:"absent,omitempty"`
	Raw    string         `json:"raw"`
	Value  string         `json:"value"`
	Error  string         `json:"error,omitempty"`
	Err    error          `json:"-"` // the error whose text Error is
}

// Sample returns the values of each record at a path in a saved response, by their paths in the record.
func (s *Config) Sample(saved []byte, record string) (rows []map[string]string, err error) {
	res, err := parseResponse(http.StatusOK, saved, s.Encoding)
	if err != nil {
		return nil, err
	}
	found, err := (&endpoint{Item: Item{Record: record}}).rowsOf(res)
	for i, row := range found {
		rows = append(rows, map[string]string{})
		row.value.Leaves("", rows[i])
	}
	return rows, err
}

// Try makes one lookup, and shows its mapping.
func (w *Client) Try(ctx context.Context, r TrialRequest) (Trial, error) {
	e := w.items[r.Item]
	subject := normalize.Subject(exchange.Subject{Kind: e.item.SubjectKind, ID: r.ID}, e.item.Population)
	if e.item.SubjectKind == exchange.Person {
		subject = normalize.ParseSubject(r.ID, e.item.Population)
	}
	if bad := subject.Check(e.item.Population); bad != nil && (r.Response == nil || r.ID != "") &&
		!slices.Contains(e.item.IssuedCodes, subject.ID) {
		return Trial{}, bad
	}
	if bad := e.item.CheckParams(r.Params); bad != nil && r.Response == nil {
		return Trial{}, bad
	}
	t := trial{e: e,
		Trial: Trial{Item: r.Item, Masked: !r.ShowValues, Conditions: []TrialCondition{}, Rows: [][]TrialField{}}}
	t.Warning = e.warning()
	in, _ := newInputs(lookup.WithParams(lookup.WithName(ctx, r.Name), r.Params), e, subject.Key(), w.clock())
	var last response
	rows, asOf, err := e.collect(in, func(in inputs) (res response, err error) {
		switch {
		case r.Response == nil:
			res, err = w.send(ctx, e, in)
		case t.Pages == 0 || in.pastEnd:
			res, err = parseResponse(http.StatusOK, r.Response, w.encoding)
			err = w.refusal(e, res, true, err)
		default:
			err = errors.New("the saved response is not the last page")
		}
		if res.status != 0 && !in.pastEnd && (err == nil || errors.Is(err, source.ErrResponse)) {
			last, t.Pages = res, t.Pages+1
		}
		return res, err
	})
	if t.AsOf = asOf; t.Pages > 0 {
		t.addConditions(last.body)
	}
	if err != nil && !errors.Is(err, source.ErrNoRecord) && e.Paging != nil {
		rows, _ = e.rowsOf(last) // an unfinished page still shows its mapping
	}
	for _, row := range rows {
		err = cmp.Or(err, t.addRow(row, in.id))
	}
	if err == nil {
		t.records, err = e.item.RecordsInForce(t.records)
		t.Profile = e.profileOf(rows)
		if err == nil && len(t.records) == 0 {
			err = source.ErrNoRecord
		}
	}
	if err == nil || errors.Is(err, source.ErrNoRecord) {
		err = cmp.Or(e.checkPagingStated(len(rows)), err)
	}
	switch {
	case err == nil:
		t.Outcome = TrialRecord
	case errors.Is(err, source.ErrNoRecord):
		t.Outcome = TrialNoRecord
	default:
		t.Outcome, t.Error = TrialFailed, err.Error()
	}
	return t.Trial, nil
}

// ProfileOf measures one subject's rows.
func (e *endpoint) profileOf(rows []responseRow) *quality.Profile {
	present := map[string]string{}
	for _, r := range rows {
		for _, path := range e.dataPaths(r) {
			present[path] = ""
		}
	}
	if e.Subject != "" {
		present[e.Subject] = ""
	}
	for path := range e.item.Contract.Columns {
		present[path] = ""
	}
	var header []source.Column
	for _, path := range slices.Sorted(maps.Keys(present)) {
		// objects can be keyed by identifiers
		if normalize.FindIDs(e.item.SubjectKind, path, e.item.Population) == nil {
			header = append(header, source.Column{Name: path, Declared: path == e.Subject})
		}
	}
	var table [][]string
	for _, r := range rows {
		var cells []string
		for _, c := range header {
			v, _, _ := r.get(c.Name)
			text, _ := v.Text()
			cells = append(cells, text)
		}
		table = append(table, cells)
	}
	return e.item.ProfileOf(header, table)
}

// trial builds a Trial.
type trial struct {
	Trial
	e       *endpoint
	records []source.Record
}

func (t *trial) addConditions(body document.Value) {
	all := map[string]document.Condition{"none": t.e.none, "found": t.e.found, "wrong_name": t.e.wrongName}
	for _, key := range slices.Sorted(maps.Keys(all)) {
		for _, path := range slices.Sorted(maps.Keys(all[key])) {
			c := TrialCondition{Key: key, Path: path, Want: all[key][path], Got: document.Absent}
			v, found, err := body.Get(path)
			switch _, single := v.Text(); {
			case err != nil:
				c.Got = "(" + err.Error() + ")"
			case !found:
				c.Equal = c.Want == document.Absent
			case v.Literal() == c.Want:
				c.Got, c.Equal = c.Want, true
			case single:
				c.Got = t.mask(v.Literal())
			default:
				c.Got = "(...)"
			}
			t.Conditions = append(t.Conditions, c)
		}
	}
}

// addRow returns the error that a request for all fields would get.
func (t *trial) addRow(row responseRow, id string) error {
	found, rowErr := t.e.read(row, id)
	if rowErr == nil && id != "" {
		rowErr = t.e.item.CheckOwners(found, id)
	} else if rowErr == nil && !t.e.SubjectOmitted && t.e.item.ParseID(found.Subject).State != normalize.Valid {
		rowErr = fmt.Errorf("%w: there is no valid identifier at %s", source.ErrMapping, t.e.Subject)
	}
	var fields []TrialField
	for _, f := range t.e.item.Fields {
		raw, present, err := t.e.cell(row, f.Name)
		shown := TrialField{Field: f.Name, Path: t.e.Fields[f.Name], Absent: !present, Raw: t.mask(raw)}
		if err == nil {
			value, bad := t.e.item.Convert(f, t.e.standardValue(f, raw))
			if shown.Value = t.mask(value); bad != nil {
				err = bad
			}
		}
		if err != nil {
			shown.Err, shown.Error, rowErr = err, err.Error(), cmp.Or(rowErr, fmt.Errorf("%s: %w", f.Name, err))
		}
		fields = append(fields, shown)
	}
	t.Rows = append(t.Rows, fields)
	t.records = append(t.records, found)
	return rowErr
}

func (t *trial) mask(value string) string {
	if !t.Masked {
		return value
	}
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsNumber(r):
			return '9'
		case r > unicode.MaxASCII:
			return '*'
		case unicode.IsLetter(r):
			return 'x'
		}
		return r
	}, value)
}
