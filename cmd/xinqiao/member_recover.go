package main

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node"
	"xinqiao/ledger"
)

// newMemberRecover returns `xinqiao member recover`: the authority's decision that a
// majority of the voters is gone for good.
func newMemberRecover() *cobra.Command {
	var standings, lost []string
	var decided governance.Lost
	f := &renewalFlags{}
	cmd := newCommand(&cobra.Command{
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
			var all []governance.Standing
			for _, path := range standings {
				s, err := parseFile(path, os.ReadFile, governance.ReadStanding)
				if err != nil {
					return err
				}
				all = append(all, s)
			}
			decided.Voters = convertAll[exchange.Dept](lost)
			s, changes, err := governance.RecoveryOf(all, decided)
			if err != nil {
				return recoverError(err)
			}
			return f.signRecovery(cmd, s, changes)
		},
	}, authorityKeyFlags, f.addCertificates, offerOutput)
	flags := cmd.Flags()
	flags.StringArrayVar(&standings, "standing", nil,
		"snapshot from a surviving voter (xinqiao member list -o json); repeat for each")
	flags.StringArrayVar(&lost, "lost", nil, "permanently lost voter; repeatable")
	flags.BoolVar(&decided.Withdraw, "withdraw", false, "also withdraw the lost voters' membership")
	flags.StringVar(&decided.Reason, "reason", "", "one-line reason, recorded in the ledger")
	flags.String("out", "", "output file for the signed change")
	mustRequire(cmd, "standing", "lost", "reason", "keyring", "out")
	return cmd
}

// signRecovery shows what is signed, and signs it.
func (f *renewalFlags) signRecovery(cmd *cobra.Command, s governance.Standing, changes []ledger.FactChange) error {
	to, out := cmd.ErrOrStderr(), flagValue(cmd, "out")
	printf(cmd, to, "Signing for the ledger %s: %s continues as the only voter, from Raft log index %d in term %d\n",
		s.Origin, s.Node.Department, s.Node.Index, s.Node.Term)
	var taken []string
	for _, c := range changes[1:] {
		taken = append(taken, c.Key)
	}
	slices.Sort(taken)
	printf(cmd, to, "Votes or memberships removed: %s\n", dash(strings.Join(taken, ", ")))
	order, err := f.recoveryFile(cmd, s, changes)
	if err == nil {
		err = os.WriteFile(out, order, 0o600)
	}
	if err != nil {
		return err
	}
	printf(cmd, to,
		"Wrote %s. Within nine minutes, with the node of %s stopped: xinqiao recover --config node.yaml %s, "+
			"then start it\n", out, s.Node.Department, out)
	return showChange(cmd, changes)
}

// recoverError says what to do about a recovery that is refused.
func recoverError(err error) error {
	return withHint(err, []hinted{
		{governance.ErrNotLost, exitDenied,
			"recovery would fork a working ledger; start the remaining nodes, or ask the sharing authority to reassess"},
		{governance.ErrRecoveryOld, exitUnverified,
			"sign a new authorisation from current snapshots (xinqiao member recover)"},
		{governance.ErrLedgerShort, exitUnverified,
			"another survivor has a newer log; include its snapshot, and run xinqiao rejoin on this node later"},
		{governance.ErrRecovery, exitUnverified, "contact the sharing authority; nothing was changed"},
		{node.ErrRuns, exitFailed, "stop the node first"},
	})
}
