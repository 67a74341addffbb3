package citizen

import (
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/authority"
)

// newEmergencyCommand returns `xinqiao emergency`: who has read without consent because it
// could not wait, and what others say of it.
func newEmergencyCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "emergency",
		Short: "Declare and review emergency access",
		Long: `Manage emergency access (应急访问, PIPL Art. 13(1)(4)). A declaration opens one person's records for
at most four hours, and another department reviews it within three working days.

An overdue review blocks the department's further emergency access until it is reviewed. If two
departments or the sharing authority find the access unjustified, the block lasts until the
authority lifts it.`,
	}, newEmergencyDeclare(), newEmergencyList(), newEmergencyReview())
}

func newEmergencyList() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List emergency accesses and their review status",
		Example: "  xinqiao emergency list --config node.yaml",
		RunE: cli.With(snapshot.Shares, func(cmd *cobra.Command, s governance.Snapshot, _ []string) error {
			return printEmergencies(cmd, append([]authority.Emergency{}, s.Emergencies...), s.Emergencies...)
		}),
	}, snapshot.Flags)
}

// printEmergencies prints v in JSON, or list as a table.
func printEmergencies(cmd *cobra.Command, v any, list ...authority.Emergency) error {
	return cli.Show(cmd, v, func(w io.Writer) {
		cli.Header(cmd, w, "EMERGENCY\tUSED BY\tPROVIDER\tDECLARED\tREADS\tSTATE\tREVIEW BY\tREVIEWED BY")
		for _, e := range list {
			cli.Row(w, e.ID, e.Grantee, e.Provider, cli.LocalTime(e.At), e.Reads, e.State(time.Now()),
				render.LastDay(cmd, e.Due), e.By)
		}
	})
}

func newEmergencyReview() *cobra.Command {
	var act governance.ReviewAct
	cmd := cli.New(&cobra.Command{
		Use:   "review EMERGENCY justified|unjustified|lifted",
		Short: "Review another department's emergency access",
		Long: `Record whether another department's emergency access was justified. Examine its incident file and
accesses first. A review is visible to all members, so include no personal names.

The sharing authority signs its review offline (--standing, --keyring, --out) for any node to
submit. It can overrule a department, and only it can lift the suspension after an unjustified
access.`,
		Example: `  xinqiao emergency review 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 justified --text "file 120-1 seen, two fields read" --config node.yaml
  xinqiao emergency review 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 lifted --text "staff trained, No. 12" --standing inbox.json --keyring authority/keys.xq --out outbox.json`,
		Args: cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			act.Emergency, act.Verdict = args[0], authority.Verdict(args[1])
			if snapshot.Offline(cmd) {
				return signReview(cmd, act)
			}
			e, err := cli.Call(cmd, admin.ReviewEmergency(), act)
			if err != nil {
				return err
			}
			return printEmergencies(cmd, e, e)
		},
	}, snapshot.OptionalChangeFlags)
	cli.RequiredString(cmd, &act.Text, "text", "reason, without personal names")
	cmd.Flags().String("config", "", "configuration file of the running node")
	cmd.MarkFlagsOneRequired("config", "standing")
	cmd.MarkFlagsMutuallyExclusive("config", "standing")
	cmd.MarkFlagsRequiredTogether("standing", "keyring", "out")
	return cmd
}

// signReview signs the authority's word on an emergency.
func signReview(cmd *cobra.Command, act governance.ReviewAct) error {
	s, err := snapshot.Shares(cmd)
	if err != nil {
		return err
	}
	change, err := s.Review(act, exchange.Authority, time.Now())
	if err != nil {
		return errors.Join(err, errors.New("check its status with xinqiao emergency list"))
	}
	return snapshot.SignChange(cmd, s, change)
}
