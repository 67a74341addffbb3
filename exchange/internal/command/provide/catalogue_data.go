package provide

import (
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/overview"
)

// A listedItem is a catalogue entry with the state of its data.
type listedItem struct {
	governance.CatalogueEntry
	Data overview.Data `json:"data"`
}

// withData adds what the holders report. A snapshot has no reports, so there every item's data is unknown.
func withData(cmd *cobra.Command, entries []governance.CatalogueEntry) []listedItem {
	var query admin.HoldingsQuery
	for _, e := range entries {
		if !slices.Contains(query.Holders, e.Holder) {
			query.Holders = append(query.Holders, e.Holder)
		}
	}
	var holdings overview.Holdings
	if !snapshot.Offline(cmd) {
		var err error
		holdings, err = cli.Call(cmd, admin.Holdings(), query)
		if err != nil {
			cli.Notef(cmd, "the node could not ask the holders about their data: %v\n", err)
		}
	}
	list := make([]listedItem, len(entries))
	for i, e := range entries {
		list[i] = listedItem{e, holdings.Data(e.Holder, e.Item)}
	}
	return list
}

// summary is the state of the data for a table, without the reason why it is unknown.
func (e listedItem) summary(cmd *cobra.Command) string {
	if e.Data.Unknown() {
		return e.Data.State.Text().In(cli.LocaleOf(cmd).Language())
	}
	return e.details(cmd)
}

func (e listedItem) details(cmd *cobra.Command) string {
	return e.Data.Text(cli.Now(cmd)).In(cli.LocaleOf(cmd).Language())
}
