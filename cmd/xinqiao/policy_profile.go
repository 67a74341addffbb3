package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	law "xinqiao/policy/profile"
)

func newPolicyProfile() *cobra.Command {
	return &cobra.Command{
		Use:   "profile [NAME]",
		Short: "Show a jurisdiction's legal limits and their sources",
		Long: `Show the legal limits that no rule can relax, each with its article: ages, deadlines, consent
validity, retention periods and legal bases.

Available profiles: ` + strings.Join(law.Names(), ", ") + `.

The line that references the profile in a baseline is printed to standard error.`,
		Example: "  xinqiao policy profile cn",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if flagValue(cmd, "output") != "table" {
				return usageError(cmd, fmt.Errorf("-o %s is not supported: profiles are printed as YAML", flagValue(cmd, "output")))
			}
			name := "cn"
			if len(args) > 0 {
				name = args[0]
			}
			text, err := law.Text(name)
			if err != nil {
				return usageError(cmd,
					fmt.Errorf("unknown profile %q: want one of %s", name, strings.Join(law.Names(), ", ")))
			}
			p, err := law.Parse(text)
			if err != nil {
				return err
			}
			notef(cmd, "profile: {name: %s, sm3: %s}\n", p.Name, p.SM3)
			return writeRaw(cmd, text)
		},
	}
}
