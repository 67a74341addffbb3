// Command xinqiao is a department's node and its tools: one file a verb.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"unicode"

	"github.com/spf13/cobra"
)

func main() { os.Exit(run(context.Background(), os.Args[1:])) }

// run executes a command line and returns the exit code.
func run(ctx context.Context, args []string) int {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // first, so that a server that is still starting survives it
	root := newRoot()
	root.SetArgs(args)
	cmd, _, _ := root.Find(args) // ExecuteContext reports an unknown command
	ctx, stop := signalContext(ctx, cmd, hangups)
	defer stop()
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		return cmp.Or(checkPlatform(cmd, runtime.GOOS), usageFlags(cmd, args))
	}
	err := root.ExecuteContext(ctx)
	if err != nil {
		fmt.Fprintf(root.ErrOrStderr(), "xinqiao: %s\n", errorText(localeOf(root), withRepairHint(cmd, err)))
	}
	return exitCode(err)
}

// errorText returns an error and its hint, translated line by line and safe to print on a terminal.
func errorText(l *locale, err error) string {
	text := err.Error()
	if hint := hintOf(err); hint != "" {
		text += "\n" + hint
	}
	return strings.Map(quiet, mapParts(text, "\n", l.message))
}

// quiet replaces what speaks to a terminal: an error can quote an archive or a copy that somebody has
// made, and is not to clear the screen and say that it holds.
func quiet(r rune) rune {
	if unicode.IsControl(r) && r != '\n' && r != '\t' {
		return unicode.ReplacementChar
	}
	return r
}
