package source

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/reading"
)

// reportsBirthDates reports whether the holder needs the birth dates of a column that is no field. It compares them
// with the date that a request states beside a passport or a permit. A row about several people does not say whose it
// is.
func (m *mapping) reportsBirthDates() bool {
	isBirthDate := func(f exchange.CatalogueField) bool { return reading.IsBirthDate(f.Title) }
	isField := slices.ContainsFunc(m.Fields, isBirthDate)
	return m.documents != nil && len(m.otherSubjects) == 0 && !m.IsMatch() && !isField
}

// hasBirthDates goes by a column's name, unless the title of its field says whose date it is.
func (m *mapping) hasBirthDates(name string) bool {
	at := slices.IndexFunc(m.contract.fieldColumns, func(mapped string) bool { return sameName(mapped, name) })
	return reading.IsBirthDate(name) && (at < 0 || !birthTitle.MatchString(m.Fields[at].Title))
}

// birthDateColumn returns the position of the column that reportsBirthDates is about, or -1.
func (m *mapping) birthDateColumn(header []column) int {
	if !m.reportsBirthDates() {
		return -1
	}
	return slices.IndexFunc(header, func(c column) bool { return m.hasBirthDates(c.name) })
}

// noteBirthDates passes the records' birth dates to the request.
func (m *mapping) noteBirthDates(ctx context.Context, records []record) {
	origin := lookup.OriginOf(ctx)
	for _, r := range records {
		if r.birthDate == "" {
			continue
		}
		date, err := m.format.Column(exchange.CatalogueField{Type: "date"}).Value(r.birthDate)
		if err != nil {
			date = lookup.UnreadableDate
		}
		origin.BirthDates = append(origin.BirthDates, date)
	}
}
