package licencetable

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// Row is a row of the table, and what became of it.
type Row struct {
	Line int `json:"line"`
	admin.LicenceRow
	Form exchange.LicenceForm
}

// BatchSize bounds one message to the node, and how much of a table is unknown when it breaks off.
const BatchSize = 100

// Import sends the rows in batches and refuses those that conflict with an accepted row above them. The node
// handles a batch concurrently, so rows with the same subject or serial number go into different batches.
func Import(rows []Row, now time.Time, send func([]Row) error) error {
	bySubject, bySerial := map[exchange.Subject]*Row{}, map[string]*Row{}
	for len(rows) > 0 {
		n := 0
		for ; n < min(len(rows), BatchSize) && !slices.ContainsFunc(rows[:n], rows[n].overlaps); n++ {
			if row := &rows[n]; row.Refused == nil {
				row.Refused = licenceConflict(row.Form, bySubject[row.Form.Subject], bySerial[row.Form.Serial], now)
			}
		}
		if err := send(rows[:n]); err != nil {
			return exchange.Errorf("import from line %d: %w", rows[0].Line, err)
		}
		for i := range n {
			if row := &rows[i]; row.Refused == nil {
				bySubject[row.Form.Subject], bySerial[row.Form.Serial] = row, row
			}
		}
		rows = rows[n:]
	}
	return nil
}

func (r *Row) overlaps(above Row) bool {
	return above.Refused == nil && (r.Form.Subject.Same(above.Form.Subject) || r.Form.Serial == above.Form.Serial)
}

// licenceConflict compares a form with the last accepted rows that have its subject and its serial number, if any.
func licenceConflict(form exchange.LicenceForm, sameSubject, sameSerial *Row, now time.Time) *admin.Refused {
	if sameSubject != nil {
		above := sameSubject.Form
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
