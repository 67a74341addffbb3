package govern

import (
	"errors"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/bureau"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
)

// newMemberCommand returns `xinqiao member`: who belongs to a ledger after its
// founding. The authority signs, on a machine without a node; a node tells it how
// the ledger stands and carries what it has signed.
func newMemberCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "member",
		Short: "Manage ledger members and voters",
		Long: `Manage ledger members and voters. Only the sharing authority can change them. It fetches its inbox
from any node, signs offline, and submits the result at any node:

  1. xinqiao authority fetch --out inbox.json
  2. xinqiao member set renshe --standing inbox.json … --out outbox.json
  3. xinqiao authority submit outbox.json

Repeat step 2 with --append to put several changes into one outbox. An outbox has no effect if
another change by the authority is recorded first.`,
	}, newMemberList(), newMemberAdmit(), newMemberSet(), newMemberWithdraw(), newMemberRecover(),
		newMemberWitnesses(), snapshot.ExportCommand("Export a snapshot for signing a succession", "member"),
		newMemberMove(), newMemberInherit(), newMemberSubmit())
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
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, args []string) error {
			box, err := snapshot.ReadOutbox(args[0])
			if err != nil {
				return err
			}
			done, err := submit(cmd, bureau.Node{Config: &cfg}, box)
			if done.Entries != nil {
				err = errors.Join(err, cli.ShowJSON(cmd, done.Entries))
			}
			return err
		}),
	}, cli.ConfigFlag, cli.OutputFlag)
}
