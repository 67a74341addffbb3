package export_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/export"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

const unavailable = string(exchange.CodeSource)

// largeExport is loaded in the background, needs an index file, and reports progress once, early in the file.
// IDA is in its last row.
func largeExport(value string) string {
	var b strings.Builder
	b.WriteString("号码,值,地址\n")
	for n := range 50_000 {
		b.WriteString(Numbered(n) + ",a value that is long enough to fill a file,\n")
	}
	// The reader scans a line that exceeds its buffer several times, which is slow under the race detector.
	padding := strings.Repeat("a", 14<<10)
	for n := range 1 << 10 {
		b.WriteString(Numbered(50_000+n) + ",," + padding + "\n")
	}
	return b.String() + IDA + "," + value + ",\n"
}

// pause stops each load of a largeExport: it receives from the returned channel twice, on arrival and to continue.
func pause(h *Holder) chan<- bool {
	gate := make(chan bool)
	h.Progress = func(exchange.Item, int) {
		for range 2 {
			select {
			case <-gate:
			case <-h.T.Context().Done():
			}
		}
	}
	return gate
}

func wantVersion(h *Holder, value string, asOf time.Time, warning string) {
	h.T.Helper()
	h.Want(IDA, "v", value)
	_, got, err := h.FetchDated(h.T.Context(), Permit(h.T, "minzheng", Marriage), Person(IDNone))
	if !errors.Is(err, source.ErrNoRecord) || !got.Equal(asOf) {
		h.T.Errorf("got %v as of %v, want no record as of %v", err, got, asOf)
	}
	if got := h.Reports()[0].Warning; !strings.Contains(got, warning) || warning == "" && got != "" {
		h.T.Errorf("got the warning %q, want %q", got, warning)
	}
}

func TestLargeExportIsSwappedInTheBackground(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.IndexDir = t.TempDir()
	gate, file := pause(h), filepath.Join(h.Dir, "r.csv")
	first, second := Now().AddDate(0, -2, 0), Now().AddDate(0, -1, 0)
	h.Must(h.AttachExport(exchange.Synthetic, "text", ""))

	h.ExportAt(largeExport("first"), first)
	if err := h.Poll(t.Context()); !errors.Is(err, export.ErrIndexing) {
		t.Fatalf("at start: %v", err)
	}
	for range 5 { // must not open the circuit breaker
		h.Want(IDNone, "v", unavailable)
	}
	gate <- true
	gate <- true
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "first", first, "")
	if n := h.Yields.Load(); n > 0 {
		t.Errorf("the first load, which requests need, yielded %d times", n)
	}
	h.Want(Numbered(49_999), "v", "a value that is long enough to fill a file")

	h.Must(os.Rename(file, file+".away"))
	wantVersion(h, "first", first, "is missing")
	h.Must(os.Rename(file+".away", file))

	h.Must(os.WriteFile(file+".sm3", nil, 0o600))
	wantVersion(h, "first", first, "is not loaded until")

	// The file is overwritten in place while it is indexed.
	next := largeExport("second")
	h.ExportAt(next, second)
	wantVersion(h, "first", first, "being indexed")
	gate <- true
	h.Must(os.WriteFile(file, []byte(strings.Replace(next, IDA, IDX, 1)), 0o600))
	gate <- true
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "first", first, "changed while it was read")
	if n := h.Yields.Load(); n < 50_000/50 {
		t.Errorf("the load of a new version yielded %d times, want once for every 50 rows", n)
	}

	h.ExportAt(next, second)
	h.Must(os.Chtimes(file+".sm3", second, second))
	h.Want(IDA, "v", "first")
	close(gate)
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "second", second, "")

	h.ExportAt(next, first) // the same content keeps its index
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "second", first, "")

	h.Export(strings.Replace(next, "值", "其他", 1))
	if err := h.Probe(t.Context()); !errors.Is(err, source.ErrResponse) || h.Get(IDNone, "v") == NoRecord {
		t.Errorf("a bad file: %v", err)
	}
	h.Export("号码,值\n" + IDA + ",small\n")
	h.Must(h.Accept(t.Context(), Marriage, 1))
	h.Want(IDA, "v", "small")
}

func TestSmallExportReplacesOneThatIsIndexed(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	gate := pause(h)
	h.Must(h.AttachExport(exchange.Synthetic, "text", ""))
	h.Export(largeExport("large"))
	h.Want(IDA, "v", unavailable)
	gate <- true
	h.ExportAt("号码,值\n"+IDA+",small\n", Now())
	wantVersion(h, "small", Now(), "")
	gate <- true
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "small", Now(), "")
}

func TestUnusableDiskKeepsThePreviousVersion(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.IndexDir = filepath.Join(t.TempDir(), "not a directory")
	h.Must(os.WriteFile(h.IndexDir, nil, 0o600))
	h.Must(h.AttachExport(exchange.Synthetic, "text", ""))
	first, second := Now().AddDate(0, -2, 0), Now().AddDate(0, -1, 0)
	h.ExportAt("号码,值\n"+IDA+",first\n", first)
	wantVersion(h, "first", first, "")

	h.ExportAt(largeExport("second"), second)
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "first", first, "check the free space")

	h.Must(errors.Join(os.Remove(h.IndexDir), os.Mkdir(h.IndexDir, 0o700)))
	h.Clock.Move(time.Minute)
	h.Must(h.Probe(t.Context()))
	wantVersion(h, "second", second, "")
}
