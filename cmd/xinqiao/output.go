package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// output is how a command prints what it has found or done: for people, or in JSON for a script.
type output string

func (o *output) String() string { return string(*o) }

// Type is how --help names the value.
func (o *output) Type() string { return "table|json" }

// Set refuses what no command prints. "text" is what some commands called a table.
func (o *output) Set(form string) error {
	if form != "table" && form != "text" && form != "json" {
		return errors.New("want table or json")
	}
	*o = output(form)
	return nil
}

func addOutput(flags *pflag.FlagSet) {
	flags.VarP(new(output("table")), "output", "o", "output format: table or json")
}

// offerOutput adds the flag -o.
func offerOutput(cmd *cobra.Command) { addOutput(cmd.Flags()) }

// offerOutputToAll adds the flag -o to a command and its subcommands.
func offerOutputToAll(cmd *cobra.Command) { addOutput(cmd.PersistentFlags()) }

// forScript reports whether a command was asked for JSON.
func forScript(cmd *cobra.Command) bool { return flagValue(cmd, "output") == "json" }

// showf prints v for -o json, and otherwise a translated message.
func showf(cmd *cobra.Command, v any, format string, args ...any) error {
	return show(cmd, v, func(w io.Writer) { printf(cmd, w, format, args...) })
}

// writeRaw writes bytes to standard output.
func writeRaw(cmd *cobra.Command, content []byte) error {
	_, err := cmd.OutOrStdout().Write(content)
	return err
}

// show prints what a command has found or done: v for a script, or else the table, whose cells end
// in tabs.
func show(cmd *cobra.Command, v any, table func(w io.Writer)) error {
	if forScript(cmd) {
		return printJSON(cmd.OutOrStdout(), v)
	}
	w := newColumnWriter(cmd.OutOrStdout())
	table(w)
	return w.Flush()
}

// done is show for what people are told on stderr, with what to do next.
func done(cmd *cobra.Command, v any) error { return show(cmd, v, func(io.Writer) {}) }

func printJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// printReread says what a running node has made of a file that it has read again.
func printReread[T any](cmd *cobra.Command, w io.Writer, added, changed, removed []T) {
	if len(added)+len(changed)+len(removed) == 0 {
		printf(cmd, w, "no changes\n")
	}
	labels := []string{sprintf(cmd, "added"), sprintf(cmd, "changed"), sprintf(cmd, "removed")}
	for i, list := range [][]T{added, changed, removed} {
		if len(list) > 0 {
			fmt.Fprintf(w, "%s: %v\n", labels[i], list)
		}
	}
}

// localTime formats t to the minute in the local zone. It prints the offset because abbreviations are
// ambiguous: CST is used in both China and North America.
func localTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format("2006-01-02 15:04 -07:00")
}

// localTimestamp formats t to the second in the local zone.
func localTimestamp(t time.Time) string { return t.Local().Format("2006-01-02 15:04:05 -07:00") }
