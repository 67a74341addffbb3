package source_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/material"
	"xinqiao/exchange/source"
	"xinqiao/policy"
)

const (
	homesHeader = "号码,证号,面积\n"
	noHome      = "count(cert)<=0"
)

// homes is a holder whose item is a list of homes.
type homes struct {
	*holder
	item   exchange.CatalogueItem
	counts *source.RowCounts

	// Of the last request:
	asOf time.Time
	err  error
}

func newHomes(t testing.TB) *homes {
	return &homes{holder: newHolder(t), item: exchange.CatalogueItem{Item: marriage, Holder: "minzheng", Version: 1,
		Rows:   &exchange.RowSpec{Key: "cert", Max: 20},
		Fields: []exchange.CatalogueField{{Name: "cert", Type: "code"}, {Name: "area", Type: "number"}}}}
}

// open replaces the holder's sources, as a restart does.
func (h *homes) open(format string, args ...any) {
	h.t.Helper()
	if h.Department == nil {
		h.t.Cleanup(func() { _ = h.Close() })
	} else {
		h.must(h.Close())
	}
	h.Department = &source.Department{}
	office := source.Office{Items: []exchange.CatalogueItem{h.item}, Engine: gm.Emmansun(), Clock: h.clock.read,
		RowCounts: h.counts, Signer: func() (gm.Digest, material.Signer, error) { return gm.Digest{7}, h.keys, nil }}
	if h.about == exchange.Organisation {
		office.Population = exchange.Real
	}
	h.must(h.Attach("register", h.config(format, args...), office))
	h.attachTwin(h.config(format, args...), office.Population)
	h.must(h.Probe(h.t.Context()))
}

func (h *homes) openExport(content, options string) {
	h.t.Helper()
	h.export(content)
	h.open("tables: {dir: %q, items: {%s: {about: %s, file: r.csv, subject: 号码, fields: {cert: 证号, area: 面积}, %s}}}",
		h.dir, marriage, h.about, options)
}

// ask returns the signed result of a total, or the error's code.
func (h *homes) ask(id, predicate string) string {
	views := []exchange.View{{Field: "cert", Mode: exchange.Predicate, Predicate: predicate}}
	if strings.HasPrefix(predicate, "sum") {
		views[0].Field = "area"
	}
	permit := permitField(h.t, "zhujian", "minzheng", marriage, views[0].Field, func(f *policy.Facts) {
		f.Views[0], f.Authority.Views[0].View, f.Probes = views[0], views[0], policy.Count{Known: true}
	})
	var rows []material.Row
	var list material.List
	if rows, h.asOf, h.err = h.FetchRows(h.t.Context(), permit, h.item, person(id)); h.err == nil {
		h.err = material.Order(h.item, rows)
	}
	if h.err != nil || len(rows) > 0 {
		h.compareWithMatch(id, h.err)
	}
	if h.err == nil {
		list, h.err = material.IssueList(gm.Emmansun(), h.keys, rand.NewChaCha8([32]byte{}),
			material.ListDraft{Item: h.item, Subject: person(id), At: now(), Views: views, Rows: rows})
	}
	if e, ok := errors.AsType[*exchange.Error](h.err); ok {
		return string(e.Code)
	} else if h.err != nil {
		return "error"
	}
	return fmt.Sprint(list.Totals[0].Holds)
}

func (h *homes) wantTotal(id, predicate, want string) {
	h.t.Helper()
	if got := h.ask(id, predicate); got != want || h.err != nil && strings.Contains(h.err.Error(), id) {
		h.t.Errorf("%s of %s: got %s (%v), want %s", predicate, id, got, h.err, want)
	}
}

// otherHomes returns the rows of n other people, with more appended to each.
func otherHomes(n int, more string) (rows string) {
	for i := range n {
		rows += fmt.Sprintf("%s,F%d,80%s\n", numbered(i), i+1, more)
	}
	return rows
}

// workbook converts comma-separated lines, after edit has changed the sheet.
func (h *holder) workbook(lines string, edit func(f *excelize.File, sheet string) error) string {
	const sheet = "Sheet1"
	f := excelize.NewFile()
	for i, line := range strings.Split(strings.TrimSpace(lines), "\n") {
		h.must(f.SetSheetRow(sheet, fmt.Sprint("A", i+1), new(strings.Split(line, ","))))
	}
	h.must(edit(f, sheet))
	content, err := f.WriteToBuffer()
	h.must(err)
	return content.String()
}
