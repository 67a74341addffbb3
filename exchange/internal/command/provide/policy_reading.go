package provide

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// showReadings shows a signer how the data is read of each item that gets its first rule.
func showReadings(cmd *cobra.Command, to io.Writer, cfg host.Config, next governance.Signing,
	book governance.RuleBook) {
	if next.Kind != rule.KindRules {
		return
	}
	for _, item := range firstRuled(next, book) {
		only := cfg
		only.Sources = sourcesOf(cfg.Sources, item)
		if len(only.Sources) == 0 { // it is in the vault, or is asked of a service: neither is a table
			continue
		}
		cli.Printf(cmd, to, "-- how the data of %s is read; this is its first rule\n", item)
		reports, err := maintain.CheckSources(cmd.Context(), only, nil)
		if err != nil || len(reports) == 0 || reports[0].Profile == nil {
			cli.Printf(cmd, to, "The data cannot be read on this machine. Before you sign, look at the item in the "+
				"console, or at xinqiao source check on the node.\n")
			continue
		}
		render.SourceReading(cli.LocaleOf(cmd), to, reports[0].Profile.Reading)
	}
}

// firstRuled returns the items that the signed rules do not mention, and the new ones do.
func firstRuled(next governance.Signing, book governance.RuleBook) (items []exchange.Item) {
	signed, added := next.ChangedRules()
	if last, err := book.Instead(next.Last); err == nil { // an old rule may not fit a changed catalogue
		signed = last.Rules
	}
	for _, r := range added {
		ruled := slices.ContainsFunc(signed, func(old policy.Rule) bool { return old.Item == r.Item })
		if !ruled && !slices.Contains(items, r.Item) {
			items = append(items, r.Item)
		}
	}
	return items
}

// sourcesOf returns the export or the database of an item, without the other items.
func sourcesOf(all map[string]department.Config, item exchange.Item) map[string]department.Config {
	for name, c := range all {
		if only, has := c.Only(item); has {
			return map[string]department.Config{name: only}
		}
	}
	return nil
}
