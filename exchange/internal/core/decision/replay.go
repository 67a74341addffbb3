package decision

import (
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/catalogue"
)

// This file has what a decision takes from the ledger's features. Every new decision finds them enabled, but a past
// one is evaluated again by the rules of its time. A decision names a feature only where that changes its result.

// DecidingFeatures returns the facts of the features that can change a decision, with nil for one that is not enabled.
func DecidingFeatures(v *ledger.View) []*ledger.Fact {
	return []*ledger.Fact{v.Feature(ledger.FeatureRuleIsolation), v.Feature(ledger.FeatureParts)}
}

// acceptsPurposes reports whether an item's list of purposes is within the limit, which FeatureParts has raised.
func (r *Reading) acceptsPurposes(v *ledger.View, item exchange.CatalogueItem) bool {
	if !catalogue.HasManyPurposes(item) {
		return true
	}
	feature := v.Feature(ledger.FeatureParts)
	r.beside(feature)
	return feature != nil
}

// isolatesRules reports whether a bundle's other rules stay in force when one of them does not compile.
func (r *Reading) isolatesRules(v *ledger.View) bool {
	feature := v.Feature(ledger.FeatureRuleIsolation)
	r.beside(feature)
	return feature != nil
}
