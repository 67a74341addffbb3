package governance

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// EnableFeatures returns the changes that enable the named features, or all features if none is named.
// It skips those that are enabled already.
func (s Standing) EnableFeatures(names ...string) ([]ledger.FactChange, error) {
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

// CheckStandby returns an error unless members may have a second host.
func (s Standing) CheckStandby() error {
	if slices.Contains(s.Features, ledger.FeatureStandby) {
		return nil
	}
	return exchange.Errorf("a second host needs the feature standby: upgrade all nodes, then run xinqiao feature enable")
}

// checkBaselineFeatures refuses a baseline with keys that older nodes cannot parse while such nodes may be running.
// They would deny every request.
func (s Standing) checkBaselineFeatures(baseline []byte) error {
	disabled := func(f ledger.Feature) bool { return !slices.Contains(s.Features, f) }
	if files, _ := rule.DecodeBundle(baseline); disabled(ledger.FeatureParts) && !rule.FitsOneEntry(files) {
		return errNeedsParts("baseline", files)
	}
	gated := []ledger.Feature{ledger.FeatureMatters, ledger.FeatureCitizens, ledger.FeatureRepresentatives,
		ledger.FeatureCourtOrders}
	if !slices.ContainsFunc(gated, disabled) {
		return nil
	}
	var book RuleBook
	s.Rules = &RuleStanding{Baseline: baseline}
	if err := book.LoadBaseline(exchange.Authority, s); err != nil {
		return err
	}
	const message = "baseline: %s needs the feature %s: upgrade all nodes, then run xinqiao feature enable"
	switch {
	case len(book.Baseline.Materials) > 0 && disabled(ledger.FeatureMatters):
		return fmt.Errorf(message, "materials", ledger.FeatureMatters)
	case book.Baseline.Portal.Centre != "" && disabled(ledger.FeatureCitizens):
		return fmt.Errorf(message, "portal", ledger.FeatureCitizens)
	case len(book.Baseline.Relationships) > 0 && disabled(ledger.FeatureRepresentatives):
		return fmt.Errorf(message, "relationships", ledger.FeatureRepresentatives)
	case len(book.Baseline.LostBlockKeys) > 0 && disabled(ledger.FeatureRepresentatives):
		return fmt.Errorf(message, "lost_block_keys", ledger.FeatureRepresentatives)
	case len(book.Baseline.Courts) > 0 && disabled(ledger.FeatureCourtOrders):
		return fmt.Errorf(message, "courts", ledger.FeatureCourtOrders)
	}
	return nil
}
