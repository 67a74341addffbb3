package provide

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
)

// showEndpoints prints how the endpoints of one system change.
func showEndpoints(cmd *cobra.Command, w io.Writer, last, next []governance.Endpoint) {
	sameName := func(e governance.Endpoint) func(governance.Endpoint) bool {
		return func(other governance.Endpoint) bool { return other.Config.Name == e.Config.Name }
	}
	show := func(mark string, e governance.Endpoint) {
		cli.Printf(cmd, w, "  %s endpoint %s: %s\n", mark, e.Config.Name, describeEndpoint(cmd, e))
	}
	for _, e := range next {
		i := slices.IndexFunc(last, sameName(e))
		switch {
		case i < 0:
			show("+", e)
		case !e.Equal(last[i]):
			show("~", last[i])
			show("  ->", e)
			if e.Templates != last[i].Templates {
				cli.Printf(cmd, w, "    The templates of %s have changed. Read them in node.yaml.\n", e.Config.Name)
			}
		}
	}
	for _, e := range last {
		if !slices.ContainsFunc(next, sameName(e)) {
			show("-", e)
		}
	}
}

func describeEndpoint(cmd *cobra.Command, e governance.Endpoint) string {
	c := e.Config
	var fields []string
	for _, f := range c.Fields {
		text := string(f.Field) + " (" + strings.TrimSpace(f.Mode.String()+" "+f.Predicate) + ")"
		if f.As != "" {
			text = cli.Sprintf(cmd, "%s returned as %s", text, f.As)
		}
		fields = append(fields, text)
	}
	parts := []string{cli.Sprintf(cmd, "%s from %s; fields %s; purpose %s; matter %s; legal basis %s",
		c.Item, c.Holder, strings.Join(fields, ", "), c.Purpose, c.Matter, c.Basis)}
	for _, s := range c.Statutes {
		parts = append(parts, s.Citation()+" ("+s.Duty+")")
	}
	if c.About != "" {
		parts = append(parts, cli.Sprintf(cmd, "kind of subject %s", c.About))
	}
	if len(c.Params) > 0 {
		parts = append(parts, c.Params.String())
	}
	if e.Templates != (governance.Fingerprint{}) {
		parts = append(parts, cli.Sprintf(cmd, "templates %x", e.Templates))
	}
	return strings.Join(parts, "; ")
}
