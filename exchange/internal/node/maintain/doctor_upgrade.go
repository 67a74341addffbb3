package maintain

import (
	"context"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// Reasons of findings about an upgrade.
const (
	ReasonTooOld           Reason = "program-too-old"
	ReasonUpgradeMode      Reason = "upgrade-mode"
	ReasonUpgradeData      Reason = "upgrade-data"
	ReasonUpgradeStep      Reason = "upgrade-step"
	ReasonUpgradeUnchecked Reason = "upgrade-unchecked"
)

// lastRelease is the one earlier release that knows every required feature.
const lastRelease = "0.5"

// ownVersion returns the version of the host that sent a status, or "".
func ownVersion(s admin.ClusterStatus) string {
	if s.Standby != nil { // its entry among the members describes the active host
		return s.Standby.This.Version
	}
	for _, m := range s.Members {
		if m.Department == s.Department {
			return m.Version
		}
	}
	return ""
}

// peerVersion fails for a member that runs a release before the last. Such a program does not know that it is too old.
// Before this node's own upgrade, that is expected.
func (d *doctor) peerVersion(dept exchange.Dept, version string) {
	if d.runs && !d.otherProgram && semver.Compare(semver.MajorMinor("v"+version), "v"+lastRelease) < 0 {
		d.addMessage("member "+string(dept), FindingFail, ReasonUpgradeStep,
			exchange.Messagef("%s runs a release before %s, which cannot work with this one: upgrade its node",
				dept, lastRelease))
	}
}

// stoppedFeatures notes the features of a stopped node's ledger.
func (d *doctor) stoppedFeatures(h *host.Host) {
	disabled := func(f ledger.Feature) bool { return !h.Ledger.Enabled(f) }
	d.features = slices.DeleteFunc(ledger.Features(), disabled)
	d.hasFeatures = h.Ledger.Size() > 0
}

// runningFeatures notes the features of a running node's ledger.
func (d *doctor) runningFeatures(ctx context.Context) {
	s, err := admin.Snapshot().Call(ctx, admin.NewClient(d.cfg.Data), admin.SnapshotQuery{})
	d.features = s.Features
	d.hasFeatures = err == nil && s.Node.Size > 0
}

// upgrade says by which path the node is upgraded to this program, and what to do first. sources has compared the data.
func (d *doctor) upgrade(ctx context.Context) {
	if d.runs {
		d.runningFeatures(ctx)
	}
	enabled := func(f ledger.Feature) bool { return slices.Contains(d.features, f) }
	missing := slices.DeleteFunc(ledger.RequiredFeatures(), enabled)
	switch {
	case !d.hasFeatures && d.otherProgram:
		d.addMessage("upgrade", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
			"the path of the upgrade depends on the ledger's features, which the node has not reported"))
	case !d.hasFeatures: // a new node, or one whose ledger has a finding of its own
	case len(missing) > 0:
		d.pathWithoutFeatures(len(missing))
		d.dormantRules(ctx, missing)
	case d.otherProgram, !d.runs && !enabled(ledger.Feature06):
		d.addMessage("upgrade", FindingOK, "", exchange.Messagef(
			"upgrade one node at a time: the ledger has every feature that this version requires"))
	}
	if d.otherProgram {
		d.uncomparedNames(ctx)
	}
	if d.otherProgram && d.status.Standby != nil {
		d.addMessage("standby", FindingWarn, ReasonUpgradeStep, exchange.Messagef(
			"upgrade both hosts, one directly after the other: an older host cannot take over from a newer one"))
	}
}

// pathWithoutFeatures names the path for a ledger that lacks required features. A node that is already in upgrade mode
// has said so in its readiness checks.
func (d *doctor) pathWithoutFeatures(missing int) {
	warn := func(path *exchange.Message) { d.addMessage("upgrade", FindingWarn, ReasonUpgradeMode, path) }
	switch {
	case !d.runs:
		warn(exchange.Messagef("missing features: %d; the node will start in upgrade mode. Unless the other nodes "+
			"have these features already, stop all nodes and upgrade them together", missing))
	case !d.otherProgram:
	case strings.HasPrefix(ownVersion(d.status), lastRelease+"."):
		warn(exchange.Messagef("missing features: %d; stop all nodes and upgrade them together. To avoid that pause, "+
			"first enable the features with the running version, then upgrade one node at a time", missing))
	default:
		warn(exchange.Messagef("missing features: %d; stop all nodes and upgrade them together", missing))
	}
}

// dormantRules names the rules that permit nothing now, and will once the missing features are enabled.
func (d *doctor) dormantRules(ctx context.Context, missing []ledger.Feature) {
	var dormant []exchange.BasisKind
	if slices.Contains(missing, ledger.FeatureOwnRecords) {
		dormant = append(dormant, exchange.BasisSubjectRequest)
	}
	if slices.Contains(missing, ledger.FeatureCourtOrders) {
		dormant = append(dormant, exchange.BasisLegalClaim)
	}
	if len(dormant) == 0 {
		return
	}
	s, err := admin.Snapshot().Call(ctx, admin.NewClient(d.cfg.Data), admin.SnapshotQuery{Rules: true})
	if err != nil || s.Rules == nil {
		d.addMessage("rules", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
			"comparing the rules and the roster with the ledger needs the running node: start it, and check again"))
		return
	}
	book, err := host.ReadRuleBook(d.cfg, "", s)
	if err != nil {
		d.add("rules", FindingFail, ReasonBrokenUse, err.Error())
	}
	for _, r := range book.Rules {
		for _, basis := range dormant {
			if slices.Contains(r.Basis, basis) {
				d.addMessage("rule", FindingWarn, ReasonUpgradeStep, exchange.Messagef(
					"review the rule %s of %s: its basis %s takes effect with the new features", r.ID, r.Item, basis))
			}
		}
	}
}
