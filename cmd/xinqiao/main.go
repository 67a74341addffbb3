// Command xinqiao is a department's node and its tools. Each help group has a package under internal/command.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/cli"
	"xinqiao/exchange/lang"
)

func main() { os.Exit(run(context.Background(), os.Args[1:])) }

// run executes a command line and returns the exit code.
func run(ctx context.Context, args []string) int {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // first, so that a server that is still starting survives it
	root := newRoot()
	root.SetArgs(args)
	if err := cli.LocaleOf(root).Default(lang.FromEnvironment(os.Getenv, cli.IsTerminal(os.Stdout))); err != nil {
		fmt.Fprintln(root.ErrOrStderr(), err)
	}
	root.InitDefaultCompletionCmd() // early, to give cobra's commands a translatable error
	completion, _, _ := root.Find([]string{"completion"})
	for _, shell := range completion.Commands() {
		shell.Args = cli.NoArgs
	}
	cmd, _, _ := root.Find(args) // ExecuteContext reports an unknown command
	ctx, stop := cli.SignalContext(ctx, cmd, hangups)
	defer stop()
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		if err := checkPlatform(cmd, runtime.GOOS); err != nil {
			return err
		}
		return cli.UsageFlags(cmd, args)
	}
	err := root.ExecuteContext(ctx)
	if err != nil {
		fmt.Fprintf(root.ErrOrStderr(), "xinqiao: %s\n", cli.ErrorText(cli.LocaleOf(root), withRepairHint(cmd, err)))
	}
	return cli.ExitCode(err)
}
