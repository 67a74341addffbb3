package source

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"xinqiao/exchange"
)

// Try makes one lookup in the service that has the item, and shows its mapping. Nothing is signed or recorded. It
// fails if the lookup cannot be made; what is wrong with the response is in the result.
func Try(ctx context.Context, sources map[string]Config, o Office, r TrialRequest) (Trial, error) {
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		if s := sources[name].Service; s == nil || s.Items[r.Item].About == "" {
			continue
		}
		l, err := new(Department).openLive(name, sources[name], o)
		if err != nil {
			return Trial{}, fmt.Errorf("source %s: %w", name, err)
		}
		defer l.system.close()
		ctx, cancel := context.WithTimeout(ctx, l.within)
		defer cancel()
		return l.system.(*web).try(ctx, r)
	}
	return Trial{}, exchange.Errorf("no service under sources has the item %s", r.Item)
}
