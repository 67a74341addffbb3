package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// AddKeyAliases makes --key another name of each flag that was released under that name, in cmd and its subcommands.
func AddKeyAliases(cmd *cobra.Command) {
	for _, flags := range []*pflag.FlagSet{cmd.PersistentFlags(), cmd.Flags()} {
		for _, name := range []string{"idempotency-key", "private-key", "public-key", "key-id"} {
			if f := flags.Lookup(name); f != nil && flags.Lookup("key") == nil {
				flags.Var(alias{f.Value, f}, "key", "same as --"+name)
			}
		}
	}
	for _, sub := range cmd.Commands() {
		AddKeyAliases(sub)
	}
}

// An alias sets another flag, which then counts as given.
type alias struct {
	pflag.Value
	target *pflag.Flag
}

// Set implements pflag.Value.
func (a alias) Set(value string) error {
	a.target.Changed = true
	return a.Value.Set(value)
}
