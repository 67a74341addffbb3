package source_test

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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
