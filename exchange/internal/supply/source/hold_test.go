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
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestShrunkenExportIsHeld(t *testing.T) {
	t.Parallel()
	h, log := NewHomes(t), &bytes.Buffer{}
	restart := func(content string) {
		h.Counts = source.OpenRowCounts(h.Dir, slog.New(slog.NewTextHandler(log, nil)))
		h.OpenExport(content, "")
	}
	whole, cut := HomesHeader+IDA+",A1,50.5\n"+OtherHomes(100, ""), HomesHeader+OtherHomes(1, "")
	restart(whole)
	h.Export(cut)
	for range 5 { // a hold must not open the circuit breaker
		h.WantTotal(IDA, NoHome, Held)
	}
	if r := h.Reports()[0]; !r.Held || r.Reliable() || !exchange.Is(h.Err, exchange.Unavailable) ||
		strings.Count(log.String(), "from 101 rows to 1") != 1 {
		t.Errorf("%v, %+v, logged: %s", h.Err, r, log)
	}
	h.Export(whole)
	h.WantTotal(IDA, NoHome, "false")

	restart(cut)
	if err := h.Accept(t.Context(), Marriage, 2); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("accepting another load: %v", err)
	}
	h.WantTotal(IDA, NoHome, Held)
	h.Must(h.Accept(t.Context(), Marriage, 1))
	h.WantTotal(IDA, NoHome, "true")
	restart(cut)
	h.WantTotal(IDA, NoHome, "true")

	h.Must(os.WriteFile(filepath.Join(h.Dir, "source-rows.json"), []byte("{"), 0o600))
	restart(whole)
	h.WantTotal(IDNone, NoHome, Held)
	h.Must(h.Accept(t.Context(), Marriage, 101))
	h.WantTotal(IDNone, NoHome, "true")
}

