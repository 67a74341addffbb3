package tablefile

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// ErrMismatch reports a file that contradicts its manifest. Its errors quote no cell.
var ErrMismatch = errors.New("the table does not match its manifest")

// Check reads a whole file and compares its columns, counts and division codes with the manifest. For each row it calls
// found with the identifiers in all its cells, in a slice that it reuses. Any error but ErrMismatch is r's.
func Check(r io.Reader, spec exchange.TableSpec, m exchange.Manifest, p exchange.Population,
	found func(identifiers []string)) error {
	areaAt, personAt := slices.Index(m.Columns, spec.Area), slices.Index(m.Columns, spec.Person)
	if spec.Area != "" && areaAt < 0 || spec.Person != "" && personAt < 0 {
		return fmt.Errorf("%w: the column with the area or the person is missing", ErrMismatch)
	}
	file := csv.NewReader(r)
	file.ReuseRecord, file.FieldsPerRecord = true, len(m.Columns)+1
	header, err := file.Read()
	if err != nil {
		return readError(err)
	}
	named := func(name string, f exchange.Field) bool { return name == string(f) }
	if !slices.EqualFunc(header, append(slices.Clone(m.Columns), invalidColumn), named) {
		return fmt.Errorf("%w: it has other columns", ErrMismatch)
	}
	rows, invalid := 0, 0
	var identifiers []string
	for {
		cells, err := file.Read()
		if err == io.EOF {
			break
		} else if err != nil {
			return readError(err)
		}
		if rows++; cells[len(m.Columns)] != "" {
			invalid++
		}
		if spec.Area != "" && !exchange.InArea(cells[areaAt], m.Area) {
			return fmt.Errorf("%w: row %d belongs to another area", ErrMismatch, rows)
		}
		identifiers = identifiers[:0]
		switch {
		case spec.Person == "":
		case cells[personAt] != "":
			identifiers = append(identifiers, cells[personAt])
		case hasValues(cells[:len(m.Columns)], areaAt):
			return fmt.Errorf("%w: row %d has personal data but identifies nobody", ErrMismatch, rows)
		}
		for i, cell := range cells {
			if i != areaAt {
				identifiers = normalize.AppendMentions(identifiers, cell, p)
			}
		}
		found(slices.Compact(identifiers))
	}
	if rows != m.Rows || invalid != m.InvalidRows {
		return fmt.Errorf("%w: it has %d rows, %d of them invalid, but %d and %d are signed",
			ErrMismatch, rows, invalid, m.Rows, m.InvalidRows)
	}
	return nil
}

func hasValues(cells []string, except int) bool {
	for i, cell := range cells {
		if i != except && cell != "" {
			return true
		}
	}
	return false
}

func readError(err error) error {
	if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
		return fmt.Errorf("%w: line %d is malformed", ErrMismatch, syntax.StartLine)
	}
	if err == io.EOF {
		return fmt.Errorf("%w: it is empty", ErrMismatch)
	}
	return err
}
