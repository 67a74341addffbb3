package main

import (
	"os"

	"github.com/spf13/cobra"
)

func newPolicyBaseline() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "baseline FILE --standing FILE --keyring FILE --out FILE",
		Short: "Sign new baseline rules as the sharing authority",
		Long: `Sign a new version of the baseline: code lists, mandatory prohibitions and the working-day
calendar. The file and its examples are validated first. Department rules that use a removed term
permit nothing until they are fixed.`,
		Example: "  xinqiao policy baseline baseline.yaml --standing standing.json --keyring authority/keys.xq --out order.xq",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			s, err := readSnapshot(cmd)
			if err != nil {
				return err
			}
			change, err := s.NewBaseline(text)
			if err != nil {
				return err
			}
			return signChange(cmd, s, change)
		},
	}, changeFlags)
}
