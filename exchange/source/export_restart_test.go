//go:build linux

package source_test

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
	"xinqiao/exchange/source"
)

// restart loads the export as a new process would. The previous one is not closed, as after a crash.
func (h *holder) restart(attach func()) (indexed bool) {
	h.cache = source.NewIndexCache(filepath.Join(h.dir, "cache"), h.keys, gm.Emmansun(), slog.Default())
	h.indexDir, h.progress = h.dir, func(exchange.Item, int) { indexed = true }
	attach()
	h.must(h.Probe(h.t.Context()))
	return indexed
}

func TestRestartReadsNoRow(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.export(largeExport("value"))
	attach := func() { h.must(h.attachExport(exchange.Synthetic, "text", "")) }
	if !h.restart(attach) || h.restart(attach) {
		t.Error("want only the first start to read rows")
	}
	h.want(idA, "v", "value")
	h.want(idNone, "v", noRecord)
}

func TestRestartKeepsTheIndexOfAWorkbook(t *testing.T) {
	t.Parallel()
	h, lines := newHolder(t), []string{"号码,值,地址"}
	for n := range 501 {
		note := ""
		for range 40 { // does not compress
			note += rand.Text()
		}
		lines = append(lines, numbered(n)+",value,"+note)
	}
	h.export(h.workbook(strings.Join(lines, "\n"), func(*excelize.File, string) error { return nil }))
	var stored [2]string
	for i := range stored {
		h.restart(func() { h.must(h.attachExport(exchange.Synthetic, "text", "not_subjects: [地址]")) })
		b, err := os.ReadFile(filepath.Join(h.dir, "cache", url.PathEscape(string(marriage))+".idx"))
		h.must(err)
		stored[i] = string(b)
	}
	if h.want(numbered(500), "v", "value"); stored[0] != stored[1] {
		t.Error("the index was rebuilt")
	}
}

// BenchmarkRegisterRestart compares the CPU time of a restart with that of the first start.
func BenchmarkRegisterRestart(b *testing.B) {
	h := newHolder(b)
	h.generate(*registerRows, "已婚")
	start := cpuTime()
	h.restart(h.attachGenerated)
	built := cpuTime()
	for b.Loop() {
		if h.restart(h.attachGenerated) || h.Reports()[0].Rows != *registerRows {
			b.Fatal("the index was not reused")
		}
		h.want(numbered(0), "v", "已婚")
		h.want(idNone, "v", noRecord)
	}
	first, restart := (built - start).Seconds(), (cpuTime()-built).Seconds()/float64(b.N)
	b.ReportMetric(first, "first-cpu-s")
	b.ReportMetric(restart, "restart-cpu-s")
	b.ReportMetric(restart/first, "restart/first")
}
