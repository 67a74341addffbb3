package ledger

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// A Feature names entry kinds, fact types or message fields that older nodes cannot read. Nodes use them only after
// the sharing authority has enabled the feature with a FactFeature. A feature is never disabled.
type Feature string

// The features. Their names are recorded on the ledger and never change.
const (
	// FeatureDataTime adds the time of the source's data to responses.
	FeatureDataTime Feature = "data-time"
	// FeatureRevalidation lets a holder release a response whose basis was replaced by facts that still permit it.
	FeatureRevalidation Feature = "revalidation"
	// FeatureSystems lets departments record changes of their calling systems.
	FeatureSystems Feature = "systems"
	// FeatureVerdicts lets departments commit to the verdicts of their reviews.
	FeatureVerdicts Feature = "verdicts"
	// FeatureLists adds items with several rows, parameters in requests, and several licences in one response.
	FeatureLists Feature = "lists"
	// FeatureDocuments adds subjects who are identified by another document than a citizen number.
	FeatureDocuments Feature = "documents"
	// FeatureMatters lets departments publish definitions of their matters, and adds material types.
	FeatureMatters Feature = "matters"
	// FeatureCases adds consent sheets to legal bases, and statements about joint cases.
	FeatureCases Feature = "cases"
	// FeatureWatches lets a department be told that a record has changed.
	FeatureWatches Feature = "watches"
	// FeatureRounds has checkpoints cosigned every two seconds, and at once when a node requests it.
	FeatureRounds Feature = "rounds"
	// FeatureWitnesses lets the sharing authority name the members that cosign checkpoints.
	FeatureWitnesses Feature = "witnesses"
	// FeatureStatusParts lets a department's licence status list have more than MaxCatalogueParts earlier parts.
	FeatureStatusParts Feature = "status-parts"
	// FeatureCitizens adds the citizen portal, complaints and the disclosure register, and deferrals in requests.
	FeatureCitizens Feature = "citizens"
	// FeatureDeliveries adds areas as subjects, and tables that are delivered as files.
	FeatureDeliveries Feature = "deliveries"
	// FeatureIssuedCodes lets a catalogue list credit codes that were issued with a wrong check character.
	FeatureIssuedCodes Feature = "issued-codes"
	// FeatureRecalls lets a holder recall its responses, and their recipients confirm that.
	FeatureRecalls Feature = "recalls"
	// FeatureRenewals lets an expired key sign its own renewal, and the sharing authority move to a new root.
	FeatureRenewals Feature = "renewals"
	// FeatureCosigners keeps a new member out of the cosigning quorum until its node runs, and has nodes report to
	// their peers when they cannot sign.
	FeatureCosigners Feature = "cosigners"
	// FeatureWatchChecks lets a restored node ask whether a watch was cancelled after its backup.
	FeatureWatchChecks Feature = "watch-checks"
	// FeatureStatusChanges lets a licence status list change without making its department's other accesses stale.
	FeatureStatusChanges Feature = "status-changes"
	// FeatureFrameChains has the second engine check only each department's newest frame under a checkpoint.
	FeatureFrameChains Feature = "frame-chains"
	// FeatureStandby lets a department have a second host, and record which one is active.
	FeatureStandby Feature = "standby"
	// FeatureListNames adds names, laws and verdicts of misuse to the statements of a person's access list.
	FeatureListNames Feature = "list-names"
	// FeatureNameChecks has holders charge only wrong names to a quota, and lets a matter require that a record exists.
	FeatureNameChecks Feature = "name-checks"
	// FeatureSignedReviews sends holders the officer's signature with each batch confirmation and verdict.
	FeatureSignedReviews Feature = "signed-reviews"
	// FeatureTableIndexes sends the index of the people in a table to a restored party and to the sharing authority.
	FeatureTableIndexes Feature = "table-indexes"
	// FeatureKeywords lets a catalogue item have search words.
	FeatureKeywords Feature = "keywords"
	// FeatureContracts lets a catalogue state the unit of a number, and a list's key of several fields.
	FeatureContracts Feature = "contracts"
	// FeatureLoads records each item's data in force, and names it in the detail of an access.
	FeatureLoads Feature = "loads"
	// FeatureParts lets a baseline or a signed bundle stand in several entries, and an item have more purposes.
	FeatureParts Feature = "parts"
	// FeatureRuleIsolation keeps a department's other rules in force when one of them no longer fits the baseline.
	FeatureRuleIsolation Feature = "rule-isolation"
	// FeatureLiveLimits replaces the limits that count over a ledger's lifetime with limits on live facts and rates.
	FeatureLiveLimits Feature = "live-limits"
	// FeatureCaseExtensions lets a case continue under a new signature when its consent ends.
	FeatureCaseExtensions Feature = "case-extensions"
	// FeatureSuccessions lets the sharing authority move items and matters to another department.
	FeatureSuccessions Feature = "successions"
	// FeatureMatches adds rolls as subjects, and the items, rules and restrictions for matching them.
	FeatureMatches Feature = "matches"
	// FeatureOwnRecords lets people fetch, certify and correct their own records.
	FeatureOwnRecords Feature = "own-records"
	// FeatureRepresentatives adds relationships from registers, their blocks, adults' guardians and heirs in cases.
	FeatureRepresentatives Feature = "representatives"
	// FeatureCourtOrders adds the legal basis legal_claim.
	FeatureCourtOrders Feature = "court-orders"
	// FeatureSignedSystems lets a department sign its list of calling systems.
	FeatureSignedSystems Feature = "signed-systems"
	// FeatureBystanders lets members follow the ledger in batches while no entry concerns them.
	FeatureBystanders Feature = "bystanders"
	// FeatureSubjectBlocks has a register confirm whoever acts on paper evidence for a subject with any block.
	FeatureSubjectBlocks Feature = "subject-blocks"
	// FeatureMovedMatters has holders deny a department's new cases in a matter that has moved away from it.
	FeatureMovedMatters Feature = "moved-matters"
	// FeatureEndpoints adds endpoints to the recorded and the signed lists of calling systems.
	FeatureEndpoints Feature = "endpoints"
	// FeatureCertificateGuide has a person's certificate say how its recipient checks it.
	FeatureCertificateGuide Feature = "certificate-guide"
	// Feature06 is the one feature of release 0.6.0. Whatever a node of 0.5.0 cannot read waits for it.
	Feature06 Feature = "0.6"
)

