package maintain

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
	"xinqiao/ledger/buildinfo"
	"xinqiao/policy"
)

// Reasons of findings about the program's version.
const (
	ReasonTooOld           Reason = "program-too-old"
	ReasonUpgradeData      Reason = "upgrade-data"
	ReasonUpgradeStep      Reason = "upgrade-step"
	ReasonUpgradeUnchecked Reason = "upgrade-unchecked"
)

// firstRelease is the only one that has no status.
const firstRelease = "0.1.0"

// precedes compares two releases. Their programs add "-dev" to the version, which does not count.
func precedes(a, b string) bool {
	var x, y [2]int
	_, errA := fmt.Sscanf(a, "%d.%d", &x[0], &x[1])
	_, errB := fmt.Sscanf(b, "%d.%d", &y[0], &y[1])
	return errA == nil && errB == nil && slices.Compare(x[:], y[:]) < 0
}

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

// runningRelease begins to check an upgrade if the node runs an earlier release.
func (d *doctor) runningRelease(version string) {
	if precedes(version, buildinfo.Version) {
		d.upgradeFrom = version
		d.addMessage("upgrade", FindingOK, "", exchange.Messagef("checking the upgrade from %s to %s; "+
			"calling systems, scripts and the JDBC exporter are not checked", version, buildinfo.Version))
	}
}

// stoppedRelease is runningRelease for a stopped node. Its files have no version, but its features give a lower bound.
func (d *doctor) stoppedRelease(l *ledger.Ledger) {
	version := firstRelease
	for release, feature := range map[string]ledger.Feature{"0.2.0": ledger.FeatureDataTime,
		"0.3.0": ledger.FeatureRenewals, "0.4.0": ledger.FeatureLoads, "0.5.0": ledger.FeatureEndpoints} {
		if l.Enabled(feature) && precedes(version, release) {
			version = release
		}
	}
	if l.Size() > 0 && precedes(version, buildinfo.Version) {
		d.upgradeFrom = version
		d.addMessage("upgrade", FindingOK, "", exchange.Messagef("checking the upgrade from %s or later to %s; "+
			"calling systems, scripts and the JDBC exporter are not checked", version, buildinfo.Version))
	}
}

// crosses reports whether the upgrade has to make the steps of a release.
func (d *doctor) crosses(release string) bool { return precedes(d.upgradeFrom, release) }

// upgrade makes the changelog's steps that the other checks do not cover. sources has compared the data.
func (d *doctor) upgrade(ctx context.Context) {
	if d.upgradeFrom == "" {
		return
	}
	d.upgradeFiles()
	d.upgradeHosts()
	d.upgradeRules(ctx)
	d.upgradeCases()
	if !d.crosses("0.4.0") {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(d.cfg.Sources)) {
		for _, step := range sourceSteps(d.cfg.Sources[name]) {
			d.addMessage("source "+name, FindingWarn, ReasonUpgradeUnchecked, step)
		}
	}
	if d.hasVaultItems {
		d.addMessage("vault", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
			"only the upgraded node can tell whether a licence is missing: after the restart, run xinqiao doctor"))
	}
}

// upgradeFiles reads the files without which this release does not start, and which the old one has accepted.
func (d *doctor) upgradeFiles() {
	if _, err := host.ReadNotices(gm.Emmansun(), d.cfg.Notices); err != nil {
		d.add("notices", FindingFail, ReasonConfig, err.Error())
	}
	if _, err := host.ReadSystems(d.cfg); err != nil {
		d.add("systems", FindingFail, ReasonConfig, err.Error())
	}
	for _, operator := range d.cfg.Operators {
		if operator.ID == exchange.PortalOperator {
			d.addMessage("operators", FindingWarn, ReasonUpgradeStep, exchange.Messagef(
				"rename the operator %s, who can make no request once the feature own-records is enabled", operator.ID))
		}
	}
}

// upgradeHosts names the other processes that have to be upgraded with the node.
func (d *doctor) upgradeHosts() {
	if d.status.Standby != nil || d.recorded.Members[d.cfg.Department].Standby.Peer != "" {
		d.addMessage("standby", FindingWarn, ReasonUpgradeStep, exchange.Messagef(
			"upgrade both hosts, one directly after the other: an older host cannot take over from a newer one"))
	}
	if _, agent := host.AgentSocket(d.cfg.Keyring); agent && d.crosses("0.4.0") {
		d.addMessage("keyring", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
			"upgrade the key agent too; if a systemd drop-in gives it its passphrase, set StandardInput= there"))
	}
}

// upgradeRules reads the rules as this release does, where the node cannot say what no longer works.
func (d *doctor) upgradeRules(ctx context.Context) {
	if !d.crosses("0.4.0") {
		return
	}
	s, err := admin.Standing().Call(ctx, admin.NewClient(d.cfg.Data), admin.StandingQuery{Rules: true})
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
		for _, basis := range []policy.BasisKind{policy.SubjectRequest, policy.LegalClaim} {
			if slices.Contains(r.Basis, basis) {
				d.addMessage("rule", FindingWarn, ReasonUpgradeStep, exchange.Messagef(
					"review the rule %s of %s: its basis %s takes effect with the new features", r.ID, r.Item, basis))
			}
		}
	}
}

// upgradeCases names what can stop a department's matters and open cases. Only its own node can read those.
func (d *doctor) upgradeCases() {
	if files, _ := os.ReadDir(governance.MattersDir(d.cfg.Rules)); len(files) == 0 {
		return
	}
	if d.crosses("0.4.0") {
		d.addMessage("matters", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
			"a matter stops if it names a code that the baseline lacks, and so does an open counter case without "+
				"a witnessing officer: run xinqiao matter check, and tell the clerks"))
	}
	d.addMessage("cases", FindingWarn, ReasonUpgradeUnchecked, exchange.Messagef(
		"a material of an open case becomes invalid if access to it had ever ended: "+
			"after the upgrade, run xinqiao case list and request such materials again"))
}
