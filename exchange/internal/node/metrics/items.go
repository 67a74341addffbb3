package metrics

import (
	"cmp"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
)

// maxItems is how many items get series of their own. The reference states the resulting number of series.
const maxItems = 1000

// itemFaults is all that is public about an item. Its successes, denials and absences must never be added.
type itemFaults struct{ held, failing, failures float64 }

// Items reports the faults of each item's source. If there are too many items, those with a fault keep their names.
func (s Scrape) Items(reports []quality.Report, failures map[exchange.Item]uint64) {
	faults := map[exchange.Item]itemFaults{}
	for item, count := range failures {
		faults[item] = itemFaults{failures: float64(count)}
	}
	for _, r := range reports {
		faults[r.Item] = itemFaults{
			held: Bool(r.Held), failing: Bool(r.Error != ""), failures: float64(failures[r.Item]),
		}
	}
	items := slices.SortedFunc(maps.Keys(faults), func(a, b exchange.Item) int {
		return cmp.Or(cmp.Compare(faults[b].urgency(), faults[a].urgency()), cmp.Compare(a, b))
	})
	var rest itemFaults
	for i, item := range items {
		f := faults[item]
		if i < maxItems {
			s.item(string(item), f)
			continue
		}
		rest.held += f.held
		rest.failing += f.failing
		rest.failures += f.failures
	}
	s.item(other, rest)
}

// urgency ranks present faults above past ones.
func (f itemFaults) urgency() float64 { return 2*Bool(f.held+f.failing > 0) + Bool(f.failures > 0) }

func (s Scrape) item(name string, f itemFaults) {
	s.Gauge("item_held", "1 if the item's data is held because it may be incomplete.", f.held, "item", name)
	s.Gauge("item_source_failing", "1 if the item's source failed its last probe, or its data may not be served.",
		f.failing, "item", name)
	s.Counter("item_failures_total", "Requests that failed because the item's source served nobody.", f.failures,
		"item", name)
}