func TestShrinkTolerance(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, c := range []struct {
		before, after int
		options, want string
	}{
		{100, 90, "", "true"}, {100, 89, "", Held}, {5, 2, "", "true"}, {5, 1, "", Held}, {2, 0, "", Held},
		{2, 0, "allow_empty: true", "true"}, {100, 0, "allow_empty: true", Held},
		{100, 50, "max_shrink_percent: 50", "true"}, {100, 99, "max_shrink_percent: 0", Held},
	} {
		h.OpenExport(HomesHeader+OtherHomes(c.before, ""), c.options)
		h.Export(HomesHeader + OtherHomes(c.after, ""))
		if got := h.Ask(IDNone, NoHome); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestHeldExportStillGivesValues(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	h.OpenExport(HomesHeader+OtherHomes(20, ""), "")
	h.Export(strings.TrimSuffix(HomesHeader+OtherHomes(2, ""), "0\n"))
	h.Want(Numbered(0), "area", "80")
	h.Want(Numbered(1), "area", Held)
	h.Want(Numbered(2), "area", Held)
}

func TestStatedRowCount(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for layout, want := range map[string]string{
		"rows: 4\n@": "true", "rows: 5\n@": Held, "房产表（共4条）\n@": "true", "@共1200条记录": Held, "@(3 rows)": Held,
		"@记录数,4": "true", "@共3人": "true", "@共4条\n" + IDA + ",A1,1\n共1条": "true",
	} {
		h.OpenExport(strings.Replace(layout, "@", HomesHeader+OtherHomes(4, ""), 1), "")
		if got := h.Ask(IDNone, NoHome); got != want {
			t.Errorf("%q: got %s (%v), want %s", layout, got, h.Err, want)
		}
	}
}

func TestExportFromTheFuture(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.OpenExport(HomesHeader+OtherHomes(1, ""), "")
	h.Export(HomesHeader + OtherHomes(2, ""))
	file := filepath.Join(h.Dir, "r.csv")
	h.Must(os.Chtimes(file, time.Time{}, time.Now().AddDate(1, 0, 0)))
	if err := h.Probe(t.Context()); !errors.Is(err, source.ErrResponse) || !strings.Contains(err.Error(), "future") {
		t.Errorf("got %v", err)
	}
	h.WantTotal(IDNone, NoHome, "error")
	h.Must(os.Chtimes(file, time.Time{}, time.Now()))
	h.WantTotal(IDNone, NoHome, "true")
}

// serialHomes returns a register whose serial numbers start at first.
func serialHomes(first, rows int) string {
	text := "序号," + HomesHeader
	for i := range rows {
		text += fmt.Sprintf("%d,%s,F%d,80\n", first+i, Numbered(i), i)
	}
	return text
}

func TestFirstLoadThatIsAPart(t *testing.T) {
	t.Parallel()
	whole := serialHomes(1, 15)
	for _, c := range []struct{ name, content, want string }{
		{"whole", whole + "合计,15人,,1200", "true"},
		{"count", whole + "共120人", Held},
		{"total", whole + "合计,,,2000", Held},
		{"serial numbers", serialHomes(201, 15), Held},
		{"round", serialHomes(1, 500), Held},
	} {
		h := NewHomes(t)
		h.OpenExport(c.content, "")
		r := h.Reports()[0]
		if got := h.Ask(IDNone, NoHome); got != c.want || len(r.Profile.Doubts) > 0 {
			t.Errorf("%s: got %s and %v, want %s", c.name, got, r.Profile.Doubts, c.want)
		}
		h.Must(h.Accept(t.Context(), Marriage, r.Rows))
		h.WantTotal(IDNone, NoHome, "true")
		if doubts := h.Reports()[0].Profile.Doubts; len(doubts) > 0 {
			t.Errorf("%s: after the acceptance: %v", c.name, doubts)
		}
	}
}

func TestSerialGapsAreAcceptedOnce(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Counts = source.OpenRowCounts(h.Dir, nil)
	h.OpenExport(serialHomes(201, 15), "")
	h.Must(h.Accept(t.Context(), Marriage, 15))
	h.Export(serialHomes(202, 16))
	h.WantTotal(IDNone, NoHome, "true")
	h.Counts = source.OpenRowCounts(h.Dir, nil)
	h.OpenExport(serialHomes(203, 17), "")
	h.WantTotal(IDNone, NoHome, "true")
	h.Export(serialHomes(203, 18) + "合计,,,2000")
	h.WantTotal(IDNone, NoHome, Held)
}

func TestSheetWithAnotherHeader(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		cell, contract, want string
		doubts               int
	}{
		{IDA, "{}", string(exchange.DenyIncomplete), 1},
		{IDA, "{ignored_sheets: [乡镇]}", "true", 0},
		{"城关镇", "{}", "true", 0},
	} {
		h := NewHomes(t)
		h.OpenExport(h.Workbook(HomesHeader+OtherHomes(3, ""), func(f *excelize.File, _ string) error {
			_, err := f.NewSheet("乡镇")
			return errors.Join(err, f.SetSheetRow("乡镇", "A1", &[]string{"权利人证件", "坐落"}),
				f.SetSheetRow("乡镇", "A2", &[]string{c.cell, "东街"}))
		}), "sheet: Sheet1, contract: "+c.contract)
		h.WantTotal(IDA, NoHome, c.want)
		h.WantTotal(IDNone, NoHome, "true")
		if doubts := h.Reports()[0].Profile.Doubts; len(doubts) != c.doubts {
			t.Errorf("%+v: %v", c, doubts)
		}
	}
}

func TestAmountsInSeveralUnitsAreNotAdded(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	rows := HomesHeader + IDA + ",A1\n" + IDA + ",A2"
	h.OpenExport(h.Workbook(rows, func(f *excelize.File, sheet string) (err error) {
		for cell, code := range map[string]string{"C2": `0.00"亩"`, "C3": `0.00"㎡"`} {
			style, styleErr := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
			err = errors.Join(err, styleErr, f.SetCellValue(sheet, cell, 2), f.SetCellStyle(sheet, cell, cell, style))
		}
		return err
	}), "")
	h.WantTotal(IDA, "sum(area)<=60", string(exchange.DenyBadValue))
	h.WantTotal(IDA, NoHome, "false")
}
