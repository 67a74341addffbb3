package provide

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

func listMatters(cmd *cobra.Command) ([]matter.Definition, error) {
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return nil, err
	}
	list, err := cli.CallNode(cmd.Context(), cfg, admin.ListMatters(), admin.None{})
	return append([]matter.Definition{}, list...), err
}

func matterTitle(cmd *cobra.Command, t matter.Text) string {
	return cli.Visible(lang.Text{ZH: t.ZH, EN: t.EN}.In(cli.LocaleOf(cmd).Content()))
}

func newMatterList() *cobra.Command {
	return &cobra.Command{
		Use:     "list --config FILE",
		Short:   "List all departments' published matters",
		Example: "  xinqiao matter list --config node.yaml",
		RunE: cli.With(listMatters, func(cmd *cobra.Command, list []matter.Definition, _ []string) error {
			return cli.Show(cmd, list, func(w io.Writer) {
				cli.Header(cmd, w, "MATTER\tLEAD\tVERSION\tNEEDS\tTO BRING\tEXCEPTIONS\tTITLE")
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
					cli.Row(w, d.Matter, d.Lead, d.Version, len(d.Needs), uploads,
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
		Args:    cli.ExactArgs(1),
		RunE: cli.With(listMatters, func(cmd *cobra.Command, list []matter.Definition, args []string) error {
			i := slices.IndexFunc(list, func(d matter.Definition) bool { return string(d.Matter) == args[0] })
			if i < 0 {
				return cli.Hint(exchange.Errorf("no definition of matter %q is in force", args[0]),
					"list the matters with xinqiao matter list")
			}
			return cli.Show(cmd, list[i], func(w io.Writer) { printMatter(cmd, w, list[i]) })
		}),
	}
}

func printMatter(cmd *cobra.Command, w io.Writer, d matter.Definition) {
	cli.Printf(cmd, w, "%s %s, led by %s, version %d\n\n", d.Matter, matterTitle(cmd, d.Title), d.Lead, d.Version)
	cli.Header(cmd, w, "NEED\tPARTIES\tORIGIN\tHOLDER\tITEM\tTITLE")
	for _, n := range d.Needs {
		holders := strings.Trim(fmt.Sprint(n.Holders), "[]")
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s%s\n", n.ID, strings.Join(n.Parties, " "), n.Origin, cli.Dash(holders),
			cli.Dash(n.Item), matterTitle(cmd, n.Title), optionalMark(cmd, n.Optional))
	}
	for _, n := range d.Needs {
		if e := n.Exception; e != nil && e.Ended(time.Now()) {
			cli.Printf(cmd, w, "\nThe exception for %s ended on %s: %s\n", n.ID, e.Until, cli.Visible(e.Reason))
		} else if e != nil {
			cli.Printf(cmd, w, "\nException for %s until %s: %s\n", n.ID, e.Until, cli.Visible(e.Reason))
		}
	}
	if len(d.Steps) > 0 {
		cli.NextHeader(cmd, w, "STEP\tDEPARTMENT\tAFTER\tWORKING DAYS\tTITLE")
	}
	for _, s := range d.Steps {
		fmt.Fprintf(w, "%s\t%s\t%s\t%d\t%s%s\n", s.ID, s.Department, cli.Dash(strings.Join(s.After, " ")),
			s.WorkingDays,
			matterTitle(cmd, s.Title), optionalMark(cmd, s.Optional))
	}
}

func optionalMark(cmd *cobra.Command, optional bool) string {
	if !optional {
		return ""
	}
	return cli.Sprintf(cmd, " (optional)")
}