// ErrFeatureDisabled means that an entry requires a feature that the sharing authority has not enabled.
var ErrFeatureDisabled = errors.New("feature is not enabled")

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

// A gate lists the entry kinds and fact types that require a feature. Code that sends a new message field checks
// Ledger.Enabled itself.
type gate struct {
	feature Feature
	kinds   []Kind
	facts   []FactType
	changes func(*FactChange) bool // optional: the changes of other fact types
}

// gates declares every feature of this version, oldest first.
func gates() []gate {
	return []gate{
		{feature: FeatureDataTime},
		{feature: FeatureRevalidation},
		{feature: FeatureSystems, facts: []FactType{FactSystems}},
		{feature: FeatureVerdicts, facts: []FactType{FactVerdict}},
		{feature: FeatureLists},
		{feature: FeatureDocuments},
		{feature: FeatureMatters, facts: []FactType{FactMatters}},
		{feature: FeatureCases, kinds: []Kind{KindStatement}},
		{feature: FeatureWatches},
		{feature: FeatureRounds},
		{feature: FeatureWitnesses, facts: []FactType{FactWitnesses}},
		{feature: FeatureStatusParts, changes: (*FactChange).extendsStatus},
		{feature: FeatureCitizens},
		{feature: FeatureDeliveries},
		{feature: FeatureIssuedCodes},
		{feature: FeatureRecalls, facts: []FactType{FactRecall}},
		{feature: FeatureRenewals},
		{feature: FeatureCosigners, changes: (*FactChange).setsPending},
		{feature: FeatureWatchChecks},
		{feature: FeatureStatusChanges, changes: func(c *FactChange) bool { return c.Continues }},
		{feature: FeatureFrameChains},
		{feature: FeatureStandby, facts: []FactType{FactHost}, changes: (*FactChange).setsStandby},
		{feature: FeatureListNames},
		{feature: FeatureNameChecks},
		{feature: FeatureSignedReviews},
		{feature: FeatureTableIndexes},
		{feature: FeatureKeywords},
		{feature: FeatureContracts},
		{feature: FeatureLoads, facts: []FactType{FactLoad}},
		{feature: FeatureParts, facts: []FactType{FactPart}, changes: (*FactChange).hasRoot},
		{feature: FeatureRuleIsolation},
		{feature: FeatureLiveLimits, changes: (*FactChange).retiresAdministrators},
		{feature: FeatureCaseExtensions},
		{feature: FeatureSuccessions, facts: []FactType{FactSuccession}},
		{feature: FeatureMatches},
		{feature: FeatureOwnRecords},
		{feature: FeatureRepresentatives, facts: []FactType{FactBlockKey, FactBlock}},
		{feature: FeatureCourtOrders},
		{feature: FeatureSignedSystems, facts: []FactType{FactSignedSystems}},
		{feature: FeatureBystanders},
		{feature: FeatureSubjectBlocks},
		{feature: FeatureMovedMatters},
		{feature: FeatureEndpoints},
		{feature: FeatureCertificateGuide},
		{feature: Feature06},
	}
}

func (g gate) covers(e Entry) bool {
	return slices.Contains(g.kinds, e.Kind) ||
		e.Fact != nil && (slices.Contains(g.facts, e.Fact.Type) || g.changes != nil && g.changes(e.Fact))
}

// Features returns the features that this version supports, oldest first.
func Features() []Feature {
	var features []Feature
	for _, g := range gates() {
		features = append(features, g.feature)
	}
	return features
}

// RequiredFeatures returns the features without which a node does no business.
func RequiredFeatures() []Feature {
	return slices.DeleteFunc(Features(), func(f Feature) bool { return f == Feature06 })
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

// enabled reports whether f's entry has been applied. What Apply does may depend on it: all replicas see it at the
// same index.
func (s *State) enabled(f Feature) bool { return s.facts.get(FactFeature, f.Key()) != nil }

// checkGates refuses entries that require a disabled feature. Both the author and the leader call it before an
// entry is proposed: once it is in the log, an older node halts at it, whatever the state machine decides.
// It also refuses to enable a feature that this program does not know, because this node would halt at that entry.
func (l *Ledger) checkGates(entries ...Entry) error {
	for _, e := range entries {
		if e.Fact == nil || e.Fact.Type != FactFeature {
			continue
		}
		if err := FeatureOf(e.Fact.Key).among(l.state.supported); err != nil {
			return err
		}
	}
	for _, g := range l.gates {
		if slices.ContainsFunc(entries, g.covers) && !l.Enabled(g.feature) {
			return fmt.Errorf("%w: %s", ErrFeatureDisabled, g.feature)
		}
	}
	return nil
}
