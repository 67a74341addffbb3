package metrics

import (
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

// served returns the lines of /metrics that start with prefix, each of which is one series.
func served(m *Registry, prefix string) (lines []string) {
	page := httptest.NewRecorder()
	m.Handler(slog.New(slog.DiscardHandler)).ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
	for line := range strings.Lines(page.Body.String()) {
		if strings.HasPrefix(line, prefix) {
			lines = append(lines, line)
		}
	}
	return lines
}

func wantSeries(t *testing.T, m *Registry, want ...string) {
	t.Helper()
	for _, line := range want {
		if len(served(m, line+"\n")) != 1 {
			t.Errorf("missing: %s", line)
		}
	}
}

func TestPeerSeriesAreBounded(t *testing.T) {
	t.Parallel()
	// The numbers of series are those in the reference.
	for members, want := range map[int]int{59: 1560, 300: 2626} {
		var depts []exchange.Dept
		for i := range members {
			depts = append(depts, exchange.Dept(fmt.Sprint("dept", i)))
		}
		m := New("test", func(Scrape) {})
		peers := m.MeasurePeers(func() []exchange.Dept { return depts })
		peers.NameMembers()
		wantSeries(t, m, `xinqiao_peer_exchanges_total{peer="dept0",result="failure",role="holder"} 0`)
		for _, dept := range append(depts, "stranger") {
			peers.Asked(dept, true, time.Second)
			peers.Answered(dept, false, time.Second)
		}
		got := served(m, "xinqiao_peer_")
		if len(got) != want || strings.Contains(strings.Join(got, ""), "stranger") {
			t.Errorf("%d members: %d series, want %d without the stranger", members, len(got), want)
		}
		wantSeries(t, m, `xinqiao_peer_exchanges_total{peer="dept0",result="success",role="requester"} 1`,
			fmt.Sprint(`xinqiao_peer_exchanges_total{peer="(other)",result="failure",role="holder"} `,
				1+max(members-maxPeers, 0)))
	}
}

func TestItemSeriesAreBounded(t *testing.T) {
	t.Parallel()
	reports := make([]quality.Report, 3000)
	for i := range reports {
		reports[i].Item = exchange.Item(fmt.Sprintf("test/%04d", i))
	}
	reports[2999].Held = true
	reports[2998].Error = "down"
	m := New("test", func(s Scrape) { s.Items(reports, map[exchange.Item]uint64{"test/2997": 4}) })
	wantSeries(t, m, `xinqiao_item_held{item="test/2999"} 1`, `xinqiao_item_source_failing{item="test/2998"} 1`,
		`xinqiao_item_failures_total{item="test/2997"} 4`, `xinqiao_item_held{item="(other)"} 0`)

	for i := range reports {
		reports[i].Held = true
	}
	wantSeries(t, m, `xinqiao_item_held{item="(other)"} 2000`)
	if got := len(served(m, "xinqiao_item_")); got != 3003 {
		t.Errorf("%d series, and the reference states 3,003", got)
	}
}
