package main

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
)

// licenceImport is a table of licences to be issued as it is typed.
type licenceImport struct {
	item, kind string
	check      bool
}

func newLicenceImport() *cobra.Command {
	f := &licenceImport{}
	cmd := newCommand(&cobra.Command{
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
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}, runningNode)
	requiredString(cmd, &f.item, "item", "catalogue item")
	requiredString(cmd, &f.kind, "type", "licence type code (证照类型代码): an organisation code and three digits")
	cmd.Flags().BoolVar(&f.check, "check", false, "validate the rows without issuing licences")
	return cmd
}

// importedRow is a row of the table, and what became of it.
type importedRow struct {
	Line int `json:"line"`
	admin.LicenceRow
	form exchange.LicenceForm
}

func (f *licenceImport) run(cmd *cobra.Command, path string) error {
	cfg, err := loadConfig(cmd)
	if err != nil {
		return err
	}
	item, err := f.entry(cmd, cfg)
	if err != nil {
		return err
	}
	raw, err := readTable(cmd, path)
	if err != nil {
		return err
	}
	rows, err := licenceTable{item, f.kind, cfg.Population}.read(cmd, raw)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if err := importRows(rows, time.Now(), func(batch []importedRow) error { return f.issue(cmd, batch) }); err != nil {
		return &hintError{err, "import the same table again; licences already issued are unaffected"}
	}
	refused := 0
	for _, row := range rows {
		if row.Refused != nil {
			refused++
		}
	}
	if err := f.print(cmd, rows); err != nil {
		return err
	}
	if refused > 0 {
		return &hintError{fmt.Errorf("%d of %d rows are refused", refused, len(rows)),
			"fix those rows, then import the same table again"}
	}
	return nil
}

// importAtOnce bounds one message to the node, and how much of a table is unknown when it breaks off.
const importAtOnce = 100

// importRows sends the rows in batches and refuses those that conflict with an accepted row above them. The node
// handles a batch concurrently, so rows with the same subject or serial number go into different batches.
func importRows(rows []importedRow, now time.Time, send func([]importedRow) error) error {
	bySubject, bySerial := map[exchange.Subject]*importedRow{}, map[string]*importedRow{}
	for len(rows) > 0 {
		n := 0
		for ; n < min(len(rows), importAtOnce) && !slices.ContainsFunc(rows[:n], rows[n].overlaps); n++ {
			if row := &rows[n]; row.Refused == nil {
				row.Refused = licenceConflict(row.form, bySubject[row.form.Subject], bySerial[row.form.Serial], now)
			}
		}
		if err := send(rows[:n]); err != nil {
			return fmt.Errorf("import from line %d: %w", rows[0].Line, err)
		}
		for i := range n {
			if row := &rows[i]; row.Refused == nil {
				bySubject[row.form.Subject], bySerial[row.form.Serial] = row, row
			}
		}
		rows = rows[n:]
	}
	return nil
}

func (r *importedRow) overlaps(above importedRow) bool {
	return above.Refused == nil && (r.form.Subject.Same(above.form.Subject) || r.form.Serial == above.form.Serial)
}

// licenceConflict compares a form with the last accepted rows that have its subject and its serial number, if any.
func licenceConflict(form exchange.LicenceForm, sameSubject, sameSerial *importedRow, now time.Time) *admin.Refused {
	if sameSubject != nil {
		above := sameSubject.form
		expired := !above.ValidTo.IsZero() && !now.Before(above.ValidTo)
		nextVersion := form.Replaces != "" && form.Replaces != above.Replaces && form.Serial == above.Serial
		switch {
		case nextVersion || reflect.DeepEqual(form, above):
			return nil
		case !expired || form.Replaces != "":
			return &admin.Refused{Code: exchange.CodeLicence, Pointer: "/subject",
				Msg: fmt.Sprintf("line %d has the same subject", sameSubject.Line), Hint: "keep one row per subject"}
		}
	}
	if sameSerial != nil {
		return &admin.Refused{Code: exchange.CodeLicence, Pointer: "/serial",
			Msg: fmt.Sprintf("line %d has the same serial number", sameSerial.Line), Hint: "choose an unused one"}
	}
	return nil
}

// issue has the node issue the rows that read.
func (f *licenceImport) issue(cmd *cobra.Command, rows []importedRow) error {
	in := admin.LicenceRows{Check: f.check}
	for _, row := range rows {
		if row.Refused == nil {
			in.Forms = append(in.Forms, row.form)
		}
	}
	done, err := askOwn(cmd, admin.ImportLicences(), in)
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
func (f *licenceImport) entry(cmd *cobra.Command, cfg node.Config) (exchange.CatalogueItem, error) {
	s, err := readCatalogue(cmd)
	if err != nil {
		return exchange.CatalogueItem{}, err
	}
	for _, e := range s.Catalogue.Items {
		if string(e.Item) == f.item && e.Holder == cfg.Department {
			return e.CatalogueItem, nil
		}
	}
	return exchange.CatalogueItem{}, &hintError{fmt.Errorf("this department's catalogue has no %s", f.item), "see xinqiao catalogue list " + string(cfg.Department)}
}

func (f *licenceImport) print(cmd *cobra.Command, rows []importedRow) error {
	return show(cmd, rows, func(w io.Writer) {
		printHeader(cmd, w, "LINE\tOUTCOME\t")
		for _, r := range rows {
			switch {
			case r.Refused != nil:
				printf(cmd, w, "%d\trefused\t%s. %s\n", r.Line, strings.Map(quiet, r.Refused.Msg), r.Refused.Hint)
			case r.Licence != nil:
				printf(cmd, w, "%d\tissued\t%s\n", r.Line, r.Licence.ID)
			default:
				printf(cmd, w, "%d\tconforms\t\n", r.Line)
			}
		}
	})
}
