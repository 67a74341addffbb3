// Package command is the command line of xinqiao. Each help group has a package below it.
package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/logs"
	"xinqiao/exchange/internal/command/internal/ownership"
	"xinqiao/exchange/internal/command/internal/systemd"
	"xinqiao/exchange/lang"
)

// Run executes a command line and returns the exit code.
func Run(ctx context.Context, args []string) int {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // first, so that a server that is still starting survives it
	ctx = withTestHooks(ctx)
	root := newRoot()
	root.SetArgs(args)
	cli.LocaleOf(root).Default(lang.FromEnvironment(os.Getenv, cli.IsTerminal(os.Stdout)))
	root.InitDefaultCompletionCmd() // early, to give cobra's commands a translatable error
	completion, _, _ := root.Find([]string{"completion"})
	for _, shell := range completion.Commands() {
		shell.Args = cli.NoArgs
	}
	cmd, _, _ := root.Find(args) // ExecuteContext reports an unknown command
	ctx, stop := cli.SignalContext(ctx, cmd, hangups)
	defer stop()
	ctx, flush := openLog(ctx, cmd)
	defer flush()
	handOver := func() error { return nil }
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		if err := checkPlatform(cmd, runtime.GOOS); err != nil {
			return err
		}
		if err := cli.UsageFlags(cmd, args); err != nil {
			return err
		}
		handOver = ownership.Keep(cmd)
		return nil
	}
	err := root.ExecuteContext(ctx)
	err = cmp.Or(err, handOver()) // also after a failure, which may leave files
	if err != nil {
		fmt.Fprintf(root.ErrOrStderr(), "xinqiao: %s\n", errorText(cmd, err))
	}
	return cli.ExitCode(err)
}

// openLog sends a command's log and messages to standard error. Those of a server pass through a queue, its last error
// too, so that a reader that stalls can keep it neither from working nor from exiting.
func openLog(ctx context.Context, cmd *cobra.Command) (_ context.Context, flush func()) {
	var out io.Writer = os.Stderr
	flush = func() {}
	if systemd.ReadsStderr() {
		out = logs.Journal(out)
	}
	if cli.IsServer(cmd) {
		queue := logs.NewQueue(out)
		out = queue
		flush = queue.Close
	}
	cmd.Root().SetErr(out)
	return logs.WithOutput(ctx, out), flush
}
