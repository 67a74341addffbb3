// Command xinqiao is a department's node and its tools: one file a verb.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"unicode"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	os.Exit(run(ctx, os.Args[1:]))
}

// run is main with its arguments, for tests.
func run(ctx context.Context, args []string) int {
	root := newRoot()
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	if err != nil {
		fmt.Fprintf(root.ErrOrStderr(), "xinqiao: %s\n", errorText(localeOf(root), err))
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
