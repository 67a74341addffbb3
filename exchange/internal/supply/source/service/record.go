package service

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// responseRow is one record and the response that it is in.
type responseRow struct{ value, response document.Value }

func (r responseRow) get(path string) (document.Value, bool, error) {
	if path, absolute := strings.CutPrefix(path, "$/"); absolute {
		return r.response.Get("/" + path)
	}
	return r.value.Get(path)
}

// checkFields compares the mapping with the catalogue.
func (e *endpoint) checkFields() error {
	if (e.Subject == "") != e.SubjectOmitted {
		return errors.New("set either subject, or subject_omitted if responses do not repeat the identifier")
	}
	for _, f := range e.item.Fields {
		if e.Fields[f.Name] == "" {
			return fmt.Errorf("fields has no %s", f.Name)
		}
	}
	for _, name := range slices.Concat(slices.Collect(maps.Keys(e.Fields)), e.Optional, e.Milliseconds) {
		if f, ok := e.item.Field(name); !ok {
			return fmt.Errorf("the catalogue has no field %s", name)
		} else if f.Type != "date" && slices.Contains(e.Milliseconds, name) {
			return fmt.Errorf("milliseconds: %s is not a date", name)
		}
	}
	if len(e.wrongName) > 0 && !e.request.uses["subject.name"] {
		return errors.New("wrong_name needs {subject.name} in the request")
	}
	return nil
}

// WrongNameWarning is the Report.Warning of an item that sends the subject's name and has no wrong_name.
const WrongNameWarning = `absence cannot be certified: the request sends {subject.name}, so "no record" could be ` +
	"due to a wrong name; set wrong_name under the item"

// confusesWrongName reports whether the service's "no record" may only mean that the name was wrong.
func (e *endpoint) confusesWrongName() bool {
	return e.request.uses["subject.name"] && len(e.wrongName) == 0
}

func (e *endpoint) warning() string {
	if e.confusesWrongName() {
		return WrongNameWarning
	}
	return ""
}

// Report implements source.Reporter.
func (w *Client) Report(item exchange.Item) quality.Report {
	e := w.items[item]
	r := quality.Report{Warning: e.warning(), Checks: e.checks()}
	if doubts := e.doubts(); doubts != nil {
		r.Profile = &quality.Profile{Declared: e.item.Contract.Declared, Doubts: doubts}
	}
	return r
}

// doubts returns the open questions that the paths alone raise. Only a lookup shows the values.
func (e *endpoint) doubts() (doubts []*exchange.Message) {
	c := &e.item.Contract
	if c.ForeignSubject {
		doubts = append(doubts, source.DoubtAboutSubject(e.Subject, e.Subject))
	}
	paths := slices.Concat(c.FieldColumns, e.Ignore, c.Filters)
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		rule := e.item.RuleOf(path)
		if path != "*" && (len(rule.Open) > 0 || rule.Kind.MayEndRows() && len(rule.Counts)+len(rule.Ends) == 0) {
			doubts = append(doubts, exchange.Messagef("With which values of %s does a record count? A record whose "+
				"value is not known to be harmless gets no answer until the item's contract says so.", path))
		}
	}
	return doubts
}

// rowsOf returns the records of a response, which may be none.
func (e *endpoint) rowsOf(r response) (rows []responseRow, err error) {
	list, _, err := r.body.Get(e.Record)
	if err == nil {
		list, err = openRecord(list)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: record %q: %w", source.ErrResponse, e.Record, err)
	}
	if text, single := list.Text(); single && strings.TrimSpace(text) == "" && !list.IsObject() {
		return nil, nil
	}
	for _, value := range list.Elements() {
		if value, err = openRecord(value); err != nil || !value.IsObject() {
			return nil, fmt.Errorf("%w: there is no record at %q, and none does not match", source.ErrResponse,
				e.Record)
		}
		rows = append(rows, responseRow{value, r.body})
	}
	return rows, nil
}

// openRecord opens a record or list that is sent as text. An XML element with attributes may be the record itself.
func openRecord(v document.Value) (document.Value, error) {
	opened, err := v.Open()
	if err != nil && v.IsObject() {
		return v, nil
	}
	return opened, err
}

// read maps one record. id is the requested identifier.
func (e *endpoint) read(row responseRow, id string) (source.Record, error) {
	found := source.Record{Subject: id, Values: map[exchange.Field]string{}}
	if err := e.checkUnmapped(row); err != nil {
		return found, err
	}
	blank := true
	for _, f := range e.item.Fields {
		raw, _, err := e.cell(row, f.Name)
		if err != nil {
			return found, fmt.Errorf("%w: %s: %w", source.ErrMapping, e.Fields[f.Name], err)
		}
		found.Values[f.Name], blank = e.standardValue(f, raw), blank && strings.TrimSpace(raw) == ""
	}
	for _, path := range e.item.OtherSubjects {
		other, _, _ := row.get(path)
		found.Others = append(found.Others, other.Literal())
	}
	found.Status = e.statusOf(row)
	found.BirthDate = e.birthDateIn(row)
	if !e.SubjectOmitted {
		subject, _, err := row.get(e.Subject)
		if errors.Is(err, document.ErrReference) {
			return found, fmt.Errorf("%w: %s: %w", source.ErrResponse, e.Subject, err)
		}
		found.Subject, _ = subject.Text()
	} else if blank {
		return found, fmt.Errorf("%w: the record has no value, and none does not match", source.ErrResponse)
	}
	return found, nil
}

