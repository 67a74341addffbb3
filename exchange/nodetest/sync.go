package nodetest

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/nodetest/wait"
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

// awaitEntries waits until readers have indexed what writers have applied. It uses metrics, because reading an entry
// through the API is audited and would append another.
func awaitEntries(t testing.TB, get getter, writers, readers []exchange.Dept) {
	t.Helper()
	var target float64
	indexed := map[exchange.Dept]float64{}
	read := func(dept exchange.Dept) (applied float64) {
		m := scrape(t, get, dept)
		indexed[dept] = m["xinqiao_ledger_verified_entries"] - m["xinqiao_ledger_index_lag_entries"]
		return m["xinqiao_ledger_entries"]
	}
	for _, dept := range writers {
		target = max(target, read(dept))
	}
	for _, dept := range readers {
		if indexed[dept] >= target {
			continue
		}
		wait.For(t, string(dept)+" has caught up", func() error {
			if read(dept); indexed[dept] < target {
				return fmt.Errorf("%v of %v entries are indexed", indexed[dept], target)
			}
			return nil
		})
	}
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
