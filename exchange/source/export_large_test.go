package source_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
)

const unavailable = string(exchange.CodeSource)

// numbered returns the nth of about 25 million different citizen numbers. None ends in 000.
func numbered(n int) string {
	born := time.Date(1930, 1, 1+n/900, 0, 0, 0, 0, time.UTC)
	digits := fmt.Sprintf("990601%s%03d", born.Format("20060102"), n%900/90*100+n%90+10)
	return digits + string(exchange.CitizenCheck(digits))
}

// largeExport is loaded in the background, needs an index file, and reports progress once, early in the file.
// idA is in its last row.
func largeExport(value string) string {
	var b strings.Builder
	b.WriteString("号码,值,地址\n")
	for n := range 50_000 {
		b.WriteString(numbered(n) + ",a value that is long enough to fill a file,\n")
	}
	// The reader scans a line that exceeds its buffer several times, which is slow under the race detector.
	padding := strings.Repeat("a", 14<<10)
	for n := range 1 << 10 {
		b.WriteString(numbered(50_000+n) + ",," + padding + "\n")
	}
	return b.String() + idA + "," + value + ",\n"
}

// pause stops each load of a largeExport: it receives from the returned channel twice, on arrival and to continue.
func (h *holder) pause() chan<- bool {
	gate := make(chan bool)
	h.progress = func(exchange.Item, int) {
		for range 2 {
			select {
			case <-gate:
			case <-h.t.Context().Done():
			}
		}
	}
	return gate
}

func (h *holder) exportAt(content string, at time.Time) {
	h.export(content)
	h.must(os.Chtimes(filepath.Join(h.dir, "r.csv"), at, at))
}

func (h *holder) wantVersion(value string, asOf time.Time, warning string) {
	h.t.Helper()
	h.want(idA, "v", value)
	_, got, err := h.FetchDated(h.t.Context(), permit(h.t, "minzheng", marriage), person(idNone))
	if !errors.Is(err, source.ErrNoRecord) || !got.Equal(asOf) {
		h.t.Errorf("got %v as of %v, want no record as of %v", err, got, asOf)
	}
	if got := h.Reports()[0].Warning; !strings.Contains(got, warning) || warning == "" && got != "" {
		h.t.Errorf("got the warning %q, want %q", got, warning)
	}
}

func TestLargeExportIsSwappedInTheBackground(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.indexDir = t.TempDir()
	gate, file := h.pause(), filepath.Join(h.dir, "r.csv")
	first, second := now().AddDate(0, -2, 0), now().AddDate(0, -1, 0)
	h.must(h.attachExport(exchange.Synthetic, "text", ""))

	h.exportAt(largeExport("first"), first)
	if err := h.Poll(t.Context()); !errors.Is(err, source.ErrIndexing) {
		t.Fatalf("at start: %v", err)
	}
	for range 5 { // must not open the circuit breaker
		h.want(idNone, "v", unavailable)
	}
	gate <- true
	gate <- true
	h.must(h.Probe(t.Context()))
	h.wantVersion("first", first, "")
	if n := h.yields.Load(); n > 0 {
		t.Errorf("the first load, which requests need, yielded %d times", n)
	}
	h.want(numbered(49_999), "v", "a value that is long enough to fill a file")

	h.must(os.Rename(file, file+".away"))
	h.wantVersion("first", first, "is missing")
	h.must(os.Rename(file+".away", file))

	h.must(os.WriteFile(file+".sm3", nil, 0o600))
	h.wantVersion("first", first, "is not loaded until")

	// The file is overwritten in place while it is indexed.
	next := largeExport("second")
	h.exportAt(next, second)
	h.wantVersion("first", first, "being indexed")
	gate <- true
	h.must(os.WriteFile(file, []byte(strings.Replace(next, idA, idX, 1)), 0o600))
	gate <- true
	h.must(h.Probe(t.Context()))
	h.wantVersion("first", first, "changed while it was read")
	if n := h.yields.Load(); n < 50_000/50 {
		t.Errorf("the load of a new version yielded %d times, want once for every 50 rows", n)
	}

	h.exportAt(next, second)
	h.must(os.Chtimes(file+".sm3", second, second))
	h.want(idA, "v", "first")
	close(gate)
	h.must(h.Probe(t.Context()))
	h.wantVersion("second", second, "")

	h.exportAt(next, first) // the same content keeps its index
	h.must(h.Probe(t.Context()))
	h.wantVersion("second", first, "")

	h.export(strings.Replace(next, "值", "其他", 1))
	if err := h.Probe(t.Context()); !errors.Is(err, source.ErrAnswer) || h.get(idNone, "v") == noRecord {
		t.Errorf("a bad file: %v", err)
	}
	h.export("号码,值\n" + idA + ",small\n")
	h.must(h.Accept(t.Context(), marriage, 1))
	h.want(idA, "v", "small")
}

func TestSmallExportReplacesOneThatIsIndexed(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	gate := h.pause()
	h.must(h.attachExport(exchange.Synthetic, "text", ""))
	h.export(largeExport("large"))
	h.want(idA, "v", unavailable)
	gate <- true
	h.exportAt("号码,值\n"+idA+",small\n", now())
	h.wantVersion("small", now(), "")
	gate <- true
	h.must(h.Probe(t.Context()))
	h.wantVersion("small", now(), "")
}

func TestUnusableDiskKeepsThePreviousVersion(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.indexDir = filepath.Join(t.TempDir(), "not a directory")
	h.must(os.WriteFile(h.indexDir, nil, 0o600))
	h.must(h.attachExport(exchange.Synthetic, "text", ""))
	first, second := now().AddDate(0, -2, 0), now().AddDate(0, -1, 0)
	h.exportAt("号码,值\n"+idA+",first\n", first)
	h.wantVersion("first", first, "")

	h.exportAt(largeExport("second"), second)
	h.must(h.Probe(t.Context()))
	h.wantVersion("first", first, "check the free space")

	h.must(errors.Join(os.Remove(h.indexDir), os.Mkdir(h.indexDir, 0o700)))
	h.clock.move(time.Minute)
	h.must(h.Probe(t.Context()))
	h.wantVersion("second", second, "")
}
