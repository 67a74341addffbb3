package sourcetest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/policy"
)

// The header of a register of homes, and the predicate that a person has none.
const (
	HomesHeader = "号码,证号,面积\n"
	NoHome      = "count(cert)<=0"
)

// Homes is a holder whose item is a list of homes.
type Homes struct {
	*Holder
	Item   exchange.CatalogueItem
	Counts *source.RowCounts

	// Of the last request:
	AsOf time.Time
	Err  error
}

// NewHomes returns a holder of a list of homes, without a source.
func NewHomes(t testing.TB) *Homes {
	return &Homes{Holder: NewHolder(t), Item: exchange.CatalogueItem{Item: Marriage, Holder: "minzheng", Version: 1,
		Rows:   &exchange.RowSpec{Key: "cert", Max: 20},
		Fields: []exchange.CatalogueField{{Name: "cert", Type: "code"}, {Name: "area", Type: "number"}}}}
}

// Open replaces the holder's sources, as a restart does.
func (h *Homes) Open(format string, args ...any) {
	h.T.Helper()
	if h.Sources == nil {
		h.T.Cleanup(func() { _ = h.Close() })
	} else {
		h.Must(h.Close())
	}
	h.Sources = &department.Sources{}
	office := source.Office{Items: []exchange.CatalogueItem{h.Item}, Engine: gm.Emmansun(), Clock: h.Clock.Read,
		RowCounts: h.Counts, Signer: func() (gm.Digest, material.Signer, error) { return gm.Digest{7}, h.Keys, nil }}
	if h.About == exchange.Organisation {
		office.Population = exchange.Real
	}
	h.Must(h.Attach("register", h.Config(format, args...), office))
	h.attachTwin(h.Config(format, args...), office.Population)
	h.Must(h.Probe(h.T.Context()))
}

// OpenExport writes an export and opens it with these options.
func (h *Homes) OpenExport(content, options string) {
	h.T.Helper()
	h.Export(content)
	h.Open("tables: {dir: %q, items: {%s: {about: %s, file: r.csv, subject: 号码, fields: {cert: 证号, area: 面积}, %s}}}",
		h.Dir, Marriage, h.About, options)
}

// Ask returns the signed result of a total, or the error's code.
func (h *Homes) Ask(id, predicate string) string {
	views := []exchange.View{{Field: "cert", Mode: exchange.Predicate, Predicate: predicate}}
	if strings.HasPrefix(predicate, "sum") {
		views[0].Field = "area"
	}
	permit := PermitField(h.T, "zhujian", "minzheng", Marriage, views[0].Field, func(f *policy.Facts) {
		f.Views[0], f.Authority.Views[0].View, f.Probes = views[0], views[0], policy.Count{Known: true}
	})
	var rows []material.Row
	var list material.List
	if rows, h.AsOf, h.Err = h.FetchRows(h.T.Context(), permit, h.Item, Person(id)); h.Err == nil {
		h.Err = material.Order(h.Item, rows)
	}
	if h.Err != nil || len(rows) > 0 {
		h.compareWithMatch(id, h.Err)
	}
	if h.Err == nil {
		list, h.Err = material.IssueList(gm.Emmansun(), h.Keys, rand.NewChaCha8([32]byte{}),
			material.ListDraft{Item: h.Item, Subject: Person(id), At: Now(), Views: views, Rows: rows})
	}
	if e, ok := errors.AsType[*exchange.Error](h.Err); ok {
		return string(e.Code)
	} else if h.Err != nil {
		return "error"
	}
	return fmt.Sprint(list.Totals[0].Holds)
}

// WantTotal checks the result of Ask, and that an error does not quote the identifier.
func (h *Homes) WantTotal(id, predicate, want string) {
	h.T.Helper()
	if got := h.Ask(id, predicate); got != want || h.Err != nil && strings.Contains(h.Err.Error(), id) {
		h.T.Errorf("%s of %s: got %s (%v), want %s", predicate, id, got, h.Err, want)
	}
}

// OtherHomes returns the rows of n other people, with more appended to each.
func OtherHomes(n int, more string) (rows string) {
	for i := range n {
		rows += fmt.Sprintf("%s,F%d,80%s\n", Numbered(i), i+1, more)
	}
	return rows
}

// Workbook converts comma-separated lines, after edit has changed the sheet.
func (h *Holder) Workbook(lines string, edit func(f *excelize.File, sheet string) error) string {
	const sheet = "Sheet1"
	f := excelize.NewFile()
	for i, line := range strings.Split(strings.TrimSpace(lines), "\n") {
		h.Must(f.SetSheetRow(sheet, fmt.Sprint("A", i+1), new(strings.Split(line, ","))))
	}
	h.Must(edit(f, sheet))
	content, err := f.WriteToBuffer()
	h.Must(err)
	return content.String()
}

// CurrentRows is a contract under which cancelled rows do not count.
const CurrentRows = "contract: {columns: {状态: {in_force: [现势], not_in_force: [已注销]}}}"

// WithColumn returns a register in which IDA has one value in a further column, and ten other people another.
func WithColumn(title, own, others string) string {
	return "号码,证号,面积," + title + "\n" + IDA + ",A1,50," + own + "\n" + OtherHomes(10, ","+others)
}

// OpenService serves XML whose rows have only attributes.
func (h *Homes) OpenService(options string, respond func(id, page string) string) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, respond(r.FormValue("id"), r.FormValue("page")))
	}))
	h.T.Cleanup(srv.Close)
	h.Open(`service: {url: %q, plain_http: true, none: {/r/row: ""}, items: {%s: {about: person, record: /r/row, `+
		`path: "/?id={subject}&page={page.number}", paging: {first: 0, total: /r/@total}, subject: /@id, `+
		`fields: {cert: /@cert, area: /@area}, %s}}}`, srv.URL, Marriage, options)
}
