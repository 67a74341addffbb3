package governance

import (
	"fmt"
	"slices"

	"xinqiao/ledger"
)

// EnableFeatures returns the changes that enable the named features, or all features if none is named.
// It skips those that are enabled already.
func (s Snapshot) EnableFeatures(names ...string) ([]ledger.FactChange, error) {
	supported := ledger.Features()
	for _, name := range names {
		if !slices.Contains(supported, ledger.Feature(name)) {
			return nil, fmt.Errorf("unknown feature %q: this version supports %v", name, supported)
		}
	}
	var changes []ledger.FactChange
	for _, f := range supported {
		if (len(names) == 0 || slices.Contains(names, string(f))) && !slices.Contains(s.Features, f) {
			changes = append(changes, f.Enable())
		}
	}
	return changes, nil
}
