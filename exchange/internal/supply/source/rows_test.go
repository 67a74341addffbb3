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

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/exchange/internal/supply/source/vault"
)

func attachListExport(h *Holder, item exchange.CatalogueItem) {
	h.T.Helper()
	h.AttachList(h.Config(
		"tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, fields: {month: 月份, amount: 金额}}}}",
		h.Dir, Marriage), item)
}

func paymentsCSV(more ...string) string {
	lines := []string{"号码,月份,金额"}
	for _, r := range PaymentRows() {
		lines = append(lines, strings.Join(r, ","))
	}
	return strings.Join(append(lines, more...), "\n") + "\n"
}

func TestListFromCSV(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Export(paymentsCSV())
	attachListExport(h, Payments())
	h.CheckPayments()

	// A list says that there are no other rows, so it is withheld whenever "no record" would be.
	for extra, want := range map[string]string{"9901021988****0037,2025-02,1": Quarantined, ",2025-02,1": Incomplete} {
		h.Export(paymentsCSV(extra))
		h.WantRows(Payments(), IDA, FirstQuarter, want)
	}
	h.Export("号码,月份,金额\n")
	h.WantRows(Payments(), IDNone, FirstQuarter, Held)
}

func TestListFromWorkbook(t *testing.T) {
	t.Parallel()
	h, book := NewHolder(t), excelize.NewFile()
	for i, r := range append([][]string{{"号码", "月份", "金额"}}, PaymentRows()...) {
		h.Must(book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &r))
	}
	format := "yyyy-mm" // Excel turns a typed month into its first day
	style, err := book.NewStyle(&excelize.Style{CustomNumFmt: &format})
	h.Must(errors.Join(err, book.SetCellValue("Sheet1", "B3", 45658), book.SetCellStyle("Sheet1", "B3", "B3", style)))
	content, err := book.WriteToBuffer()
	h.Must(err)
	h.Export(content.String())
	attachListExport(h, Payments())
	h.CheckPayments()
}

func TestListReport(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), Payments()
	item.Params = nil
	h.Export(paymentsCSV("990102650303004,2025-01,7", IDX+",,1"))
	attachListExport(h, item)
	var got []string
	for _, f := range h.Reports()[0].Findings {
		if f.Kind != quality.Repaired {
			got = append(got, fmt.Sprint(f.Line, " ", f.Kind))
		}
	}
	if want := []string{"5 too_many_rows", "6 bad_cell", "11 duplicate", "12 bad_cell"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOneRowPerYear(t *testing.T) {
	t.Parallel()
	h, item := NewHolder(t), Payments()
	item.Rows, item.Params = nil, []exchange.Param{{Name: "year", Type: exchange.ParamYear, Field: "month"}}
	h.Export("号码,月份,金额\n" + IDA + ",2024年度,1\n" + IDA + ",2025,2\n,2025,3\n")
	attachListExport(h, item)
	h.WantRows(item, IDA, "2024", "2024=1")
	h.WantRows(item, IDA, "2023", Incomplete)
	if r := h.Reports()[0]; r.Duplicates != 0 {
		t.Errorf("two years are duplicates: %+v", r.Findings)
	}
}

func TestListFromService(t *testing.T) {
	t.Parallel()
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		id, code := filepath.Base(req.URL.Path), "0"
		var rows []string
		for _, r := range PaymentRows() {
			if strings.EqualFold(r[0], id) || id == IDShort && len(r[0]) == 15 || id == Wife().ID {
				rows = append(rows, fmt.Sprintf(`{"id": %q, "month": %q, "amount": %q}`, r[0], r[1], r[2]))
			}
		}
		if rows == nil && id != Husband().ID {
			code = "NO_RECORD"
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"code": %q, "data": [%s]}`, code, strings.Join(rows, ","))
	}))
	t.Cleanup(srv.Close)
	h, s := NewHolder(t), Service(t, srv.Listener.Addr().String())
	s.Items[Marriage] = service.Item{About: exchange.Person, Path: "/paid/{subject}", Record: "/data",
		Subject: "/id", NeverPages: true,
		Fields: map[exchange.Field]string{"month": "/month", "amount": "/amount"}}
	h.AttachList(department.Config{Service: s}, Payments())
	h.CheckPayments()
	h.WantRows(Payments(), Husband().ID, FirstQuarter, "error") // an empty array is not the service's "no record"
	h.WantRows(Payments(), Wife().ID, FirstQuarter, "error")    // other people's rows
}

func TestListFromVault(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Sources = &department.Sources{Vault: NewVault(t, h.Dir, h.Keys)}
	const other exchange.Item = "civil/other-list"
	h.Must(h.Vault.PutRows(Marriage, []vault.SubjectRows{{Subject: Person(IDA),
		Rows: []map[exchange.Field]string{{"month": "2025-01", "amount": "10"},
			{"month": "2025-04", "amount": "40"}}}}))
	h.WantRows(Payments(), IDA, FirstQuarter, "2025-01=10")
	h.WantRows(Payments(), IDNone, FirstQuarter, "")
	h.Want(IDA, "amount", Ambiguous) // if the item stops being a list, its rows do not become "no record"
	unattached := Payments()
	unattached.Item, unattached.Params = other, nil
	if _, _, err := h.FetchRows(t.Context(), Permit(t, "minzheng", other), unattached, Person(IDA)); !errors.Is(err,
		source.ErrUnattached) {
		t.Errorf("a list that was never stored: %v", err)
	}
}
