package source_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
)

// paidIn returns a row of each of n other people in each period.
func paidIn(n int, periods ...string) (rows string) {
	for _, period := range periods {
		for i := range n {
			rows += fmt.Sprintf("%s,%s,1\n", numbered(i), period)
		}
	}
	return rows
}

func TestPeriodsThatTheDataLacks(t *testing.T) {
	t.Parallel()
	const allowEmpty = "contract: {columns: {月份: {allow_empty: true}}}"
	summer := paidIn(12, "2026-06", "202607", "2026年8月")
	for name, c := range map[string]struct {
		rows, options string
		want          map[string]string // by period, for somebody without rows; it is November 2026
	}{
		"before and after": {rows: summer, want: map[string]string{"2026-06/2026-08": "", "2026-05/2026-08": incomplete,
			"2026-06/2026-09": incomplete, "2025-01/2025-03": incomplete, "2026-11/2026-12": ""}},
		"the present month": {rows: paidIn(12, "2026-10"), want: map[string]string{"2026-10/2026-11": ""}},
		"in between": {rows: paidIn(12, "2026-06", "2026-08"),
			want: map[string]string{"2026-06/2026-08": incomplete, "2026-08/2026-08": ""}},
		"paid in advance": {rows: summer + paidIn(1, "2026-09", "2026-10"),
			want: map[string]string{"2026-08/2026-09": incomplete}},
		"a quiet month":  {rows: summer + paidIn(2, "2026-09"), want: map[string]string{"2026-08/2026-09": ""}},
		"rare events":    {rows: paidIn(3, "2026-06", "2026-08"), want: map[string]string{"2025-01/2026-10": ""}},
		"declared":       {rows: summer, options: allowEmpty, want: map[string]string{"2025-01/2026-10": ""}},
		"years":          {rows: paidIn(12, "2023", "2024年"), want: map[string]string{"2024": "", "2025": incomplete}},
		"part of a year": {rows: paidIn(12, "2025-01", "2025-02"), want: map[string]string{"2025": incomplete}},
		"once a year": {rows: paidIn(12, "2024-12", "2025-12"),
			want: map[string]string{"2023": incomplete, "2024": "", "2025": ""}},
	} {
		t.Run(name, func(t *testing.T) {
			h, item := newHolder(t), payments()
			for period := range c.want {
				_, item.Params[0].Type, _ = exchange.ParsePeriod(period)
			}
			h.export("号码,月份,金额\n" + c.rows)
			h.attachList(h.config("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
				"fields: {month: 月份, amount: 金额}, %s}}}", h.dir, marriage, c.options), item)
			for period, want := range c.want {
				h.wantRows(item, idNone, period, want)
			}
		})
	}
}

func TestListIsNotCutAtTheEndOfTheData(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.export("号码,月份,金额\n" + paidIn(12, "2026-06", "2026-07"))
	h.attachListExport(payments())
	h.checkCoverage()
}

// checkCoverage is what holds of twelve people's payments in June and July 2026, in any source.
func (h *holder) checkCoverage() {
	h.t.Helper()
	h.wantRows(payments(), numbered(0), "2026-06/2026-07", "2026-06=1 2026-07=1")
	h.wantRows(payments(), numbered(0), "2026-06/2026-08", incomplete)
	if got := fmt.Sprint(h.Reports()[0].Uncovered); !strings.Contains(got, "covers 2026-06/2026-07,") {
		h.t.Errorf("the report says %s", got)
	}
}

func TestKindOfSubjectThatTheSourceLacks(t *testing.T) {
	t.Parallel()
	company := exchange.Subject{Kind: exchange.Organisation, ID: "91990100MA1A000220"}
	for _, list := range []bool{true, false} {
		h := newHomes(t)
		h.item.About = []exchange.SubjectKind{exchange.Person, exchange.Organisation}
		if !list {
			h.item.Rows = nil
		}
		h.openExport(homesHeader+otherHomes(3, ""), "")
		fetch := func(s exchange.Subject) (err error) {
			permit := permitField(t, "zhujian", "minzheng", marriage, "cert")
			if list {
				_, _, err = h.FetchRows(t.Context(), permit, h.item, s)
			} else {
				_, err = h.Fetch(t.Context(), permit, s)
			}
			return err
		}
		if err := fetch(company); !errors.Is(err, source.ErrIncomplete) {
			t.Errorf("list %t: an organisation gets %v", list, err)
		}
		if err := fetch(person(idNone)); err != nil && !errors.Is(err, source.ErrNoRecord) {
			t.Errorf("list %t: a person gets %v", list, err)
		}
		if got := h.Reports()[0].Uncovered; len(got) != 1 {
			t.Errorf("list %t: the report says %v", list, got)
		}
	}
}
