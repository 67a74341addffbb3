package source_test

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

var registerRows = flag.Int("register-rows", 20_000, "rows of the file that BenchmarkLargeRegister generates")

// generate writes a register with about 130 bytes per row, in scattered order. One row in 1,000 is damaged.
func (h *holder) generate(rows int, status string) (size int64) {
	f, err := os.Create(filepath.Join(h.dir, "r.csv"))
	h.must(err)
	hash := gm.Emmansun().NewHash()
	w := bufio.NewWriter(io.MultiWriter(f, hash))
	w.WriteString("号码,姓名,值,日期,住址,编号\n")
	for i := range int64(rows) {
		n := int(i * 1_000_003 % int64(rows))
		id := numbered(n)
		if n%1000 == 999 {
			id = "98" + id[2:14] + "**" + id[16:]
		}
		fmt.Fprintf(w, "%s,测试%c,%s,2017-05-%02d,示例省示例市示例区示例街道示例路%d号%d室,J990601-2017-%09d\n",
			id, '一'+rune(n%5000), status, 1+n%28, n%997, n%2003, n)
	}
	fmt.Fprintf(w, "共%d条\n", rows) // a round number of rows would otherwise be held
	h.must(w.Flush())
	size, err = f.Seek(0, io.SeekCurrent)
	h.must(errors.Join(err, f.Close(), os.WriteFile(f.Name()+".sm3", fmt.Appendf(nil, "%x\n", hash.Sum(nil)), 0o600)))
	return size
}

func (h *holder) attachGenerated() {
	h.must(h.attach(fmt.Sprintf("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 号码, "+
		"fields: {name: 姓名, v: 值, day: 日期, address: 住址, serial: 编号}}}}", h.dir, marriage), exchange.Real,
		exchange.CatalogueField{Name: "name", Type: "text"}, exchange.CatalogueField{Name: "v", Type: "code"},
		exchange.CatalogueField{Name: "day", Type: "date"}, exchange.CatalogueField{Name: "address", Type: "text"},
		exchange.CatalogueField{Name: "serial", Type: "text"}))
}

// heapMB returns the bytes in heap objects, including garbage that has not been collected yet.
func heapMB() float64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return float64(sample[0].Value.Uint64()) / 1e6
}

// peakHeapMB samples the heap every millisecond while work runs.
func peakHeapMB(work func()) (peak float64) {
	var sampler sync.WaitGroup
	stop := make(chan struct{})
	sampler.Go(func() {
		for tick := time.Tick(time.Millisecond); ; {
			select {
			case <-tick:
				peak = max(peak, heapMB())
			case <-stop:
				return
			}
		}
	})
	defer sampler.Wait()
	defer close(stop)
	work()
	return
}

// BenchmarkLargeRegister loads a register and replaces it with a second version. The heap figures are those of the
// whole process.
func BenchmarkLargeRegister(b *testing.B) {
	for b.Loop() {
		h := newHolder(b)
		h.indexDir = b.TempDir()
		h.attachGenerated()
		var peak float64
		for _, status := range []string{"未婚", "已婚"} {
			b.ReportMetric(float64(h.generate(*registerRows, status))/1e6, "file-MB")
			start := time.Now()
			peak = max(peak, peakHeapMB(func() { h.must(h.Probe(b.Context())) }))
			b.ReportMetric(time.Since(start).Seconds(), "s/load")
			if r := h.Reports()[0]; r.Rows != *registerRows || r.Duplicates+r.BadCells > 0 {
				b.Fatal(r.Summary())
			}
			h.must(h.Accept(b.Context(), marriage, *registerRows)) // everybody's status has changed
			for n := 0; n < *registerRows; n += 1000 * (1 + *registerRows/100_000) {
				h.want(numbered(n), "v", status)
			}
			h.want(idNone, "v", noRecord)
		}
		runtime.GC()
		b.ReportMetric(peak, "peak-heap-MB")
		b.ReportMetric(heapMB(), "kept-heap-MB")
		h.must(h.Close())
	}
}

// BenchmarkLoadWideRegister is BenchmarkLoadRegister with names, addresses, dates and serial numbers.
func BenchmarkLoadWideRegister(b *testing.B) {
	h := newHolder(b)
	h.generate(100_000, "已婚")
	for b.Loop() {
		h.attachGenerated()
		h.must(errors.Join(h.Probe(b.Context()), h.Close()))
	}
}

// BenchmarkExportLookup fetches and signs one record.
func BenchmarkExportLookup(b *testing.B) {
	h := newHolder(b)
	h.generate(*registerRows, "已婚")
	h.attachGenerated()
	h.must(h.Probe(b.Context()))
	permit := permitField(b, "zhujian", "minzheng", marriage, "v")
	for b.Loop() {
		_, err := h.Fetch(b.Context(), permit, exchange.Subject{Kind: exchange.Person, ID: numbered(7)})
		h.must(err)
	}
}
