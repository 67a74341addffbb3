package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// printHelp prints a command's help in cobra's layout and the selected language.
func printHelp(cmd *cobra.Command, _ []string) {
	l, w := localeOf(cmd), cmd.OutOrStdout()
	section := func(title, body string) {
		if body != "" {
			fmt.Fprintf(w, "\n%s\n%s\n", l.text(title), strings.TrimRight(body, "\n"))
		}
	}
	fmt.Fprintln(w, description(l, cmd))
	if cmd.IsAdditionalHelpTopicCommand() {
		return
	}
	section("Usage:", "  "+synopsis(cmd))
	section("Examples:", cmd.Example)
	for _, group := range slices.Concat(cmd.Groups(), []*cobra.Group{{Title: "Available Commands:"}}) {
		section(group.Title, commandList(l, cmd, group.ID))
	}
	section("Flags:", flagList(l, cmd.LocalFlags()))
	section("Global Flags:", flagList(l, cmd.InheritedFlags()))
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(w, l.text("\nUse \"%s --help\" for more information about a command.\n"), synopsis(cmd))
	}
}

func synopsis(cmd *cobra.Command) string {
	if cmd.HasAvailableSubCommands() {
		return cmd.CommandPath() + " [command]"
	}
	return cmd.UseLine()
}

// description returns a command's long help, or its summary if it has none.
func description(l *locale, cmd *cobra.Command) string {
	return mapParts(strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short)), "\n\n", func(paragraph string) string {
		key := strings.Join(strings.Fields(paragraph), " ")
		if translated := l.message(key); translated != key {
			return translated
		}
		return paragraph
	})
}

func commandList(l *locale, parent *cobra.Command, group string) string {
	var list strings.Builder
	for _, cmd := range parent.Commands() {
		if !cmd.Hidden && cmd.GroupID == group {
			fmt.Fprintf(&list, "  %-*s %s\n", cmd.NamePadding(), cmd.Name(), l.message(cmd.Short))
		}
	}
	return list.String()
}

// flagLine splits a line of pflag's output into the flag, its usage and its default value.
var flagLine = regexp.MustCompile(`^( +-.*? {3,})(.*?)(?: \(default (.*)\))?$`)

func flagList(l *locale, flags *pflag.FlagSet) string {
	return mapParts(flags.FlagUsages(), "\n", func(line string) string {
		match := flagLine.FindStringSubmatch(line)
		if match == nil {
			return line
		}
		line = match[1] + l.message(match[2])
		if match[3] != "" {
			line += fmt.Sprintf(l.text(" (default %s)"), match[3])
		}
		return line
	})
}
