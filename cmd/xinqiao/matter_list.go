package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

func listMatters(cmd *cobra.Command) ([]matter.Definition, error) {
	cfg, err := loadRequiredConfig(cmd)
	if err != nil {
		return nil, err
	}
	list, err := callNode(cmd.Context(), cfg, admin.ListMatters(), admin.None{})
	return append([]matter.Definition{}, list...), err
}

func matterTitle(cmd *cobra.Command, t matter.Text) string {
	return visible(lang.Text{ZH: t.ZH, EN: t.EN}.In(localeOf(cmd).content()))
}

func newMatterList() *cobra.Command {
	return &cobra.Command{
		Use:     "list --config FILE",
		Short:   "List all departments' published matters",
		Example: "  xinqiao matter list --config node.yaml",
		RunE: withLoaded(listMatters, func(cmd *cobra.Command, list []matter.Definition, _ []string) error {
			return show(cmd, list, func(w io.Writer) {
				printHeader(cmd, w, "MATTER\tLEAD\tVERSION\tNEEDS\tTO BRING\tEXCEPTIONS\tTITLE")
				for _, d := range list {
					var uploads, exceptions int
					for _, n := range d.Needs {
						if n.Origin == matter.Upload {
							uploads++
						}
						if n.Exception != nil {
							exceptions++
						}
					}
					printRow(w, d.Matter, d.Lead, d.Version, len(d.Needs), uploads,
						exceptions, matterTitle(cmd, d.Title))
				}
			})
		}),
	}
}

func newMatterShow() *cobra.Command {
	return &cobra.Command{
		Use:     "show CODE --config FILE",
		Short:   "Show a published matter with its needs, exceptions and steps",
		Example: "  xinqiao matter show 000725001000 --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: withLoaded(listMatters, func(cmd *cobra.Command, list []matter.Definition, args []string) error {
			i := slices.IndexFunc(list, func(d matter.Definition) bool { return string(d.Matter) == args[0] })
			if i < 0 {
				return &hintError{fmt.Errorf("no definition of matter %q is in force", args[0]),
					"list the matters with xinqiao matter list"}
			}
			return show(cmd, list[i], func(w io.Writer) { printMatter(cmd, w, list[i]) })
		}),
	}
}

func printMatter(cmd *cobra.Command, w io.Writer, d matter.Definition) {
	printf(cmd, w, "%s %s, led by %s, version %d\n\n", d.Matter, matterTitle(cmd, d.Title), d.Lead, d.Version)
	printHeader(cmd, w, "NEED\tPARTIES\tORIGIN\tHOLDER\tITEM\tTITLE")
	for _, n := range d.Needs {
		holders := strings.Trim(fmt.Sprint(n.Holders), "[]")
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s%s\n", n.ID, strings.Join(n.Parties, " "), n.Origin, dash(holders),
			dash(n.Item), matterTitle(cmd, n.Title), optionalMark(cmd, n.Optional))
	}
	for _, n := range d.Needs {
		if e := n.Exception; e != nil && e.Ended(time.Now()) {
			printf(cmd, w, "\nThe exception for %s ended on %s: %s\n", n.ID, e.Until, visible(e.Reason))
		} else if e != nil {
			printf(cmd, w, "\nException for %s until %s: %s\n", n.ID, e.Until, visible(e.Reason))
		}
	}
	if len(d.Steps) > 0 {
		nextHeader(cmd, w, "STEP\tDEPARTMENT\tAFTER\tWORKING DAYS\tTITLE")
	}
	for _, s := range d.Steps {
		fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s%s\n", s.ID, s.Department, dash(strings.Join(s.After, " ")), s.WorkingDays,
			matterTitle(cmd, s.Title), optionalMark(cmd, s.Optional))
	}
}

func optionalMark(cmd *cobra.Command, optional bool) string {
	if !optional {
		return ""
	}
	return sprintf(cmd, " (optional)")
}
