package govern

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// withVersions adds the members' versions to a governance snapshot while a feature is disabled, because the sharing
// authority signs offline. If the node cannot tell them, feature enable reports them as unknown.
func withVersions(cmd *cobra.Command, snapshot []byte) []byte {
	s, err := governance.ReadSnapshot(snapshot)
	if disabled, _ := s.EnableFeatures(); err != nil || len(disabled) == 0 {
		return snapshot
	}
	var fields map[string]json.RawMessage
	report, err := cli.Call(cmd, admin.ListFeatures().Raw(), admin.None{})
	if err != nil || json.Unmarshal(snapshot, &fields) != nil {
		return snapshot
	}
	fields["versions"] = report
	extended, err := json.MarshalIndent(fields, "", "  ")
	if err != nil {
		return snapshot
	}
	return append(extended, '\n')
}

// A hostVersion is what is known of one host's program. An empty version is unknown.
type hostVersion struct {
	name     string
	version  string
	features []ledger.Feature
	standby  bool
}

// hostVersions lists both hosts of every member that has certificates.
func hostVersions(cmd *cobra.Command, s governance.Snapshot, report admin.FeatureReport) (hosts []hostVersion) {
	for _, m := range s.Members {
		if !m.Active || !m.CertActive {
			continue
		}
		first := hostVersion{name: string(m.Department)}
		other := hostVersion{name: cli.Sprintf(cmd, "the other host of %s", m.Department), standby: true}
		for _, r := range report.Members {
			if r.Department != m.Department {
				continue
			}
			first.version = r.Version
			first.features = r.Features
			if r.Standby != nil {
				other.version = r.Standby.Version
				other.features = r.Standby.Features
			}
		}
		hosts = append(hosts, first)
		if m.Standby.Peer != "" {
			hosts = append(hosts, other)
		}
	}
	return hosts
}

// printRequiredUpgrades names what has to be upgraded before the changes are submitted.
func printRequiredUpgrades(cmd *cobra.Command, hosts []hostVersion, changes []ledger.FactChange) {
	var enabling []ledger.Feature
	for _, c := range changes {
		enabling = append(enabling, ledger.FeatureOf(c.Key))
	}
	var nodes, others string
	for _, h := range hosts {
		lacks := slices.ContainsFunc(enabling, func(f ledger.Feature) bool { return !slices.Contains(h.features, f) })
		unknown := cli.Sprintf(cmd, "  %s: version unknown (unreachable, or not in the snapshot)\n", h.name)
		switch {
		case h.version == "" && h.standby:
			others += unknown
		case h.version == "":
			nodes += unknown
		case lacks:
			nodes += cli.Sprintf(cmd, "  %s: version %s, which is too old\n", h.name, cli.OneLine(h.version))
		}
	}
	others += cli.Sprintf(cmd, "  xqverify and the offline verify page, wherever they are used\n"+
		"  every saved copy of the signer page, and the xinqiao program of everyone who signs or audits\n"+
		"  the calling systems and proxies that the steps in the changelog name\n")
	if nodes != "" {
		cli.Notef(cmd, "Upgrade and start these nodes first, or submitting the change will be refused:\n%s",
			strings.Map(cli.SafeRune, nodes))
	}
	cli.Notef(cmd, "No node can check these. Confirm that they are upgraded before you submit the change:\n%s",
		strings.Map(cli.SafeRune, others))
}
