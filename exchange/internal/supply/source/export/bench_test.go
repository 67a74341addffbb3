package export_test

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

var registerRows = flag.Int("register-rows", 20_000, "rows of the register that the benchmarks generate")

// generate writes a register with about 130 bytes per row, in scattered order. One row in 1,000 is damaged.
func generate(h *Holder, rows int, status string) (size int64) {
	f, err := os.Create(filepath.Join(h.Dir, "r.csv"))
	h.Must(err)
	hash := gm.Emmansun().NewHash()
	w := bufio.NewWriter(io.MultiWriter(f, hash))
	w.WriteString("号码,姓名,值,日期,住址,编号\n")
	for i := range int64(rows) {
		n := int(i * 1_000_003 % int64(rows))
		id := Numbered(n)
		if n%1000 == 999 {
			id = "98" + id[2:14] + "**" + id[16:]
		}
		fmt.Fprintf(w, "%s,测试%c,%s,2017-05-%02d,示例省示例市示例区示例街道示例路%d号%d室,J990601-2017-%09d\n",
			id, '一'+rune(n%5000), status, 1+n%28, n%997, n%2003, n)
	}
	fmt.Fprintf(w, "共%d条\n", rows) // a round number of rows would otherwise be held
	h.Must(w.Flush())
	size, err = f.Seek(0, io.SeekCurrent)
	h.Must(errors.Join(err, f.Close(), os.WriteFile(f.Name()+".sm3", fmt.Appendf(nil, "%x\n", hash.Sum(nil)), 0o600)))
	return size
}

func attachGenerated(h *Holder) {
	h.Must(h.AttachYAML(fmt.Sprintf("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
		"fields: {name: 姓名, v: 值, day: 日期, address: 住址, serial: 编号}}}}", h.Dir, Marriage), exchange.Real,
		exchange.CatalogueField{Name: "name", Type: "text"}, exchange.CatalogueField{Name: "v", Type: "code"},
		exchange.CatalogueField{Name: "day", Type: "date"}, exchange.CatalogueField{Name: "address", Type: "text"},
		exchange.CatalogueField{Name: "serial", Type: "text"}))
}

// BenchmarkLargeRegister loads a register and replaces it with a second version. The heap figures are those of the
// whole process.
func BenchmarkLargeRegister(b *testing.B) {
	for b.Loop() {
		h := NewHolder(b)
		h.IndexDir = b.TempDir()
		attachGenerated(h)
		var peak float64
		for _, status := range []string{"未婚", "已婚"} {
			b.ReportMetric(float64(generate(h, *registerRows, status))/1e6, "file-MB")
			start := time.Now()
			peak = max(peak, PeakHeapMB(func() { h.Must(h.Probe(b.Context())) }))
			b.ReportMetric(time.Since(start).Seconds(), "s/load")
			if r := h.Reports()[0]; r.Rows != *registerRows || r.Duplicates+r.BadCells > 0 {
				b.Fatal(r.Summary())
			}
			h.Must(h.Accept(b.Context(), Marriage, *registerRows)) // everybody's status has changed
			for n := 0; n < *registerRows; n += 1000 * (1 + *registerRows/100_000) {
				h.Want(Numbered(n), "v", status)
			}
			h.Want(IDNone, "v", NoRecord)
		}
		runtime.GC()
		b.ReportMetric(peak, "peak-heap-MB")
		b.ReportMetric(HeapMB(), "kept-heap-MB")
		h.Must(h.Close())
	}
}

// BenchmarkLoadWideRegister is BenchmarkLoadRegister with names, addresses, dates and serial numbers.
func BenchmarkLoadWideRegister(b *testing.B) {
	h := NewHolder(b)
	generate(h, 100_000, "已婚")
	for b.Loop() {
		attachGenerated(h)
		h.Must(errors.Join(h.Probe(b.Context()), h.Close()))
	}
}

// BenchmarkExportLookup fetches and signs one record.
func BenchmarkExportLookup(b *testing.B) {
	h := NewHolder(b)
	generate(h, *registerRows, "已婚")
	attachGenerated(h)
	h.Must(h.Probe(b.Context()))
	permit := PermitField(b, "zhujian", "minzheng", Marriage, "v")
	for b.Loop() {
		_, err := h.Fetch(b.Context(), permit, exchange.Subject{Kind: exchange.Person, ID: Numbered(7)})
		h.Must(err)
	}
}
