package source_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/xuri/excelize/v2"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/source"
	"xinqiao/policy"
)

const (
	firstQuarter = "2025-01/2025-03"
	tooManyRows  = string(exchange.DenyRows)
	// idShort is stored under both its long and its short number.
	idShort = "990102196503030040"
)

// payments is a list of at most three months.
func payments() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: marriage, Holder: "minzheng", Version: 1,
		Rows:   &exchange.RowSpec{Key: "month", Max: 3},
		Fields: []exchange.CatalogueField{{Name: "month", Type: "code"}, {Name: "amount", Type: "number"}},
		Params: []exchange.Param{{Name: "months", Type: exchange.ParamMonths, Field: "month"}}}
}

// paymentRows are what every source in these tests holds.
func paymentRows() [][]string {
	return [][]string{
		{idA, "202502", "20.5"}, {idA, "2025-01", "10"}, {idA, "2025年3月", "30"}, {idA, "2025/4", "40"}, {idA,
			"2024-12", "x"},
		{"99010219900101001x", "2025-01", "1"},
		{idShort, "2025-01", "1"}, {"990102650303004", "2025-02", "2"},
		{idOther, "2025.1", "1"},
	}
}

func (h *holder) attachList(c source.Config, item exchange.CatalogueItem) {
	h.t.Helper()
	d := &source.Department{}
	h.Department = d
	h.t.Cleanup(func() { _ = d.Close() })
	h.must(d.Attach("register", c, source.Office{Items: []exchange.CatalogueItem{item}, Engine: gm.Emmansun(),
		Clock: h.clock.read}))
	h.must(d.Probe(h.t.Context()))
}

func (h *holder) config(format string, args ...any) (c source.Config) {
	h.must(yaml.UnmarshalWithOptions(fmt.Appendf(nil, format, args...), &c, yaml.Strict()))
	return c
}

func (h *holder) attachListExport(item exchange.CatalogueItem) {
	h.t.Helper()
	h.attachList(h.config(
		"tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, fields: {month: 月份, amount: 金额}}}}",
		h.dir, marriage), item)
}

// wantRows compares the subject's rows, as month=amount in order, or the error's code.
func (h *holder) wantRows(item exchange.CatalogueItem, id, period, want string) {
	h.t.Helper()
	permit := permitField(h.t, "zhujian", "minzheng", marriage, "amount", func(f *policy.Facts) {
		for _, p := range item.Params {
			f.Params, f.Rules[0].Params = exchange.Params{p.Name: period},
				map[string]policy.ParamLimit{p.Name: {MaxYearsBack: 9}}
			f.Authority.Params = map[exchange.Item]exchange.Params{marriage: f.Params}
		}
	})
	rows, _, err := h.FetchRows(h.t.Context(), permit, item, person(id))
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
		h.t.Errorf("%s in %s: got %q (%v), want %q", id, period, text, err, want)
	}
}

// checkPayments is what holds of paymentRows in any source.
func (h *holder) checkPayments() {
	h.t.Helper()
	for _, c := range [][3]string{
		{idA, firstQuarter, "2025-01=10 2025-02=20.5 2025-03=30"}, // the bad cell is in another month
		{idA, "2025-01/2025-04", tooManyRows},
		{idA, "2024-12/2025-01", badValue},
		{idA, "2023-01/2023-12", ""},
		{idX, firstQuarter, "2025-01=1"},
		{idShort, firstQuarter, "2025-01=1 2025-02=2"},
		{idOther, "2025-10/2025-10", badValue}, // 2025.1 is January or October
		{idNone, firstQuarter, ""},
	} {
		h.wantRows(payments(), c[0], c[1], c[2])
	}
}

func paymentsCSV(more ...string) string {
	lines := []string{"号码,月份,金额"}
	for _, r := range paymentRows() {
		lines = append(lines, strings.Join(r, ","))
	}
	return strings.Join(append(lines, more...), "\n") + "\n"
}

func TestListFromCSV(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.export(paymentsCSV())
	h.attachListExport(payments())
	h.checkPayments()

	// A list says that there are no other rows, so it is withheld whenever "no record" would be.
	for extra, want := range map[string]string{"9901021988****0037,2025-02,1": quarantined, ",2025-02,1": incomplete} {
		h.export(paymentsCSV(extra))
		h.wantRows(payments(), idA, firstQuarter, want)
	}
	h.export("号码,月份,金额\n")
	h.wantRows(payments(), idNone, firstQuarter, held)
}