// StatusOf says whether a record counts. One whose status cannot be read is undeclared.
func (e *endpoint) statusOf(row responseRow) source.RowStatus {
	status, _ := e.item.StatusOf(e.dataPaths(row), func(path string) (string, bool) {
		v, present, err := row.get(path)
		text, single := v.Text()
		return text, err == nil && single && (present || slices.Contains(e.item.Contract.Filters, path))
	})
	return status
}

// dataPaths returns the paths of a record's fields and other values, without those that say how the call went.
func (e *endpoint) dataPaths(row responseRow) []string {
	leaves := map[string]string{}
	row.value.Leaves("", leaves)
	mapped := e.item.Contract.FieldColumns
	named := slices.Concat(mapped, slices.Collect(maps.Keys(e.item.Contract.Columns)), []string{e.Subject})
	for _, condition := range []document.Condition{e.none, e.found, e.wrongName} {
		for path := range condition {
			named = append(named, strings.TrimPrefix(path, e.Record))
		}
	}
	for _, path := range named {
		delete(leaves, "/"+strings.TrimPrefix(path, "/"))
	}
	inList := func(path, _ string) bool { return strings.Contains(path, "*") } // which is about something else
	maps.DeleteFunc(leaves, inList)
	return slices.AppendSeq(slices.Clone(mapped), maps.Keys(leaves))
}

// cell returns a field's value as the service wrote it.
func (e *endpoint) cell(row responseRow, field exchange.Field) (raw string, present bool, err error) {
	v, present, err := row.get(e.Fields[field])
	raw, single := v.Text()
	if f, _ := e.item.Field(field); !single && f.Type == "date" {
		if m := jacksonDate.FindStringSubmatch(v.Literal()); m != nil {
			return strings.Join(m[1:], "-"), true, nil
		}
	}
	switch {
	case errors.Is(err, document.ErrReference):
		return normalize.Unresolved, true, nil
	case err != nil:
		return "", false, err
	case !present && !slices.Contains(e.Optional, field):
		return "", false, &normalize.Error{Cause: "it is missing",
			Remedy: "correct the path, or list the field under optional"}
	case !single:
		return "", true, &normalize.Error{Cause: "it is an object or a list",
			Remedy: "extend the path to a single value, or add /*"}
	}
	return raw, present, nil
}

var (
	jacksonDate = regexp.MustCompile(`^\[(\d{4}),(\d\d?),(\d\d?)(?:,\d+){0,4}\]$`)
	// double matches a floating-point number as programs print it, with all of its digits.
	double = regexp.MustCompile(`^-?(?:\d(?:\.\d{1,16})?[Ee][-+]?\d{1,3}|[\d.]{18,21})$`)
)

// standardValue rewrites a floating-point number or a time in milliseconds to a form that the shared conversion reads.
// Unlike a spreadsheet, a service does not round a number for display.
func (e *endpoint) standardValue(f exchange.CatalogueField, raw string) string {
	text := strings.TrimSpace(raw)
	if ms, err := strconv.ParseInt(text, 10, 64); err == nil && slices.Contains(e.Milliseconds, f.Name) {
		return fromMilliseconds(ms, e.item.CellFormat.Zone)
	}
	if f.Type == "number" && double.MatchString(text) {
		v, err := strconv.ParseFloat(text, 64)
		exact := strings.ContainsAny(text, "Ee") || strconv.FormatFloat(v, 'f', -1, 64) == text
		if _, unread := normalize.Number(text); unread != nil && err == nil && exact {
			return source.DoubleText(v)
		}
	}
	return raw
}

// fromMilliseconds refuses a number that is more likely a time in seconds or a date's digits, unless it is a midnight.
func fromMilliseconds(ms int64, zone *time.Location) string {
	if ms == 0 { // a zero date
		return ""
	}
	t := time.UnixMilli(ms)
	midnight := func(t time.Time) bool { return t.Format("150405.000") == "000000.000" }
	digits, err := time.Parse("200601021504", strconv.FormatInt(ms, 10))
	doubtful := max(ms, -ms) < 1<<32 || err == nil && digits.Year() >= 1900 && digits.Year() < 2100
	if doubtful && !midnight(t.UTC()) && !midnight(t.In(zone)) {
		return normalize.NotMillis
	}
	return t.UTC().Format(time.RFC3339)
}

// checkUnmapped refuses a record with a field that the configuration does not name.
func (e *endpoint) checkUnmapped(row responseRow) error {
	if slices.Contains(e.Ignore, "*") {
		return nil
	}
	path := row.value.Unmapped(slices.Concat(slices.Collect(maps.Values(e.Fields)), e.Ignore, e.item.OtherSubjects,
		slices.Collect(maps.Keys(e.item.Contract.Columns)), []string{e.Subject, strings.TrimPrefix(e.AsOf, e.Record)}))
	if path == "" {
		return nil
	} else if strings.ContainsAny(path, "0123456789") { // objects can be keyed by people's numbers
		path = "whose name has digits"
	}
	return fmt.Errorf(`%w: the record has a member %s: name it in fields or in ignore, or set ignore: ["*"]`,
		source.ErrMapping, path)
}

// birthDateIn returns a record's birth date, if the item reports those.
func (e *endpoint) birthDateIn(row responseRow) string {
	if !e.item.ReportsBirthDates() {
		return ""
	}
	leaves := map[string]string{}
	row.value.Leaves("", leaves)
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		if e.item.HasBirthDates(path) && !strings.Contains(path, "*") { // a nested list is about something else
			return leaves[path]
		}
	}
	return ""
}
