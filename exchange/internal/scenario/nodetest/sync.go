package nodetest

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// A getter fetches a page from a node's web listener.
type getter func(ctx context.Context, dept exchange.Dept, path string) (status int, body string, err error)

func (get getter) page(ctx context.Context, dept exchange.Dept, path string) (string, error) {
	status, body, err := get(ctx, dept, path)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("GET %s: status %d: %s", path, status, body)
	}
	return body, err
}

// awaitEntries waits until readers have verified and indexed what writers have applied. Without readers, it waits for
// every writer. progress is Node.Progress.
func awaitEntries(t testing.TB, progress func(exchange.Dept) (applied, indexed uint64),
	writers, readers []exchange.Dept) {
	t.Helper()
	if len(readers) == 0 {
		readers = writers
	}
	var target uint64
	for _, dept := range writers {
		applied, _ := progress(dept)
		target = max(target, applied)
	}
	for _, dept := range readers {
		wait.For(t, string(dept)+" has caught up", func() error {
			if _, indexed := progress(dept); indexed < target {
				return fmt.Errorf("%d of %d entries are indexed", indexed, target)
			}
			return nil
		})
	}
}

// scrapeProgress is Node.Progress for a process. It uses metrics, because reading an entry through the API is audited
// and would append another.
func scrapeProgress(t testing.TB, get getter, dept exchange.Dept) (applied, indexed uint64) {
	t.Helper()
	m := scrape(t, get, dept)
	return uint64(m["xinqiao_ledger_entries"]),
		uint64(max(0, m["xinqiao_ledger_verified_entries"]-m["xinqiao_ledger_index_lag_entries"]))
}

func scrape(t testing.TB, get getter, dept exchange.Dept) map[string]float64 {
	t.Helper()
	page, err := get.page(t.Context(), dept, "/metrics")
	check(t, err)
	samples := map[string]float64{}
	for line := range strings.SplitSeq(page, "\n") {
		if !strings.HasPrefix(line, "xinqiao_ledger_") {
			continue
		}
		name, text, _ := strings.Cut(line, " ")
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			samples[name] = value
		}
	}
	return samples
}
