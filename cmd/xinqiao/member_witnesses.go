package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

func newMemberWitnesses() *cobra.Command {
	var all bool
	cmd := newCommand(&cobra.Command{
		Use:   "witnesses DEPARTMENT… --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that names the members that cosign checkpoints",
		Long: `As the sharing authority, limit cosigning to the named members. Name at least four, including every
voter. The other members still replicate and verify the whole ledger.

Keep the nodes of the present witnesses running until the change is recorded: a quorum of them must
cosign it, or the existing trust file does not verify newer evidence.`,
		Example: `  xinqiao member witnesses gongan minzheng zhujian renshe \
    --standing standing.json --keyring authority/keys.xq --out order.xq`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, names []string) error {
			if all == (len(names) > 0) {
				return usageError(cmd, errors.New("name the witnesses, or use --all"))
			}
			s, err := readSnapshot(cmd)
			if err != nil {
				return err
			}
			depts := convertAll[exchange.Dept](names)
			change, err := s.NameWitnesses(depts)
			if err != nil {
				return err
			}
			n := len(depts)
			if all {
				n = len(s.ActiveMembers())
			}
			notef(cmd, "A checkpoint will need %d of %d witnesses.\n", checkpoint.Quorum(n), n)
			return signChange(cmd, s, change)
		},
	}, changeFlags)
	cmd.Flags().BoolVar(&all, "all", false, "let all members cosign again")
	return cmd
}

// commaList returns names separated by commas.
func commaList[S ~string](names []S) string { return strings.Join(convertAll[string](names), ", ") }

// convertAll converts a list of strings to another string type.
func convertAll[To, From ~string](list []From) (converted []To) {
	for _, s := range list {
		converted = append(converted, To(s))
	}
	return converted
}
