package source_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
)

func TestShrunkenExportIsHeld(t *testing.T) {
	t.Parallel()
	h, log := newHomes(t), &bytes.Buffer{}
	restart := func(content string) {
		h.counts = source.OpenRowCounts(h.dir, slog.New(slog.NewTextHandler(log, nil)))
		h.openExport(content, "")
	}
	whole, cut := homesHeader+idA+",A1,50.5\n"+otherHomes(100, ""), homesHeader+otherHomes(1, "")
	restart(whole)
	h.export(cut)
	for range 5 { // a hold must not open the circuit breaker
		h.wantTotal(idA, noHome, held)
	}
	if r := h.Reports()[0]; !r.Held || r.Reliable() || !exchange.Is(h.err, exchange.Unavailable) ||
		strings.Count(log.String(), "from 101 rows to 1") != 1 {
		t.Errorf("%v, %+v, logged: %s", h.err, r, log)
	}
	h.export(whole)
	h.wantTotal(idA, noHome, "false")

	restart(cut)
	if err := h.Accept(t.Context(), marriage, 2); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("accepting another load: %v", err)
	}
	h.wantTotal(idA, noHome, held)
	h.must(h.Accept(t.Context(), marriage, 1))
	h.wantTotal(idA, noHome, "true")
	restart(cut)
	h.wantTotal(idA, noHome, "true")

	h.must(os.WriteFile(filepath.Join(h.dir, "source-rows.json"), []byte("{"), 0o600))
	restart(whole)
	h.wantTotal(idNone, noHome, held)
	h.must(h.Accept(t.Context(), marriage, 101))
	h.wantTotal(idNone, noHome, "true")
}

func TestShrinkTolerance(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range []struct {
		before, after int
		options, want string
	}{
		{100, 90, "", "true"}, {100, 89, "", held}, {5, 2, "", "true"}, {5, 1, "", held}, {2, 0, "", held},
		{2, 0, "allow_empty: true", "true"}, {100, 0, "allow_empty: true", held},
		{100, 50, "max_shrink_percent: 50", "true"}, {100, 99, "max_shrink_percent: 0", held},
	} {
		h.openExport(homesHeader+otherHomes(c.before, ""), c.options)
		h.export(homesHeader + otherHomes(c.after, ""))
		if got := h.ask(idNone, noHome); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestHeldExportStillGivesValues(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.openExport(homesHeader+otherHomes(20, ""), "")
	h.export(strings.TrimSuffix(homesHeader+otherHomes(2, ""), "0\n"))
	h.want(numbered(0), "area", "80")
	h.want(numbered(1), "area", held)
	h.want(numbered(2), "area", held)
}

func TestStatedRowCount(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for layout, want := range map[string]string{
		"rows: 4\n@": "true", "rows: 5\n@": held, "房产表（共4条）\n@": "true", "@共1200条记录": held, "@(3 rows)": held,
		"@记录数,4": "true", "@共3人": "true", "@共4条\n" + idA + ",A1,1\n共1条": "true",
	} {
		h.openExport(strings.Replace(layout, "@", homesHeader+otherHomes(4, ""), 1), "")
		if got := h.ask(idNone, noHome); got != want {
			t.Errorf("%q: got %s (%v), want %s", layout, got, h.err, want)
		}
	}
}

func TestExportFromTheFuture(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.openExport(homesHeader+otherHomes(1, ""), "")
	h.export(homesHeader + otherHomes(2, ""))
	file := filepath.Join(h.dir, "r.csv")
	h.must(os.Chtimes(file, time.Time{}, time.Now().AddDate(1, 0, 0)))
	if err := h.Probe(t.Context()); !errors.Is(err, source.ErrAnswer) || !strings.Contains(err.Error(), "future") {
		t.Errorf("got %v", err)
	}
	h.wantTotal(idNone, noHome, "error")
	h.must(os.Chtimes(file, time.Time{}, time.Now()))
	h.wantTotal(idNone, noHome, "true")
}

// serialHomes returns a register whose serial numbers start at first.
func serialHomes(first, rows int) string {
	text := "序号," + homesHeader
	for i := range rows {
		text += fmt.Sprintf("%d,%s,F%d,80\n", first+i, numbered(i), i)
	}
	return text
}

func TestFirstLoadThatIsAPart(t *testing.T) {
	t.Parallel()
	whole := serialHomes(1, 15)
	for _, c := range []struct{ name, content, want string }{
		{"whole", whole + "合计,15人,,1200", "true"},
		{"count", whole + "共120人", held},
		{"total", whole + "合计,,,2000", held},
		{"serial numbers", serialHomes(201, 15), held},
		{"round", serialHomes(1, 500), held},
	} {
		h := newHomes(t)
		h.openExport(c.content, "")
		r := h.Reports()[0]
		if got := h.ask(idNone, noHome); got != c.want || len(r.Profile.Doubts) > 0 {
			t.Errorf("%s: got %s and %v, want %s", c.name, got, r.Profile.Doubts, c.want)
		}
		h.must(h.Accept(t.Context(), marriage, r.Rows))
		h.wantTotal(idNone, noHome, "true")
		if doubts := h.Reports()[0].Profile.Doubts; len(doubts) > 0 {
			t.Errorf("%s: after the acceptance: %v", c.name, doubts)
		}
	}
}

func TestSerialGapsAreAcceptedOnce(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.counts = source.OpenRowCounts(h.dir, nil)
	h.openExport(serialHomes(201, 15), "")
	h.must(h.Accept(t.Context(), marriage, 15))
	h.export(serialHomes(202, 16))
	h.wantTotal(idNone, noHome, "true")
	h.counts = source.OpenRowCounts(h.dir, nil)
	h.openExport(serialHomes(203, 17), "")
	h.wantTotal(idNone, noHome, "true")
	h.export(serialHomes(203, 18) + "合计,,,2000")
	h.wantTotal(idNone, noHome, held)
}

func TestSheetWithAnotherHeader(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		cell, contract, want string
		doubts               int
	}{
		{idA, "{}", string(exchange.DenyIncomplete), 1},
		{idA, "{ignored_sheets: [乡镇]}", "true", 0},
		{"城关镇", "{}", "true", 0},
	} {
		h := newHomes(t)
		h.openExport(h.workbook(homesHeader+otherHomes(3, ""), func(f *excelize.File, _ string) error {
			_, err := f.NewSheet("乡镇")
			return errors.Join(err, f.SetSheetRow("乡镇", "A1", &[]string{"权利人证件", "坐落"}),
				f.SetSheetRow("乡镇", "A2", &[]string{c.cell, "东街"}))
		}), "sheet: Sheet1, contract: "+c.contract)
		h.wantTotal(idA, noHome, c.want)
		h.wantTotal(idNone, noHome, "true")
		if doubts := h.Reports()[0].Profile.Doubts; len(doubts) != c.doubts {
			t.Errorf("%+v: %v", c, doubts)
		}
	}
}

func TestAmountsInSeveralUnitsAreNotAdded(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	rows := homesHeader + idA + ",A1\n" + idA + ",A2"
	h.openExport(h.workbook(rows, func(f *excelize.File, sheet string) (err error) {
		for cell, code := range map[string]string{"C2": `0.00"亩"`, "C3": `0.00"㎡"`} {
			style, styleErr := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
			err = errors.Join(err, styleErr, f.SetCellValue(sheet, cell, 2), f.SetCellStyle(sheet, cell, cell, style))
		}
		return err
	}), "")
	h.wantTotal(idA, "sum(area)<=60", string(exchange.DenyBadValue))
	h.wantTotal(idA, noHome, "false")
}
