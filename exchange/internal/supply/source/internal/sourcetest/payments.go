package sourcetest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/policy"
)

// Values in the tests of lists.
const (
	FirstQuarter = "2025-01/2025-03"
	TooManyRows  = string(exchange.DenyRows)
	// IDShort is stored under both its long and its short number.
	IDShort = "990102196503030040"
)

// Payments is a list of at most three months.
func Payments() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: Marriage, Holder: "minzheng", Version: 1,
		Rows:   &exchange.RowSpec{Key: "month", Max: 3},
		Fields: []exchange.CatalogueField{{Name: "month", Type: "code"}, {Name: "amount", Type: "number"}},
		Params: []exchange.Param{{Name: "months", Type: exchange.ParamMonths, Field: "month"}}}
}

// PaymentRows are what every source in these tests holds.
func PaymentRows() [][]string {
	return [][]string{
		{IDA, "202502", "20.5"}, {IDA, "2025-01", "10"}, {IDA, "2025年3月", "30"}, {IDA, "2025/4", "40"}, {IDA,
			"2024-12", "x"},
		{"99010219900101001x", "2025-01", "1"},
		{IDShort, "2025-01", "1"}, {"990102650303004", "2025-02", "2"},
		{IDOther, "2025.1", "1"},
	}
}

// AttachList replaces the sources by one that has this item.
func (h *Holder) AttachList(c department.Config, item exchange.CatalogueItem) {
	h.T.Helper()
	d := &department.Sources{}
	h.Sources = d
	h.T.Cleanup(func() { _ = d.Close() })
	h.Must(d.Attach("register", c, source.Office{Items: []exchange.CatalogueItem{item}, Engine: gm.Emmansun(),
		Clock: h.Clock.Read}))
	h.Must(d.Probe(h.T.Context()))
}

// Config formats and decodes a source's YAML.
func (h *Holder) Config(format string, args ...any) (c department.Config) {
	h.Must(yaml.UnmarshalWithOptions(fmt.Appendf(nil, format, args...), &c, yaml.Strict()))
	return c
}

// WantRows compares the subject's rows, as month=amount in order, or the error's code.
func (h *Holder) WantRows(item exchange.CatalogueItem, id, period, want string) {
	h.T.Helper()
	permit := PermitField(h.T, "zhujian", "minzheng", Marriage, "amount", func(f *policy.Facts) {
		for _, p := range item.Params {
			f.Params, f.Rules[0].Params = exchange.Params{p.Name: period},
				map[string]policy.ParamLimit{p.Name: {MaxYearsBack: 9}}
			f.Authority.Params = map[exchange.Item]exchange.Params{Marriage: f.Params}
		}
	})
	rows, _, err := h.FetchRows(h.T.Context(), permit, item, Person(id))
	var got []string
	for _, r := range rows {
		month, _ := r.Value("month")
		amount, _ := r.Value("amount")
		got = append(got, month+"="+amount)
	}
	if e, ok := errors.AsType[*exchange.Error](err); ok {
		got = []string{string(e.Code)}
	} else if err != nil {
		got = []string{"error"}
	}
	if text := strings.Join(slices.Sorted(slices.Values(got)), " "); text != want || err != nil &&
		strings.Contains(err.Error(), id) {
		h.T.Errorf("%s in %s: got %q (%v), want %q", id, period, text, err, want)
	}
}

// CheckPayments is what holds of PaymentRows in any source.
func (h *Holder) CheckPayments() {
	h.T.Helper()
	for _, c := range [][3]string{
		{IDA, FirstQuarter, "2025-01=10 2025-02=20.5 2025-03=30"}, // the bad cell is in another month
		{IDA, "2025-01/2025-04", TooManyRows},
		{IDA, "2024-12/2025-01", BadValue},
		{IDA, "2023-01/2023-12", ""},
		{IDX, FirstQuarter, "2025-01=1"},
		{IDShort, FirstQuarter, "2025-01=1 2025-02=2"},
		{IDOther, "2025-10/2025-10", BadValue}, // 2025.1 is January or October
		{IDNone, FirstQuarter, ""},
	} {
		h.WantRows(Payments(), c[0], c[1], c[2])
	}
}

// PaidIn returns a row of each of n other people in each period.
func PaidIn(n int, periods ...string) (rows string) {
	for _, period := range periods {
		for i := range n {
			rows += fmt.Sprintf("%s,%s,1\n", Numbered(i), period)
		}
	}
	return rows
}

// CheckCoverage is what holds of twelve people's payments in June and July 2026, in any source.
func (h *Holder) CheckCoverage() {
	h.T.Helper()
	h.WantRows(Payments(), Numbered(0), "2026-06/2026-07", "2026-06=1 2026-07=1")
	h.WantRows(Payments(), Numbered(0), "2026-06/2026-08", Incomplete)
	if got := fmt.Sprint(h.Reports()[0].Uncovered); !strings.Contains(got, "covers 2026-06/2026-07,") {
		h.T.Errorf("the report says %s", got)
	}
}
