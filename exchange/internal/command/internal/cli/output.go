package cli

import (
	"encoding/json"
	"errors"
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

// OutputFlag adds the flag -o.
func OutputFlag(cmd *cobra.Command) { addOutput(cmd.Flags()) }

// InheritedOutputFlag adds the flag -o to a command and its subcommands.
func InheritedOutputFlag(cmd *cobra.Command) { addOutput(cmd.PersistentFlags()) }

// WantsJSON reports whether -o json is set.
func WantsJSON(cmd *cobra.Command) bool { return Flag(cmd, "output") == "json" }

// Showf prints v for -o json, and otherwise a translated message.
func Showf(cmd *cobra.Command, v any, format string, args ...any) error {
	return Show(cmd, v, func(w io.Writer) { Printf(cmd, w, format, args...) })
}

// WriteRaw writes bytes to standard output.
func WriteRaw(cmd *cobra.Command, content []byte) error {
	_, err := cmd.OutOrStdout().Write(content)
	return err
}

// Show prints a command's result: v for -o json, and otherwise the tab-separated cells that table writes.
func Show(cmd *cobra.Command, v any, table func(w io.Writer)) error {
	if WantsJSON(cmd) {
		return PrintJSON(cmd.OutOrStdout(), v)
	}
	w := NewColumnWriter(cmd.OutOrStdout())
	table(w)
	return w.Flush()
}

// ShowJSON prints v for -o json, and otherwise nothing.
func ShowJSON(cmd *cobra.Command, v any) error { return Show(cmd, v, func(io.Writer) {}) }

// PrintJSON writes v as indented JSON.
func PrintJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// LocalTime formats t to the minute in the local zone. It prints the offset because abbreviations are
// ambiguous: CST is used in both China and North America.
func LocalTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format("2006-01-02 15:04 -07:00")
}

// LocalTimestamp formats t to the second in the local zone.
func LocalTimestamp(t time.Time) string { return t.Local().Format("2006-01-02 15:04:05 -07:00") }

// NoteCursor tells the user how to get the next page, if there is one.
func NoteCursor(cmd *cobra.Command, next string) {
	if next != "" && !WantsJSON(cmd) {
		Notef(cmd, "More: add --cursor %s\n", next)
	}
}
