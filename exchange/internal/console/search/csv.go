package search

import (
	"cmp"
	"encoding/csv"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

// writeCSV writes rows for a spreadsheet, in the page's language. The byte order mark tells Excel that it is UTF-8.
func writeCSV(w io.Writer, r *web.Request, rows []view.Row) error {
	if _, err := io.WriteString(w, "\uFEFF"); err != nil {
		return err
	}
	out := csv.NewWriter(w)
	out.UseCRLF = true
	var header []string
	for _, key := range []string{"col.index", "csv.time", "col.kind", "csv.result", "entry.requester",
		"filter.unit", "col.operator", "entry.supervisor", "entry.holder", "col.subject", "col.alias", "col.item",
		"entry.fields", "col.purpose", "col.basis", "entry.case", "col.outcome", "filter.reason", "viewing.by",
		"viewing.action", "csv.note", "entry.id"} {
		header = append(header, r.T(key))
	}
	_ = out.Write(header) // Error reports a failure
	names, purposes := memoize(r.Name), memoize(r.Purpose)
	word := func(family, code string) string {
		if code == "" {
			return ""
		}
		return r.T(family + "." + code)
	}
	for _, row := range rows {
		var fields, reasons []string
		for _, f := range row.Fields {
			fields = append(fields, f.Title)
		}
		for _, reason := range row.Reasons {
			reasons = append(reasons, string(reason.Code))
		}
		viewer, action, note := "", "", word("row", row.Missing())
		if v := row.Viewing; v != nil {
			viewer, action, note = v.By, view.Action(r, v), describeRead(r, v)
		}
		if row.Deferred.Local != "" {
			note = r.T("entry.deferred") + " " + row.Deferred.Local
		}
		record := []string{strconv.FormatUint(row.Index, 10), row.When.Local}
		for _, cell := range []string{word("kind", row.Kind), word("result", row.Result),
			names(cmp.Or(row.Requester, row.Author)), string(row.Unit), string(row.Operator), string(row.Supervisor),
			names(row.Holder), row.Subject, row.Alias, row.Title, strings.Join(fields,
				r.T("comma")), purposes(row.Purpose),
			word("basis", row.Basis), string(row.Case), word("outcome", row.Outcome), strings.Join(reasons,
				" "), viewer,
			action, note, row.Entry} {
			record = append(record, textCell(cell))
		}
		_ = out.Write(record)
	}
	out.Flush()
	return out.Error()
}

func describeRead(r *web.Request, v *exchange.Viewing) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(v.For)) {
		parts = append(parts, r.T("filter."+name)+" "+view.Parameter(r, name, v.For[name]))
	}
	return strings.Join(parts, "; ")
}

// convertible matches text that a spreadsheet would turn into a number, a date or a truth value.
var convertible = regexp.MustCompile(
	`(?i)^([\p{Nd}.(¥￥$]|(true|false)$|` +
		`(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(uary|ruary|ch|il|e|y|ust|t|tember|ober|ember)?[-/ ]?\d)`)

// textCell makes a spreadsheet keep a cell as text. An apostrophe disables a formula; a tab at the end, which is not
// displayed, keeps a case number such as 000123 or 2026-12 as it is.
func textCell(text string) string {
	visible := strings.TrimLeftFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) })
	first, _ := utf8.DecodeRuneInString(visible)
	switch {
	case strings.ContainsRune("=+-@＝＋－＠", first) || visible != text:
		return "'" + text
	case convertible.MatchString(text):
		return text + "\t"
	}
	return text
}

func memoize[K exchange.Dept | exchange.Purpose](name func(K) string) func(K) string {
	known := map[K]string{"": ""}
	return func(key K) string {
		if _, ok := known[key]; !ok {
			known[key] = name(key)
		}
		return known[key]
	}
}
