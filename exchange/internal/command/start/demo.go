package start

import (
	"cmp"
	"context"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo"
)

// newDemoCommand returns `xinqiao demo`: six departments on this machine, one
// story, every line taken from the run.
func newDemoCommand() *cobra.Command {
	o := demo.Options{}
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Run a local demo with six departments",
		Long: `Run six nodes on loopback and demonstrate an exchange: a couple applies for housing support, and
the housing department requests two fields of their marriage record from civil affairs.

The nodes run until Ctrl-C. With --once they stop after the demo, and the exit code reports
whether it succeeded.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return runDemo(cmd, o, demo.Run) },
	}
	cmd.Flags().BoolVar(&o.Once, "once", false, "stop after the demo; exit 0 on success and 1 on failure")
	cmd.Flags().BoolVar(&o.Tour, "tour", false,
		"also show a statutory duty, a child's record, a share request, rule changes and a takeover")
	cmd.Flags().StringVar(&o.Engine, "engine", "auto", "crypto engine: auto or tjfoc")
	demoFlags(cmd, &o)
	return cmd
}

func demoFlags(cmd *cobra.Command, o *demo.Options) {
	cmd.Flags().StringVar(&o.Dir, "dir", "", "keep everything in this new directory (default: a temporary one)")
}

// DemoProgramKey is the context key of a program that runs the demo's nodes in place of this one, such as an emulator's
// wrapper. Only a program with the build tag testhooks sets it.
type DemoProgramKey struct{}

func runDemo(cmd *cobra.Command, o demo.Options, run func(context.Context, demo.Options) error) (err error) {
	o.Lang = cmp.Or(cli.LocaleOf(cmd).String(), "zh")
	if o.Exe, err = os.Executable(); err != nil {
		return err
	}
	wrapper, _ := cmd.Context().Value(DemoProgramKey{}).(string) // empty in a released program
	o.Exe = cmp.Or(wrapper, o.Exe)
	o.Out = cmd.OutOrStdout()
	return run(cmd.Context(), o)
}

// newSandboxCommand returns `xinqiao sandbox`: departments to connect a system to.
func newSandboxCommand() *cobra.Command {
	o := demo.Options{Engine: "auto"}
	cmd := &cobra.Command{
		Use:   "sandbox",
		Short: "Run a local sandbox for integration testing",
		Long: `Run the demo departments on loopback to test a client system. The sandbox writes one sample
request for each outcome: success, a slow response, a missing value, no record, each common
denial, an uncertain identity, an unavailable source and a pending request.

It also has two endpoints, a plain one and one with templates, and prints a curl command for each.

Send pending.json with the header Prefer: respond-async to get status 202. Its source stays down,
so the request is pending until you cancel it with DELETE on the URL in Location.

The nodes run until Ctrl-C. With --once they stop after trying every sample.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return runDemo(cmd, o, demo.Sandbox) },
	}
	cmd.Flags().BoolVar(&o.Once, "once", false, "stop after trying every sample; exit 0 if all results are as expected")
	demoFlags(cmd, &o)
	return cmd
}