func TestListFromWorkbook(t *testing.T) {
	t.Parallel()
	h, book := newHolder(t), excelize.NewFile()
	for i, r := range append([][]string{{"号码", "月份", "金额"}}, paymentRows()...) {
		h.must(book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &r))
	}
	format := "yyyy-mm" // Excel turns a typed month into its first day
	style, err := book.NewStyle(&excelize.Style{CustomNumFmt: &format})
	h.must(errors.Join(err, book.SetCellValue("Sheet1", "B3", 45658), book.SetCellStyle("Sheet1", "B3", "B3", style)))
	content, err := book.WriteToBuffer()
	h.must(err)
	h.export(content.String())
	h.attachListExport(payments())
	h.checkPayments()
}

func TestListReport(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), payments()
	item.Params = nil
	h.export(paymentsCSV("990102650303004,2025-01,7", idX+",,1"))
	h.attachListExport(item)
	var got []string
	for _, f := range h.Reports()[0].Findings {
		if f.Kind != source.Repaired {
			got = append(got, fmt.Sprint(f.Line, " ", f.Kind))
		}
	}
	if want := []string{"5 too_many_rows", "6 bad_cell", "11 duplicate", "12 bad_cell"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOneRowPerYear(t *testing.T) {
	t.Parallel()
	h, item := newHolder(t), payments()
	item.Rows, item.Params = nil, []exchange.Param{{Name: "year", Type: exchange.ParamYear, Field: "month"}}
	h.export("号码,月份,金额\n" + idA + ",2024年度,1\n" + idA + ",2025,2\n,2025,3\n")
	h.attachListExport(item)
	h.wantRows(item, idA, "2024", "2024=1")
	h.wantRows(item, idA, "2023", incomplete)
	if r := h.Reports()[0]; r.Duplicates != 0 {
		t.Errorf("two years are duplicates: %+v", r.Findings)
	}
}

func TestListFromService(t *testing.T) {
	t.Parallel()
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		id, code := filepath.Base(req.URL.Path), "0"
		var rows []string
		for _, r := range paymentRows() {
			if strings.EqualFold(r[0], id) || id == idShort && len(r[0]) == 15 || id == wife().ID {
				rows = append(rows, fmt.Sprintf(`{"id": %q, "month": %q, "amount": %q}`, r[0], r[1], r[2]))
			}
		}
		if rows == nil && id != husband().ID {
			code = "NO_RECORD"
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"code": %q, "data": [%s]}`, code, strings.Join(rows, ","))
	}))
	t.Cleanup(srv.Close)
	h, s := newHolder(t), service(t, srv.Listener.Addr().String())
	s.Items[marriage] = source.Question{About: exchange.Person, Path: "/paid/{subject}", Record: "/data",
		Subject: "/id", NeverPages: true,
		Fields: map[exchange.Field]string{"month": "/month", "amount": "/amount"}}
	h.attachList(source.Config{Service: s}, payments())
	h.checkPayments()
	h.wantRows(payments(), husband().ID, firstQuarter, "error") // an empty array is not the service's "no record"
	h.wantRows(payments(), wife().ID, firstQuarter, "error")    // other people's rows
}

func TestListFromVault(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.Department = &source.Department{Vault: newVault(t, h.dir, h.keys)}
	const other exchange.Item = "civil/other-list"
	h.must(h.Vault.PutRows(marriage, []source.SubjectRows{{Subject: person(idA),
		Rows: []map[exchange.Field]string{{"month": "2025-01", "amount": "10"},
			{"month": "2025-04", "amount": "40"}}}}))
	h.wantRows(payments(), idA, firstQuarter, "2025-01=10")
	h.wantRows(payments(), idNone, firstQuarter, "")
	h.want(idA, "amount", ambiguous) // if the item stops being a list, its rows do not become "no record"
	unattached := payments()
	unattached.Item, unattached.Params = other, nil
	if _, _, err := h.FetchRows(t.Context(), permit(t, "minzheng", other), unattached, person(idA)); !errors.Is(err,
		source.ErrUnattached) {
		t.Errorf("a list that was never stored: %v", err)
	}
}
