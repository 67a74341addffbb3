package main

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/demo"
)

// newSandboxCommand returns `xinqiao sandbox`: departments to connect a system to.
func newSandboxCommand() *cobra.Command {
	o := demo.Options{Engine: "auto"}
	cmd := &cobra.Command{
		Use:   "sandbox",
		Short: "Run a local sandbox for integration testing",
		Long: `Run the demo departments on loopback to test a client system. The sandbox writes one sample
request for each outcome: success, a slow response, a missing value, no record, each common
denial, an uncertain identity and an unavailable source.

The nodes run until Ctrl-C. With --once they stop after trying every sample.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return runDemo(cmd, o, demo.Sandbox) },
	}
	cmd.Flags().BoolVar(&o.Once, "once", false, "stop after trying every sample; exit 0 if all results are as expected")
	demoFlags(cmd, &o)
	return cmd
}
