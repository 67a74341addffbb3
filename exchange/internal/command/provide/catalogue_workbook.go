package provide

import (
	"bytes"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/workbook"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/ledger/durable"
)

func newCatalogueExport() *cobra.Command {
	return withConversion(exportCatalogue, &cobra.Command{
		Use:   "export FILE --out WORKBOOK",
		Short: "Export a catalogue file to a workbook",
		Long: `Write the items of a catalogue file to an .xlsx workbook with Chinese headers. Drafts come last.
Comments are not exported.`,
		Example: "  xinqiao catalogue export catalogue.json --out catalogue.xlsx",
	})
}

func newCatalogueImport() *cobra.Command {
	return withConversion(importCatalogue, &cobra.Command{
		Use:   "import WORKBOOK --out FILE",
		Short: "Import a catalogue file from a workbook",
		Long: `Validate a workbook in the layout of catalogue export, and write its items as a catalogue file.
Each finding gives the sheet, row and column. Nothing is written if there is one, and nothing is
published.`,
		Example: "  xinqiao catalogue import catalogue.xlsx --out catalogue.json --replace",
	})
}

// withConversion makes cmd convert its argument into the file --out.
func withConversion(convert func(name string) (out []byte, items int, err error), cmd *cobra.Command) *cobra.Command {
	var out string
	var replace bool
	cmd.Args = cli.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		content, items, err := convert(args[0])
		if err != nil {
			return err
		}
		if info, err := os.Stat(out); err == nil && (!replace || !info.Mode().IsRegular()) {
			return cli.Hint(exchange.Errorf("%s already exists", out), "choose another name, or set --replace")
		}
		// All members can read a catalogue, and the node's user must.
		if err := durable.Replace(out, 0o644, durable.Bytes(content), nil); err != nil {
			return err
		}
		return cli.Showf(cmd, map[string]any{"file": out, "items": items}, "wrote %d items to %s\n", items, out)
	}
	cli.OutputFlag(cmd)
	cli.RequiredString(cmd, &out, "out", "output file")
	cmd.Flags().BoolVar(&replace, "replace", false, "replace the output file if it exists")
	return cmd
}

func exportCatalogue(name string) ([]byte, int, error) {
	published, drafts, err := governance.ReadCatalogue(name, "")
	if err != nil {
		return nil, 0, err
	}
	var items []workbook.Item
	for i, c := range append(published, drafts...) {
		items = append(items, workbook.Item{CatalogueItem: c, Draft: i >= len(published)})
	}
	book, err := workbook.Export(items)
	return book, len(items), err
}

func importCatalogue(name string) ([]byte, int, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, 0, err
	}
	defer file.Close()
	data, err := table.ReadAll(file)
	if err != nil {
		return nil, 0, err
	}
	items, err := workbook.Import(data)
	if err != nil {
		return nil, 0, cli.Hint(err, "nothing has changed; correct the workbook and import it again")
	}
	var out bytes.Buffer
	err = cli.PrintJSON(&out, items)
	return out.Bytes(), len(items), err
}
