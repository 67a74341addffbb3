package main

import "github.com/spf13/cobra"

// runFunc is the body of a command.
type runFunc = func(cmd *cobra.Command, args []string) error

// newCommand returns cmd with sets of flags added. A command without Args takes no arguments.
func newCommand(cmd *cobra.Command, flagSets ...func(*cobra.Command)) *cobra.Command {
	for _, add := range flagSets {
		add(cmd)
	}
	return cmd
}

// parentCommand returns cmd with subcommands added.
func parentCommand(cmd *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	cmd.AddCommand(subcommands...)
	return cmd
}

// withLoaded returns a command body that first loads what run works on, such as a configuration or a client.
func withLoaded[T any](load func(*cobra.Command) (T, error), run func(*cobra.Command, T, []string) error) runFunc {
	return func(cmd *cobra.Command, args []string) error {
		loaded, err := load(cmd)
		if err != nil {
			return err
		}
		return run(cmd, loaded, args)
	}
}

// flagValue returns the value of a flag, or "" if the command has no such flag.
func flagValue(cmd *cobra.Command, name string) string {
	if f := cmd.Flag(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// requiredString adds a required flag.
func requiredString(cmd *cobra.Command, value *string, name, usage string) {
	cmd.Flags().StringVar(value, name, "", usage)
	mustRequire(cmd, name)
}
