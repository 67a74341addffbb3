// Package start has the commands for trying Xinqiao and setting up a node.
package start

import (
	"bytes"
	"context"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
)

// Commands returns the commands of this help group. Some run other commands, in a tree that root makes.
func Commands(root func() *cobra.Command) []*cobra.Command {
	return []*cobra.Command{newDemoCommand(), newTrialCommand(root), newSandboxCommand(), newInitCommand(),
		newJoinCommand(root)}
}

// program returns a new tree of all commands.
type program func() *cobra.Command

// run runs another xinqiao command in this process and returns its standard output, also after an error.
func (newRoot program) run(ctx context.Context, stdin string, args ...string) ([]byte, error) {
	var out bytes.Buffer
	root := newRoot()
	root.SetArgs(args)
	root.SetIn(strings.NewReader(stdin))
	root.SetOut(&out)
	root.SetErr(io.Discard)
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil {
		err = exchange.Errorf("%s: %w", cmd.CommandPath(), err)
	}
	return out.Bytes(), err
}
