package governance

import (
	"maps"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/rule"
)

// near reports whether at least 80 % of a limit is used.
func near(used, limit int) bool { return 5*used >= 4*limit }

// NearLimits returns a warning for each limit that the files of a bundle or a baseline have used 80 % of.
func NearLimits(files map[string][]byte) (warnings []*exchange.Message) {
	if text, ok := files[rule.RosterFile]; ok {
		roster, _ := authority.DecodeRoster(text) // a malformed one is refused elsewhere
		if near(len(roster.Digests), authority.MaxRoster) {
			warnings = append(warnings, exchange.Messagef(
				"the roster has %d of at most %d entries, one for each operator and role",
				len(roster.Digests), authority.MaxRoster))
		}
		return warnings
	}
	if near(len(files), rule.MaxFiles) {
		warnings = append(warnings, exchange.Messagef("there are %d of at most %d files", len(files), rule.MaxFiles))
	}
	if size := rule.TextSize(files); near(size, rule.MaxText) {
		warnings = append(warnings,
			exchange.Messagef("the files have %d of at most %d KiB together", size>>10, rule.MaxText>>10))
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		limit := rule.MaxFile
		if name == rule.BaselineFile {
			limit = rule.MaxBaseline
		}
		warnings = append(warnings, NearSize(name, len(files[name]), limit)...)
	}
	return warnings
}

// Limits of a department's catalogue, in bytes as encoded.
const (
	MaxCataloguePart = 90 << 10 // of one fact, and so of one item
	MaxCatalogue     = ledger.MaxCatalogueParts * MaxCataloguePart
)

// ItemSize returns how much of those limits an item uses.
func ItemSize(item exchange.CatalogueItem) int {
	b, err := canon.Marshal(item)
	if err != nil {
		return MaxCataloguePart + 1
	}
	return len(b)
}

// ItemsNearLimits is NearLimits for a department's catalogue.
func ItemsNearLimits(items []exchange.CatalogueItem) (warnings []*exchange.Message) {
	total := 0
	for _, item := range items {
		if c := item.Conditions; c != nil && near(len(c.Purposes), catalogue.MaxPurposes) {
			warnings = append(warnings, exchange.Messagef("%s has %d of at most %d purposes",
				string(item.Item), len(c.Purposes), catalogue.MaxPurposes))
		}
		size := ItemSize(item)
		total += size
		warnings = append(warnings, NearSize(string(item.Item), size, MaxCataloguePart)...)
	}
	return append(warnings, NearSize("catalogue", total, MaxCatalogue)...)
}

// NearSize returns a warning if something has used 80 % of a limit in bytes.
func NearSize(name string, size, limit int) []*exchange.Message {
	if !near(size, limit) {
		return nil
	}
	return []*exchange.Message{exchange.Messagef("%s has %d of at most %d KiB", name, size>>10, limit>>10)}
}
