package publish

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/rule"
)

// checkFeatures refuses items that older nodes could not decode, which would make them deny requests for every item
// in the same part of the catalogue.
func (p *Publisher) checkFeatures(items []exchange.CatalogueItem) error {
	for _, c := range items {
		for _, use := range []struct {
			used    bool
			keys    string
			feature ledger.Feature
		}{
			{c.NeedsLists(), "rows or params", ledger.FeatureLists},
			{c.MaterialType != "", "materialType", ledger.FeatureMatters},
			{len(c.Documents) > 0, "documents", ledger.FeatureDocuments},
			{c.Table != nil, "table", ledger.FeatureDeliveries},
			{c.IsMatch(), "about roll", ledger.FeatureMatches},
			{len(c.IssuedCodes) > 0, "issuedCodes", ledger.FeatureIssuedCodes},
			{len(c.Keywords) > 0, "keywords", ledger.FeatureKeywords},
			{slices.ContainsFunc(c.Fields, NeedsContracts), "unit or keyPart", ledger.FeatureContracts},
			{catalogue.HasManyPurposes(c), "a list of more than 64 purposes", ledger.FeatureParts},
		} {
			if use.used && !p.host.Ledger.Enabled(use.feature) {
				return disabled(fmt.Sprintf("%s: %s", c.Item, use.keys), use.feature)
			}
		}
	}
	return nil
}

// NeedsContracts reports whether a field can be published only with ledger.FeatureContracts.
func NeedsContracts(f exchange.CatalogueField) bool { return f.Unit != "" || f.KeyPart }

// checkRuleFeatures refuses rules with keys that older nodes do not know: they would read none of the bundle.
func (p *Publisher) checkRuleFeatures(b rule.Bundle) error {
	if own := b.Restrictions; own != nil && len(own.Rolls) > 0 && !p.host.Ledger.Enabled(ledger.FeatureMatches) {
		return fmt.Errorf("%w: %w", rule.ErrBundle, disabled("restrictions: rolls", ledger.FeatureMatches))
	}
	for _, r := range b.Rules {
		switch {
		case len(r.Params) > 0 && !p.host.Ledger.Enabled(ledger.FeatureLists):
			return fmt.Errorf("%w: %w", rule.ErrBundle, disabled("rule "+r.ID+": params", ledger.FeatureLists))
		case r.Watch && !p.host.Ledger.Enabled(ledger.FeatureWatches):
			return fmt.Errorf("%w: %w", rule.ErrBundle, disabled("rule "+r.ID+": watch", ledger.FeatureWatches))
		case needsOwnRecords(r) && !p.host.Ledger.Enabled(ledger.FeatureOwnRecords):
			return fmt.Errorf("%w: %w", rule.ErrBundle,
				disabled("rule "+r.ID+": subject_request", ledger.FeatureOwnRecords))
		case r.IsMatch() && !p.host.Ledger.Enabled(ledger.FeatureMatches):
			return fmt.Errorf("%w: %w", rule.ErrBundle, disabled("rule "+r.ID+": matches", ledger.FeatureMatches))
		}
	}
	return nil
}

func needsOwnRecords(r policy.Rule) bool {
	return len(r.Logins)+len(r.Representatives) > 0 ||
		slices.ContainsFunc(r.To, func(to policy.Recipient) bool { return len(to.Roles) == 0 })
}

func disabled(what string, f ledger.Feature) error {
	return fmt.Errorf("%s needs the feature %s, which the sharing authority enables with xinqiao feature enable: %w",
		what, f, ledger.ErrFeatureDisabled)
}
