package source

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

var (
	yearForm  = regexp.MustCompile(`^([0-9]{4})(?:年|年度)?$`)
	monthForm = regexp.MustCompile(`^([0-9]{4})(?:([0-9]{2})|[-/]([0-9]{1,2})|\.([0-9]{2})|年([0-9]{1,2})月份?)$`)
)

// param returns the parameter that selects by a field.
func (m *Mapping) param(field exchange.Field) (exchange.Param, bool) {
	i := slices.IndexFunc(m.Params, func(p exchange.Param) bool { return p.Field == field })
	if i < 0 {
		return exchange.Param{}, false
	}
	return m.Params[i], true
}

// period converts the cell by which a parameter selects rows. A field of type code becomes a year (2025) or a month
// (2025-03). 2025.1 is refused: a spreadsheet writes October in that way.
func (m *Mapping) period(p exchange.Param, f exchange.CatalogueField, raw string) (string, *normalize.Error) {
	text := strings.Trim(strings.Join(strings.Fields(width.Fold.String(normalize.Text(raw))), ""), `="'`)
	year, month := yearForm.FindStringSubmatch(text), monthForm.FindStringSubmatch(text)
	value, err := m.columns[f.Name].Value(raw)
	switch {
	case f.Type == "date":
	case year != nil && p.Type == exchange.ParamYear:
		value, err = year[1], nil
	case f.Type == "number":
	case month != nil:
		number := "0" + strings.Join(month[2:], "")
		value, err = month[1]+"-"+number[len(number)-2:], nil
	case normalize.IsNoEnd(raw): // not a month
	default: // a workbook stores a month as its first day
		if value, err = m.CellFormat.Value(exchange.CatalogueField{Type: "date"}, raw); err == nil && value != "" {
			value = value[:len("2006-01")]
		}
	}
	if _, ok := exchange.PeriodOf(value); err == nil && ok {
		return value, nil
	}
	if bad, ok := err.(*normalize.Error); ok && f.Type == "date" {
		return "", bad
	}
	cause := exchange.Messagef("parameter %s cannot read the row's year or month", p.Name)
	return "", &normalize.Error{Cause: cause.Error(), CauseKey: cause,
		Remedy: "write a year as 2025, a month as 2025-03 or 202503, and a date as 2025-03-17"}
}
