//go:build linux

package export_test

import (
	"crypto/rand"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/export"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

// restart loads the export as a new process would. The previous one is not closed, as after a crash.
func restart(h *Holder, attach func()) (indexed bool) {
	h.Cache = export.NewIndexCache(filepath.Join(h.Dir, "cache"), h.Keys, gm.Emmansun(), slog.Default())
	h.IndexDir, h.Progress = h.Dir, func(exchange.Item, int) { indexed = true }
	attach()
	h.Must(h.Probe(h.T.Context()))
	return indexed
}

func TestRestartReadsNoRow(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Export(largeExport("value"))
	attach := func() { h.Must(h.AttachExport(exchange.Synthetic, "text", "")) }
	if !restart(h, attach) || restart(h, attach) {
		t.Error("want only the first start to read rows")
	}
	h.Want(IDA, "v", "value")
	h.Want(IDNone, "v", NoRecord)
}

func TestRestartKeepsTheIndexOfAWorkbook(t *testing.T) {
	t.Parallel()
	h, lines := NewHolder(t), []string{"号码,值,地址"}
	for n := range 501 {
		note := ""
		for range 40 { // does not compress
			note += rand.Text()
		}
		lines = append(lines, Numbered(n)+",value,"+note)
	}
	h.Export(h.Workbook(strings.Join(lines, "\n"), func(*excelize.File, string) error { return nil }))
	var stored [2]string
	for i := range stored {
		restart(h, func() { h.Must(h.AttachExport(exchange.Synthetic, "text", "not_subjects: [地址]")) })
		b, err := os.ReadFile(filepath.Join(h.Dir, "cache", url.PathEscape(string(Marriage))+".idx"))
		h.Must(err)
		stored[i] = string(b)
	}
	if h.Want(Numbered(500), "v", "value"); stored[0] != stored[1] {
		t.Error("the index was rebuilt")
	}
}

// BenchmarkRegisterRestart compares the CPU time of a restart with that of the first start.
func BenchmarkRegisterRestart(b *testing.B) {
	h := NewHolder(b)
	generate(h, *registerRows, "已婚")
	attach := func() { attachGenerated(h) }
	start := CPUTime()
	restart(h, attach)
	built := CPUTime()
	for b.Loop() {
		if restart(h, attach) || h.Reports()[0].Rows != *registerRows {
			b.Fatal("the index was not reused")
		}
		h.Want(Numbered(0), "v", "已婚")
		h.Want(IDNone, "v", NoRecord)
	}
	first, restart := (built - start).Seconds(), (CPUTime()-built).Seconds()/float64(b.N)
	b.ReportMetric(first, "first-cpu-s")
	b.ReportMetric(restart, "restart-cpu-s")
	b.ReportMetric(restart/first, "restart/first")
}
