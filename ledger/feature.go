package ledger

import (
	"errors"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// A Feature is what a release adds to the ledger or to the nodes' messages, and the release before cannot read. Nodes
// use it only after the sharing authority has enabled it with a FactFeature. It is never disabled, and its name never
// changes.
//
// A release has at most one feature, which is named after it, and requires those of all earlier releases. A node does
// no business on a ledger that lacks a required one, so only replay and upgrade mode ever ask for it.
type Feature string

// Feature06 is the feature of release 0.6.0.
const Feature06 Feature = "0.6"

// The required features that code refers to by name. For the first five, see replay.go.
const (
	// FeatureRenewals lets an expired key sign its own renewal, and the sharing authority move to a new root.
	FeatureRenewals Feature = "renewals"
	// FeatureFrameChains has the second engine check only each department's newest frame under a checkpoint.
	FeatureFrameChains Feature = "frame-chains"
	// FeatureParts lets a baseline or a signed bundle stand in several entries, and an item have more purposes.
	FeatureParts Feature = "parts"
	// FeatureRuleIsolation keeps a department's other rules in force when one of them no longer fits the baseline.
	FeatureRuleIsolation Feature = "rule-isolation"
	// FeatureLiveLimits replaces the limits that count over a ledger's lifetime with limits on live facts and rates.
	FeatureLiveLimits Feature = "live-limits"
	// FeatureOwnRecords puts the rules with the legal basis subject_request into effect.
	FeatureOwnRecords Feature = "own-records"
	// FeatureCourtOrders puts the rules with the legal basis legal_claim into effect.
	FeatureCourtOrders Feature = "court-orders"
)

// RequiredFeatures returns the features of the releases up to 0.5.0, oldest first.
func RequiredFeatures() []Feature {
	return []Feature{
		"data-time", "revalidation", "systems", "verdicts", "lists", "documents", "matters", "cases", "watches",
		"rounds", "witnesses", "status-parts", "citizens", "deliveries", "issued-codes", "recalls", FeatureRenewals,
		"cosigners", "watch-checks", "status-changes", FeatureFrameChains, "standby", "list-names", "name-checks",
		"signed-reviews", "table-indexes", "keywords", "contracts", "loads", FeatureParts, FeatureRuleIsolation,
		FeatureLiveLimits, "case-extensions", "successions", "matches", FeatureOwnRecords, "representatives",
		FeatureCourtOrders, "signed-systems", "bystanders", "subject-blocks", "moved-matters", "endpoints",
		"certificate-guide",
	}
}

// Features returns the features that this version supports, oldest first.
func Features() []Feature { return append(RequiredFeatures(), Feature06) }

// ErrTooOld means that the ledger has enabled a feature that this program does not know. Nothing is damaged: a newer
// program continues from what is stored.
var ErrTooOld = errors.New("this program is too old")

// A TooOldError is ErrTooOld with the name of the feature.
type TooOldError struct{ Feature Feature }

// Error names the feature and the remedy.
func (e *TooOldError) Error() string { return e.Message().Error() }

// Unwrap returns ErrTooOld.
func (e *TooOldError) Unwrap() error { return ErrTooOld }

// Message returns the error in translatable form.
func (e *TooOldError) Message() *exchange.Message {
	return exchange.Messagef("this program is too old for feature %s; install a newer one", e.Feature)
}

// Supported returns a TooOldError unless this program knows f.
func (f Feature) Supported() error { return f.among(Features()) }

func (f Feature) among(known []Feature) error {
	if slices.Contains(known, f) {
		return nil
	}
	return &TooOldError{Feature: f}
}

// releasePrefix begins the key of a feature that is named after a release.
const releasePrefix = "release-"

// Key returns the key of the feature's fact. A key begins with a letter and has no dots, and a node of the last
// release must be able to read it to say that it is too old. So the feature 0.6 has the key release-0-6.
func (f Feature) Key() string {
	if !strings.Contains(string(f), ".") {
		return string(f)
	}
	return releasePrefix + strings.ReplaceAll(string(f), ".", "-")
}

// FeatureOf returns the feature whose fact has the key.
func FeatureOf(key string) Feature {
	if release, ok := strings.CutPrefix(key, releasePrefix); ok && strings.Contains(release, "-") {
		return Feature(strings.ReplaceAll(release, "-", "."))
	}
	return Feature(key)
}

// Enable returns the change by which the sharing authority enables f.
func (f Feature) Enable() FactChange {
	return FactChange{Type: FactFeature, Key: f.Key(), Action: Set}
}

// Enabled reports whether this node has verified the entry that enables f. Other nodes may verify it earlier, so
// only senders check this: receivers accept everything that they support.
func (l *Ledger) Enabled(f Feature) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	fact := l.state.facts.get(FactFeature, f.Key())
	return fact != nil && fact.Version <= l.verified
}

// Feature returns the fact that has enabled f, or nil.
func (v *View) Feature(f Feature) *Fact { return v.Fact(FactFeature, f.Key()) }

// checkSupported refuses to enable a feature that this program does not know, because this node would halt at that
// entry.
func (l *Ledger) checkSupported(entries []Entry) error {
	for _, e := range entries {
		if e.Fact == nil || e.Fact.Type != FactFeature {
			continue
		}
		if err := FeatureOf(e.Fact.Key).among(l.state.supported); err != nil {
			return err
		}
	}
	return nil
}
