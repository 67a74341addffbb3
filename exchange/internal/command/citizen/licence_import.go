package citizen

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/licencetable"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/command/internal/tableinput"
	"xinqiao/exchange/internal/node/host"
)

// licenceImport is a table of licences to be issued as it is typed.
type licenceImport struct {
	item, kind string
	check      bool
}

func newLicenceImport() *cobra.Command {
	f := &licenceImport{}
	cmd := cli.New(&cobra.Command{
		Use:   "import TABLE --item ITEM --type TYPE --config FILE",
		Short: "Issue licences in bulk from a table",
		Long: `Issue licences from a CSV or .xlsx file (- for standard input). The columns are subject, serial,
and optionally validFrom, validTo and replaces. Other columns are catalogue fields, by name or
Chinese title. Empty cells have no value. A date in validTo includes that whole day; 长期 or 永久
means no expiry.

Valid rows are issued. Each rejected row is reported with its line, field, cause and fix. Correct
those rows and import the table again; licences already issued are unaffected.`,
		Example: `  xinqiao licence import certificates.csv --item civil/assistance-certificate --type 11990100MB1A000221001 --check --config node.yaml
  xinqiao licence import certificates.csv --item civil/assistance-certificate --type 11990100MB1A000221001 --config node.yaml`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}, cli.NodeFlags)
	cli.RequiredString(cmd, &f.item, "item", "catalogue item")
	cli.RequiredString(cmd, &f.kind, "type", "licence type code (证照类型代码): an organisation code and three digits")
	cmd.Flags().BoolVar(&f.check, "check", false, "validate the rows without issuing licences")
	return cmd
}

func (f *licenceImport) run(cmd *cobra.Command, path string) error {
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return err
	}
	item, err := f.entry(cmd, cfg)
	if err != nil {
		return err
	}
	raw, err := tableinput.Read(cmd, path)
	if err != nil {
		return err
	}
	rows, err := licencetable.Table{Item: item, Kind: f.kind, Population: cfg.Population}.Read(cmd, raw)
	if err != nil {
		return exchange.Errorf("%s: %w", path, err)
	}
	if err := f.send(cmd, filepath.Base(path), rows); err != nil {
		return cli.Hint(err, "import the same table again; licences already issued are unaffected")
	}
	refused := len(cli.Filter(rows, func(row licencetable.Row) bool { return row.Refused != nil }))
	if err := f.print(cmd, rows); err != nil {
		return err
	}
	if refused > 0 && !f.check {
		cli.Notef(cmd,
			"Refused rows withhold \"no record\" until they are imported or dismissed: xinqiao licence refused\n")
	}
	if refused > 0 {
		return cli.Hint(exchange.Errorf("%d of %d rows are refused", refused, len(rows)),
			"fix those rows, then import the same table again")
	}
	return nil
}

// send imports the rows. Unless they are only checked, the node also learns which were refused.
func (f *licenceImport) send(cmd *cobra.Command, table string, rows []licencetable.Row) error {
	run := func() error {
		return licencetable.Import(rows, time.Now(), func(batch []licencetable.Row) error { return f.issue(cmd, batch) })
	}
	if f.check {
		return run()
	}
	return licencetable.Reported(exchange.Item(f.item), table, rows, run, func(r admin.ImportReport) error {
		_, err := cli.Call(cmd, admin.ReportImport(), r)
		return err
	})
}

// issue has the node issue the rows that read.
func (f *licenceImport) issue(cmd *cobra.Command, rows []licencetable.Row) error {
	in := admin.LicenceRows{Check: f.check}
	for _, row := range rows {
		if row.Refused == nil {
			in.Forms = append(in.Forms, row.Form)
		}
	}
	done, err := cli.Call(cmd, admin.ImportLicences(), in)
	if err != nil {
		return err
	}
	if len(done) != len(in.Forms) {
		return errors.New("the node did not return a result for every row")
	}
	for i := range rows {
		if rows[i].Refused == nil {
			rows[i].LicenceRow, done = done[0], done[1:]
		}
	}
	return nil
}

// entry returns this department's entry of the item.
func (f *licenceImport) entry(cmd *cobra.Command, cfg host.Config) (exchange.CatalogueItem, error) {
	s, err := snapshot.Catalogue(cmd)
	if err != nil {
		return exchange.CatalogueItem{}, err
	}
	for _, e := range s.Catalogue.Items {
		if string(e.Item) == f.item && e.Holder == cfg.Department {
			return e.CatalogueItem, nil
		}
	}
	return exchange.CatalogueItem{}, cli.Hintf(exchange.Errorf("this department's catalogue has no %s", f.item),
		"see xinqiao catalogue list %s", string(cfg.Department))
}

func (f *licenceImport) print(cmd *cobra.Command, rows []licencetable.Row) error {
	return cli.Show(cmd, rows, func(w io.Writer) {
		cli.Header(cmd, w, "LINE\tOUTCOME\t")
		for _, r := range rows {
			switch {
			case r.Refused != nil:
				cli.Printf(cmd, w, "%d\trefused\t%s. %s\n", r.Line, strings.Map(cli.SafeRune, r.Refused.Msg),
					r.Refused.Hint)
			case r.Licence != nil:
				cli.Printf(cmd, w, "%d\tissued\t%s\n", r.Line, r.Licence.ID)
			default:
				cli.Printf(cmd, w, "%d\tconforms\t\n", r.Line)
			}
		}
	})
}
