package govern

import (
	"os"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

// newMemberCommand returns `xinqiao member`: who belongs to a ledger after its
// founding. The authority signs, on a machine without a node; a node tells it how
// the ledger stands and carries what it has signed.
func newMemberCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "member",
		Short: "Manage ledger members and voters",
		Long: `Manage ledger members and voters. Only the sharing authority can change them. Export a governance
snapshot at any node, sign the change offline at the authority, then submit it at any node:

  1. xinqiao member list --config node.yaml -o json > standing.json
  2. xinqiao member set renshe --standing standing.json … --out order.xq
  3. xinqiao member submit --config node.yaml order.xq

A signed change is bound to its snapshot. It has no effect if another change by the authority is
recorded first.`,
	}, newMemberList(), newMemberAdmit(), newMemberSet(), newMemberWithdraw(), newMemberRecover(),
		newMemberWitnesses(), newMemberSnapshot(), newMemberMove(), newMemberInherit(), newMemberSubmit())
}

func newMemberList() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List the members verified by a running node",
		Example: "  xinqiao member list --config node.yaml -o json > standing.json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			b, err := cli.Call(cmd, admin.Snapshot().Raw(), admin.SnapshotQuery{Uses: cli.WantsJSON(cmd)})
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.WriteRaw(cmd, withVersions(cmd, b))
			}
			s, err := governance.ReadSnapshot(b)
			if err != nil {
				return err
			}
			return printMembers(cmd, s)
		},
	}, cli.ConfigFlag, cli.OutputFlag)
}

func printMembers(cmd *cobra.Command, s governance.Snapshot) error {
	w := cli.NewColumnWriter(cmd.OutOrStdout())
	cli.Header(cmd, w, "DEPARTMENT\tMEMBER\tCERTIFICATES\tVOTE\tRAFT\tPEER\tVERSION\tNAME")
	state := map[bool]string{true: "in force", false: "withdrawn"}
	for _, m := range s.Members {
		cli.Row(w, m.Department, state[m.Active], state[m.CertActive], m.Vote, m.Raft, m.Peer, m.Version, m.Name)
		if m.Standby.Peer != "" {
			cli.Row(w, m.Department+"/2", state[m.Active], "-", "-", m.Standby.Raft, m.Standby.Peer, m.Version, m.Name)
		}
	}
	if named := s.NamedWitnesses(); named != nil {
		cli.Printf(cmd, w, "\nWitnesses: %s\n", cli.CommaList(named))
	}
	return w.Flush()
}

func newMemberSubmit() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "submit --config FILE ORDER",
		Short:   "Submit a change signed by the sharing authority",
		Example: "  xinqiao member submit --config node.yaml order.xq",
		Args:    cli.ExactArgs(1),
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, _ host.Config, args []string) error {
			order, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			list, err := cli.CallRaw(cmd, admin.SubmitOrder(), order)
			return submitted(cmd, list, err)
		}),
	}, cli.ConfigFlag, cli.OutputFlag)
}

// submitted says what became of an order, and fails when not all of it took effect.
func submitted(cmd *cobra.Command, list []admin.Ordered, err error) error {
	for _, o := range list {
		if !cli.WantsJSON(cmd) {
			cli.Outf(cmd, "entry %s at %d: %s %s\n", o.Entry, o.Index, o.Result, o.Slot)
		}
		if o.Result != ledger.Committed.String() && err == nil {
			err = cli.Hint(exchange.Errorf("entry %s is %s: %s", o.Entry, o.Result, o.Slot),
				"the snapshot is out of date; take a new one (xinqiao member list) and sign the change again")
		}
	}
	return err
}
