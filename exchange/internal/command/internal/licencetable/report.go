package licencetable

import (
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// Reported runs an import between a report that it begins and the reports of its refused rows. Only the last report
// says that it has finished, so the node signs no absence if the import breaks off anywhere.
func Reported(item exchange.Item, table string, rows []Row, run func() error,
	send func(admin.ImportReport) error) error {
	var serials []byte // they identify the table also after its other cells are repaired
	for _, row := range rows {
		serials = append(serials, row.Form.Serial+"\x00"...)
	}
	report := admin.ImportReport{Item: item, Table: table, Digest: fmt.Sprintf("%x", gm.Emmansun().Sum(serials))}
	if err := send(report); err != nil {
		return err
	}
	if err := run(); err != nil {
		return err
	}
	var refused []admin.RefusedRow
	for _, row := range rows {
		if row.Refused != nil {
			refused = append(refused, admin.RefusedRow{Line: row.Line, Form: row.Form, Cause: row.Refused.Msg})
		}
	}
	for report.Refused = range slices.Chunk(refused, BatchSize) {
		if err := send(report); err != nil {
			return err
		}
	}
	report.Refused = nil
	report.Finished = true
	return send(report)
}
