package govern

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// newMemberRecover returns `xinqiao member recover`: the authority's decision that a
// majority of the voters is gone for good.
func newMemberRecover() *cobra.Command {
	var standings, lost []string
	var decided governance.Lost
	f := &renewalFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "recover --lost D… --standing FILE… --reason TEXT --keyring FILE --out FILE",
		Short: "Authorise recovery after permanent loss of quorum",
		Long: `As the sharing authority, authorise a surviving node to continue the ledger after most voters are
permanently lost. This is a last resort: entries stored only by the lost voters are lost. The
recovery and its reason are recorded in the ledger.

Account for every voter with --lost or --standing; xinqiao member list -o json works without a
leader. The survivor with the latest log continues. Lost voters lose their votes. --withdraw also
ends their membership, so their cosignatures are no longer awaited.

The authorisation is valid once, on that node, for nine minutes. Sign it when the node's operator
is ready.

If the authority's certificate has expired, --sign-cert and --enc-cert renew it in the same file.`,
		Example: `  xinqiao member recover --lost zhujian --lost gongan --standing minzheng.json --reason '12 月 3 日机房失火' --keyring authority/keys.xq --out recovery.xq`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var all []governance.Snapshot
			for _, path := range standings {
				s, err := fileio.ParseFile(path, os.ReadFile, governance.ReadSnapshot)
				if err != nil {
					return err
				}
				all = append(all, s)
			}
			decided.Voters = cli.ConvertAll[exchange.Dept](lost)
			s, changes, err := governance.RecoveryOf(all, decided)
			if err != nil {
				return localnode.RecoverError(err)
			}
			return f.signRecovery(cmd, s, changes)
		},
	}, snapshot.AuthorityKeyFlags, f.addCertificates, cli.OutputFlag)
	flags := cmd.Flags()
	flags.StringArrayVar(&standings, "standing", nil,
		"snapshot from a surviving voter (xinqiao member list -o json); repeat for each")
	flags.StringArrayVar(&lost, "lost", nil, "permanently lost voter; repeatable")
	flags.BoolVar(&decided.Withdraw, "withdraw", false, "also withdraw the lost voters' membership")
	flags.StringVar(&decided.Reason, "reason", "", "one-line reason, recorded in the ledger")
	flags.String("out", "", "output file for the signed change")
	cli.Require(cmd, "standing", "lost", "reason", "keyring", "out")
	return cmd
}

// signRecovery shows what is signed, and signs it.
func (f *renewalFlags) signRecovery(cmd *cobra.Command, s governance.Snapshot, changes []ledger.FactChange) error {
	to, out := cmd.ErrOrStderr(), cli.Flag(cmd, "out")
	cli.Printf(cmd, to,
		"Signing for the ledger %s: %s continues as the only voter, from Raft log index %d in term %d\n",
		s.Origin, s.Node.Department, s.Node.Index, s.Node.Term)
	var taken []string
	for _, c := range changes[1:] {
		taken = append(taken, c.Key)
	}
	slices.Sort(taken)
	cli.Printf(cmd, to, "Votes or memberships removed: %s\n", cli.Dash(strings.Join(taken, ", ")))
	if !holdsRecovery(out) {
		if err := snapshot.CheckReplaceable(out, s); err != nil {
			return cli.Hint(exchange.Errorf("%s exists, and is not an earlier recovery", out),
				"choose another file name")
		}
	}
	order, err := f.recoveryFile(cmd, s, changes)
	if err == nil {
		err = os.WriteFile(out, order, 0o600)
	}
	if err != nil {
		return err
	}
	cli.Printf(cmd, to,
		"Wrote %s. Within nine minutes, with the node of %s stopped: xinqiao recover --config node.yaml %s, "+
			"then start it\n", out, s.Node.Department, out)
	return snapshot.ShowChange(cmd, changes)
}

// holdsRecovery reports whether a file is a signed recovery. That may be replaced: it expires within minutes, and must
// then be signed again.
func holdsRecovery(path string) bool {
	file, _ := fileio.ReadSmall(path) // an unreadable file holds none
	frames := ledger.RecoveryFrames(file)
	entries, err := governance.OrderEntries(frames[len(frames)-1])
	return err == nil && entries[0].Fact != nil && entries[0].Fact.Type == ledger.FactRecovery
}
