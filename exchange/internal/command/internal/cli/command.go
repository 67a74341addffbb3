// Package cli has what every command needs: exit codes, flags, output, translation, prompts and calls to the node.
package cli

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// RunFunc is the body of a command.
type RunFunc = func(cmd *cobra.Command, args []string) error

// New returns cmd with sets of flags added. A command without Args takes no arguments.
func New(cmd *cobra.Command, flagSets ...func(*cobra.Command)) *cobra.Command {
	for _, add := range flagSets {
		add(cmd)
	}
	return cmd
}

// Parent returns cmd with subcommands added.
func Parent(cmd *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	cmd.AddCommand(subcommands...)
	return cmd
}

// With returns a command body that first loads what run works on, such as a configuration or a client.
func With[T any](load func(*cobra.Command) (T, error), run func(*cobra.Command, T, []string) error) RunFunc {
	return func(cmd *cobra.Command, args []string) error {
		loaded, err := load(cmd)
		if err != nil {
			return err
		}
		return run(cmd, loaded, args)
	}
}

// Flag returns the value of a flag, or "" if the command has no such flag.
func Flag(cmd *cobra.Command, name string) string {
	if f := cmd.Flag(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// RequiredString adds a required flag.
func RequiredString(cmd *cobra.Command, value *string, name, usage string) {
	cmd.Flags().StringVar(value, name, "", usage)
	Require(cmd, name)
}

// ClockKey is the context key under which a test gives commands another clock, a func() time.Time.
type ClockKey struct{}

// Clock returns the clock for dating and checking certificates and signatures.
func Clock(ctx context.Context) func() time.Time {
	if clock, ok := ctx.Value(ClockKey{}).(func() time.Time); ok {
		return clock
	}
	return time.Now
}

// Now returns the time by the command's clock.
func Now(cmd *cobra.Command) time.Time { return Clock(cmd.Context())() }

// Require marks flags, which the caller has defined, as required.
func Require(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err)
		}
	}
}

// First returns the first argument, or "".
func First(args []string) string { return strings.Join(args[:min(1, len(args))], "") }
