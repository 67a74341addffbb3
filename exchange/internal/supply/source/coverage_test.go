package source_test

import (
	"errors"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestPeriodsThatTheDataLacks(t *testing.T) {
	t.Parallel()
	const allowEmpty = "contract: {columns: {月份: {allow_empty: true}}}"
	summer := PaidIn(12, "2026-06", "202607", "2026年8月")
	for name, c := range map[string]struct {
		rows, options string
		want          map[string]string // by period, for somebody without rows; it is November 2026
	}{
		"before and after": {rows: summer, want: map[string]string{"2026-06/2026-08": "", "2026-05/2026-08": Incomplete,
			"2026-06/2026-09": Incomplete, "2025-01/2025-03": Incomplete, "2026-11/2026-12": ""}},
		"the present month": {rows: PaidIn(12, "2026-10"), want: map[string]string{"2026-10/2026-11": ""}},
		"in between": {rows: PaidIn(12, "2026-06", "2026-08"),
			want: map[string]string{"2026-06/2026-08": Incomplete, "2026-08/2026-08": ""}},
		"paid in advance": {rows: summer + PaidIn(1, "2026-09", "2026-10"),
			want: map[string]string{"2026-08/2026-09": Incomplete}},
		"a quiet month":  {rows: summer + PaidIn(2, "2026-09"), want: map[string]string{"2026-08/2026-09": ""}},
		"rare events":    {rows: PaidIn(3, "2026-06", "2026-08"), want: map[string]string{"2025-01/2026-10": ""}},
		"declared":       {rows: summer, options: allowEmpty, want: map[string]string{"2025-01/2026-10": ""}},
		"years":          {rows: PaidIn(12, "2023", "2024年"), want: map[string]string{"2024": "", "2025": Incomplete}},
		"part of a year": {rows: PaidIn(12, "2025-01", "2025-02"), want: map[string]string{"2025": Incomplete}},
		"once a year": {rows: PaidIn(12, "2024-12", "2025-12"),
			want: map[string]string{"2023": Incomplete, "2024": "", "2025": ""}},
	} {
		t.Run(name, func(t *testing.T) {
			h, item := NewHolder(t), Payments()
			for period := range c.want {
				_, item.Params[0].Type, _ = exchange.ParsePeriod(period)
			}
			h.Export("号码,月份,金额\n" + c.rows)
			h.AttachList(h.Config("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
				"fields: {month: 月份, amount: 金额}, %s}}}", h.Dir, Marriage, c.options), item)
			for period, want := range c.want {
				h.WantRows(item, IDNone, period, want)
			}
		})
	}
}

func TestListIsNotCutAtTheEndOfTheData(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Export("号码,月份,金额\n" + PaidIn(12, "2026-06", "2026-07"))
	attachListExport(h, Payments())
	h.CheckCoverage()
}

func TestKindOfSubjectThatTheSourceLacks(t *testing.T) {
	t.Parallel()
	company := exchange.Subject{Kind: exchange.Organisation, ID: "91990100MA1A000220"}
	for _, list := range []bool{true, false} {
		h := NewHomes(t)
		h.Item.About = []exchange.SubjectKind{exchange.Person, exchange.Organisation}
		if !list {
			h.Item.Rows = nil
		}
		h.OpenExport(HomesHeader+OtherHomes(3, ""), "")
		fetch := func(s exchange.Subject) (err error) {
			permit := PermitField(t, "zhujian", "minzheng", Marriage, "cert")
			if list {
				_, _, err = h.FetchRows(t.Context(), permit, h.Item, s)
			} else {
				_, err = h.Fetch(t.Context(), permit, s)
			}
			return err
		}
		if err := fetch(company); !errors.Is(err, source.ErrIncomplete) {
			t.Errorf("list %t: an organisation gets %v", list, err)
		}
		if err := fetch(Person(IDNone)); err != nil && !errors.Is(err, source.ErrNoRecord) {
			t.Errorf("list %t: a person gets %v", list, err)
		}
		if got := h.Reports()[0].Uncovered; len(got) != 1 {
			t.Errorf("list %t: the report says %v", list, got)
		}
	}
}
