package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// PrintHelp prints a command's help in cobra's layout and the selected language.
func PrintHelp(cmd *cobra.Command, _ []string) {
	l, w := LocaleOf(cmd), cmd.OutOrStdout()
	section := func(title, body string) {
		if body != "" {
			fmt.Fprintf(w, "\n%s\n%s\n", l.Text(title), strings.TrimRight(body, "\n"))
		}
	}
	fmt.Fprintln(w, Description(l, cmd))
	if cmd.IsAdditionalHelpTopicCommand() {
		return
	}
	section("Usage:", "  "+Synopsis(cmd))
	section("Examples:", cmd.Example)
	for _, group := range slices.Concat(cmd.Groups(), []*cobra.Group{{Title: "Available Commands:"}}) {
		section(group.Title, commandList(l, cmd, group.ID))
	}
	section("Flags:", FlagList(l, cmd, cmd.LocalFlags()))
	section("Global Flags:", FlagList(l, cmd, cmd.InheritedFlags()))
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(w, l.Text("\nUse \"%s --help\" for more information about a command.\n"), Synopsis(cmd))
	}
}

// Synopsis returns a command's usage line.
func Synopsis(cmd *cobra.Command) string {
	if cmd.HasAvailableSubCommands() {
		return cmd.CommandPath() + " [command]"
	}
	return cmd.UseLine()
}

// Description returns a command's long help, or its summary if it has none.
func Description(l *Locale, cmd *cobra.Command) string {
	paragraphs := strings.Split(strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short)), "\n\n")
	for i, paragraph := range paragraphs {
		paragraphs[i] = cmp.Or(l.messages().Lookup(strings.Join(strings.Fields(paragraph), " ")).ZH, paragraph)
	}
	return strings.Join(paragraphs, "\n\n")
}

func commandList(l *Locale, parent *cobra.Command, group string) string {
	var list strings.Builder
	for _, cmd := range parent.Commands() {
		if !cmd.Hidden && cmd.GroupID == group {
			fmt.Fprintf(&list, "  %-*s %s\n", cmd.NamePadding(), cmd.Name(), l.Text(cmd.Short))
		}
	}
	return list.String()
}

// FlagList returns flags of cmd in pflag's layout and the selected language.
func FlagList(l *Locale, cmd *cobra.Command, flags *pflag.FlagSet) string {
	var list strings.Builder
	w := tabwriter.NewWriter(&list, 0, 0, 3, ' ', 0)
	flags.VisitAll(func(f *pflag.Flag) {
		value, usage := pflag.UnquoteUsage(f)
		switch usage = l.Text(usage); {
		case f.Hidden:
			return
		case f.Name == "help":
			usage = fmt.Sprintf(l.Text("help for %s"), cmd.Name())
		case f.Value.Type() == "string" && f.DefValue != "":
			usage += fmt.Sprintf(l.Text(" (default %s)"), strconv.Quote(f.DefValue))
		case f.Value.Type() == "duration" && f.DefValue == "0s":
		case !slices.Contains([]string{"", "0", "false", "[]"}, f.DefValue), f.Value.Type() == "uintSlice": // as pflag
			usage += fmt.Sprintf(l.Text(" (default %s)"), f.DefValue)
		}
		fmt.Fprintf(w, "  %s\t%s\n", strings.TrimRight(flagNames(f)+" "+value, " "), usage)
	})
	_ = w.Flush() // a strings.Builder does not fail
	return list.String()
}

func flagNames(f *pflag.Flag) string {
	if f.Shorthand == "" {
		return "    --" + f.Name
	}
	return "-" + f.Shorthand + ", --" + f.Name
}
