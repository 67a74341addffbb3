package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

func newMemberWitnesses() *cobra.Command {
	f := &orderFlags{}
	var all bool
	cmd := &cobra.Command{
		Use:   "witnesses DEPARTMENT… --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that names the members that cosign checkpoints",
		Long: `As the sharing authority, limit cosigning to the named members. Name at least four, including every
voter. The other members still replicate and verify the whole ledger.

Keep the nodes of the present witnesses running until the change is recorded: a quorum of them must
cosign it, or the existing trust file does not verify newer evidence.`,
		Example: `  xinqiao member witnesses gongan minzheng zhujian renshe \
    --standing standing.json --keyring authority/keys.xq --out order.xq`,
		RunE: func(cmd *cobra.Command, names []string) error {
			if all == (len(names) > 0) {
				return usageError(cmd, errors.New("name the witnesses, or use --all"))
			}
			s, err := f.read()
			if err != nil {
				return err
			}
			var depts []exchange.Dept
			for _, name := range names {
				depts = append(depts, exchange.Dept(name))
			}
			change, err := s.NameWitnesses(depts)
			if err != nil {
				return err
			}
			n := len(depts)
			if all {
				n = len(s.ActiveMembers())
			}
			notef(cmd, "A checkpoint will need %d of %d witnesses.\n", checkpoint.Quorum(n), n)
			return f.sign(cmd, s, change)
		},
	}
	f.add(cmd)
	cmd.Flags().BoolVar(&all, "all", false, "let all members cosign again")
	return cmd
}

func joinDepts(depts []exchange.Dept) string {
	names := make([]string, len(depts))
	for i, dept := range depts {
		names[i] = string(dept)
	}
	return strings.Join(names, ", ")
}
