package source

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/reading"
)

// ReportsBirthDates reports whether the holder needs the birth dates of a column that is no field. It compares them
// with the date that a request states beside a passport or a permit. A row about several people does not say whose it
// is.
func (m *Mapping) ReportsBirthDates() bool {
	isBirthDate := func(f exchange.CatalogueField) bool { return reading.IsBirthDate(f.Title) }
	isField := slices.ContainsFunc(m.Fields, isBirthDate)
	return m.Identification != nil && len(m.OtherSubjects) == 0 && !m.IsMatch() && !isField
}

// HasBirthDates goes by a column's name, unless the title of its field says whose date it is.
func (m *Mapping) HasBirthDates(name string) bool {
	at := slices.IndexFunc(m.Contract.FieldColumns, func(mapped string) bool { return sameName(mapped, name) })
	return reading.IsBirthDate(name) && (at < 0 || !birthTitle.MatchString(m.Fields[at].Title))
}

// BirthDateColumn returns the position of the column that ReportsBirthDates is about, or -1.
func (m *Mapping) BirthDateColumn(header []Column) int {
	if !m.ReportsBirthDates() {
		return -1
	}
	return slices.IndexFunc(header, func(c Column) bool { return m.HasBirthDates(c.Name) })
}

// NoteBirthDates passes the records' birth dates to the request.
func (m *Mapping) NoteBirthDates(ctx context.Context, records []Record) {
	origin := lookup.OriginOf(ctx)
	for _, r := range records {
		if r.BirthDate == "" {
			continue
		}
		date, err := m.CellFormat.Column(exchange.CatalogueField{Type: "date"}).Value(r.BirthDate)
		if err != nil {
			date = lookup.UnreadableDate
		}
		origin.BirthDates = append(origin.BirthDates, date)
	}
}
