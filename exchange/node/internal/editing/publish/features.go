package publish

import (
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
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

func disabled(what string, f ledger.Feature) error {
	return fmt.Errorf("%s needs the feature %s, which the sharing authority enables with xinqiao feature enable: %w",
		what, f, ledger.ErrFeatureDisabled)
}
