package table

import (
	"errors"
	"fmt"

	"xinqiao/exchange"
)

// The limits of a workbook. Together they keep a process that reads one below 300 MB.
const (
	maxUnpacked  = 512 << 20
	maxDirectory = 4 << 20  // the ZIP directory
	maxText      = 2 << 20  // a row, a shared string, or an XML token with the tags around it
	maxSheetText = 1 << 30  // all rows, with their shared strings
	maxExpansion = 64       // bytes of text for each byte of a sheet's XML
	maxBuffered  = 32 << 20 // the file, in ReadAll
	maxStated    = 1 << 19  // rows that state a row count
	maxRetained  = 64 << 20 // see budget
)

// errDamaged replaces the errors of the ZIP and XML decoders, which can quote cell values.
var errDamaged = errors.New("the workbook is damaged or incomplete: export it again")

// A safeError quotes no cell value.
type safeError struct{ error }

func (e safeError) Unwrap() error { return e.error }

func tooLarge(cause string) error {
	return safeError{exchange.Errorf("the workbook has %s: save the table as CSV", cause)}
}

// redact returns errDamaged for any error but a safeError.
func redact(err error) error {
	if err == nil || errors.As(err, new(safeError)) {
		return err
	}
	return errDamaged
}

// A budget is the number of bytes that may still be kept in memory for a workbook.
type budget int

func (b *budget) spend(bytes int, what string) error {
	if *b -= budget(bytes); *b < 0 {
		return tooLarge(fmt.Sprintf("more %s than fit in %d MiB of memory", what, maxRetained>>20))
	}
	return nil
}
