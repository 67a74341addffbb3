package disputed

import (
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/material"
)

func contributions() exchange.CatalogueItem {
	return exchange.CatalogueItem{Rows: &exchange.RowSpec{Key: "month"}, NameField: "name",
		Fields: []exchange.CatalogueField{{Name: "month"}, {Name: "amount", Type: "text"}, {Name: "name"}},
		Params: []exchange.Param{{Name: "months", Field: "month"}}}
}

// readingOf takes rows such as "jan=100 feb=200".
func readingOf(field exchange.Field, rows string) reading {
	r := reading{item: contributions()}
	for text := range strings.FieldsSeq(rows) {
		month, amount, _ := strings.Cut(text, "=")
		row := material.Row{Fields: []material.FieldValue{{Field: "month", Value: month},
			{Field: "amount", Value: amount}}}
		value, _ := row.Value(field)
		r.rows = append(r.rows, row)
		r.Cells = append(r.Cells, cell{Row: gm.Emmansun().Sum([]byte(month)),
			Value: gm.Emmansun().Sum([]byte(value))})
	}
	return r
}

func TestWhatCorrectsAList(t *testing.T) {
	for name, c := range map[string]struct {
		field   exchange.Field
		counted bool
		now     string
		want    bool
	}{
		"unchanged":                {"amount", false, "jan=1 feb=9", false},
		"sorted":                   {"amount", false, "feb=9 jan=1", false},
		"a new month":              {"amount", false, "jan=1 feb=9 mar=1", false},
		"the months roll on":       {"amount", false, "feb=9 mar=1", false},
		"a value is edited":        {"amount", false, "jan=1 feb=2", true},
		"a row is deleted":         {"amount", false, "jan=1", true},
		"a key is edited":          {"month", false, "jan=1 mar=9", true},
		"a count grows":            {"amount", true, "jan=1 feb=9 mar=1", true},
		"a row is still missing":   {"", false, "jan=2", false},
		"the missing row is added": {"", false, "jan=1 feb=9 mar=1", true},
	} {
		wrong := readingOf(c.field, "jan=1 feb=9").Snapshot
		dispute := Case{Query: Query{Field: c.field}, Wrong: &wrong, Proposed: "1", Counted: c.counted}
		if got := readingOf(c.field, c.now).corrects(dispute); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestOnlyTheNamedRowCorrects(t *testing.T) {
	q := Query{Field: "amount", Row: map[exchange.Field]string{"month": "feb"}}
	wrong := readingOf(q.Field, "jan=1 feb=9")
	for i, row := range wrong.rows {
		wrong.Cells[i].Named = q.names(row)
	}
	for now, want := range map[string]bool{"jan=2 feb=9": false, "feb=9": false, "jan=1 feb=2": true, "jan=1": true} {
		if got := readingOf(q.Field, now).corrects(Case{Query: q, Wrong: &wrong.Snapshot}); got != want {
			t.Errorf("%s: %t", now, got)
		}
	}
}

func TestWhichRequestsAreAffected(t *testing.T) {
	const disputed, later = "2026-01/2026-06", "2026-07/2026-12"
	sum := exchange.View{Field: "amount", Mode: exchange.Predicate, Predicate: "sum(amount)>=1"}
	for name, c := range map[string]struct {
		field        exchange.Field
		view         exchange.View
		months, name string
		want         bool
	}{
		"a total":                    {"amount", sum, "2026-06/2026-08", "", true},
		"another period":             {"amount", sum, later, "", false},
		"another field":              {"name", sum, disputed, "", false},
		"the name is compared":       {"name", sum, disputed, "测一", true},
		"a missing row":              {"", sum, disputed, "", true},
		"the field selects the rows": {"month", sum, later, "", true},
	} {
		q := Query{Field: c.field, Params: exchange.Params{"months": disputed}}
		req := decision.Request{Views: []exchange.View{c.view}, Params: exchange.Params{"months": c.months},
			SubjectName: c.name}
		if got := q.affects(contributions(), &req); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
