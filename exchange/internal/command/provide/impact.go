package provide

import (
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/policy"
)

// noteMissingRules warns that a grant is of no use yet. The grant is made, so a failed check is only noted.
func noteMissingRules(cmd *cobra.Command, share governance.ShareInfo) {
	s, err := snapshot.Part(cmd, admin.SnapshotQuery{Rules: true, Uses: true})
	if err != nil {
		cli.Notef(cmd, "Whether a rule admits the requester was not checked: %s\n", cli.LocaleOf(cmd).Translate(err))
		return
	}
	for _, u := range impact.Broken(s.Uses, share.Provider) {
		granted := slices.ContainsFunc(share.Items, func(i policy.GrantItem) bool { return i.Item == u.Item })
		if u.Kind != impact.Grant || u.Holder != share.Provider || u.Requester != share.Requester || !granted {
			continue
		}
		for _, f := range u.Faults {
			if f.Cause == impact.NoRule {
				cli.Notef(cmd, "!! WARNING: no rule lets %s request %s for %s, so such requests will be denied.\n"+
					"!! Add a rule, then run xinqiao policy sign and xinqiao policy publish.\n",
					u.Requester, u.Item, f.Code)
			}
		}
	}
}

// noteLimits prints the warnings about limits that are nearly reached.
func noteLimits(cmd *cobra.Command, warnings []*exchange.Message) {
	for _, w := range warnings {
		cli.Notef(cmd, "Close to a limit: %s\n", cli.LocaleOf(cmd).Translate(w))
	}
}
