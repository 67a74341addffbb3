package department

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/service"
)

// Try makes one lookup in the service that has the item, and shows its mapping. Nothing is signed or recorded. It
// fails if the lookup cannot be made; what is wrong with the response is in the result.
func Try(
	ctx context.Context, sources map[string]Config, o source.Office, r service.TrialRequest,
) (service.Trial, error) {
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		if s := sources[name].Service; s == nil || s.Items[r.Item].About == "" {
			continue
		}
		l, err := new(Sources).openLive(name, sources[name], o)
		if err != nil {
			return service.Trial{}, fmt.Errorf("source %s: %w", name, err)
		}
		defer l.system.Close()
		ctx, cancel := context.WithTimeout(ctx, l.within)
		defer cancel()
		return l.system.(*service.Client).Try(ctx, r)
	}
	return service.Trial{}, exchange.Errorf("no service under sources has the item %s", r.Item)
}
