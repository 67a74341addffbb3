package database

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"xinqiao/exchange/internal/supply/source"
)

// textRows reads the result of a query as text.
type textRows struct {
	*sql.Rows
	names         []string
	types         []string // as the driver names them
	columns       []*sql.ColumnType
	zone, session *time.Location // as in transaction
}

// selectText runs a statement without parameters. The caller closes the result.
func (tx transaction) selectText(ctx context.Context, statement string) (*textRows, error) {
	return tx.readText(statement, func(statement string) (*sql.Rows, error) { return tx.QueryContext(ctx, statement) })
}

// selectData is selectText for an item's values.
func (tx transaction) selectData(ctx context.Context, statement string, args ...any) (*textRows, error) {
	return tx.readText(statement, func(statement string) (*sql.Rows, error) { return tx.query(ctx, statement, args) })
}

func (tx transaction) readText(statement string, run func(statement string) (*sql.Rows, error)) (*textRows, error) {
	rows, err := run(statement)
	if err != nil {
		return nil, withoutValues(err)
	}
	columns, err := rows.ColumnTypes()
	if err != nil {
		return nil, errors.Join(withoutValues(err), rows.Close())
	}
	result := &textRows{Rows: rows, columns: columns, zone: tx.zone, session: tx.session}
	for _, c := range columns {
		result.names, result.types = append(result.names, c.Name()), append(result.types, c.DatabaseTypeName())
	}
	if strings.HasPrefix(statement, "SHOW ") { // it cannot be a subquery
		return result, nil
	}
	if wrapped, ok := keepZeroFill(statement, result.names, result.types); ok {
		if err := rows.Close(); err != nil {
			return nil, withoutValues(err)
		}
		if result.Rows, err = run(wrapped); err != nil {
			return nil, withoutValues(err)
		}
	}
	return result, nil
}

// selectRows returns the names of a statement's columns, and its first rows.
func (tx transaction) selectRows(
	ctx context.Context, statement string, limit int,
) (names []string, rows [][]string, err error) {
	result, err := tx.selectText(ctx, statement)
	if err != nil {
		return nil, nil, err
	}
	return result.first(limit)
}

// first reads at most limit rows. A result with more stays open until the transaction ends.
func (r *textRows) first(limit int) (names []string, rows [][]string, err error) {
	for len(rows) < limit && r.Next() {
		cells, err := r.cells()
		if err != nil {
			return nil, nil, err
		}
		rows = append(rows, cells)
	}
	return r.names, rows, withoutValues(r.Err())
}

// query prepares a MariaDB statement, once for all spellings. The server sends the result of any other statement as
// text, in which a FLOAT has only six digits.
func (tx transaction) query(ctx context.Context, statement string, args []any) (*sql.Rows, error) {
	if !tx.mariadb {
		return tx.QueryContext(ctx, statement, args...)
	}
	if tx.prepared[statement] == nil {
		prepared, err := tx.PrepareContext(ctx, statement) // closed with the transaction
		if len(args) == 0 && cannotPrepare(err) {
			return tx.QueryContext(ctx, statement)
		}
		if err != nil {
			return nil, err
		}
		tx.prepared[statement] = prepared
	}
	return tx.prepared[statement].QueryContext(ctx, args...)
}

// cells returns the current row. NULL is "".
func (r *textRows) cells() ([]string, error) {
	values, into := make([]any, len(r.names)), make([]any, len(r.names))
	for i := range values {
		into[i] = &values[i]
	}
	if err := r.Scan(into...); err != nil {
		return nil, withoutValues(err)
	}
	cells := make([]string, len(values))
	for i, v := range values {
		cells[i] = withDeclaredDecimals(r.text(v, r.types[i]), v, r.columns[i])
	}
	return cells, nil
}

func (r *textRows) text(v any, columnType string) string {
	switch v := v.(type) {
	case nil:
		return ""
	case string:
		if columnType == "BPCHAR" {
			return strings.TrimRight(v, " ")
		}
		return v
	case []byte:
		if columnType == "BIT" {
			return new(big.Int).SetBytes(v).String()
		}
		if bytes.HasPrefix(v, []byte("0000-00-00")) && (strings.HasPrefix(columnType, "DATE") || columnType == "TIMESTAMP") {
			return "" // MariaDB's zero date
		}
		if n := len(time.DateTime); columnType == "TIMESTAMP" && r.session != nil && len(v) >= n {
			if t, err := time.ParseInLocation(time.DateTime, string(v[:n]), r.session); err == nil {
				return t.In(r.zone).Format(time.DateTime) + string(v[n:])
			}
		}
		return string(v)
	case float32:
		return floatText(v)
	case float64:
		if columnType == "FLOAT4" {
			return r.text(float32(v), columnType)
		}
		return source.DoubleText(v)
	case time.Time:
		return r.timeText(v, columnType)
	}
	return fmt.Sprint(v) // integers and booleans
}

// floatText prints the shortest decimal that gives this float, unless the stored value is short enough to be printed
// exactly: 1234567.25 must not become 1234567.2.
func floatText(v float32) string {
	const digits = 9 // which tell all floats apart
	rounded, err := strconv.ParseFloat(strconv.FormatFloat(float64(v), 'g', digits, 64), 64)
	if err == nil && rounded == float64(v) {
		return strconv.FormatFloat(rounded, 'f', -1, 64)
	}
	return strconv.FormatFloat(float64(v), 'f', -1, 32)
}

// withDeclaredDecimals prints MariaDB's FLOAT(12,2) or DOUBLE(20,2) as the server does, if text has fewer decimals.
func withDeclaredDecimals(text string, v any, column *sql.ColumnType) string {
	number, isDouble := v.(float64)
	single, isSingle := v.(float32)
	if isSingle {
		number = float64(single)
	} else if !isDouble || strings.Contains(text, "e") {
		return text
	}
	const maxDecimals = 30
	_, decimals, ok := column.DecimalSize()
	name := column.DatabaseTypeName()
	if !ok || decimals < 1 || decimals > maxDecimals || name != "FLOAT" && name != "DOUBLE" {
		return text
	}
	declared := strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(number, 'f', int(decimals), 64), "0"), ".")
	const maxDigits = len("1234567890123456.") // more are no part of what was stored
	if len(declared) > len(text) && len(strings.TrimPrefix(declared, "-")) <= maxDigits {
		return declared
	}
	return text
}

func (r *textRows) timeText(t time.Time, columnType string) string {
	switch {
	case columnType == "TIMESTAMPTZ":
		return t.In(r.zone).Format(time.RFC3339)
	case t.Equal(t.Truncate(24 * time.Hour)):
		return t.Format(time.DateOnly)
	}
	// The driver labels a timestamp without a zone as UTC.
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, r.zone).Format(time.RFC3339)
}

// imageURL returns a binary image as a data URL, and anything else unchanged.
func imageURL(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	raw := []byte(value)
	if mediaType := http.DetectContentType(raw); strings.HasPrefix(mediaType, "image/") {
		return "data:" + mediaType + ";base64," + base64.StdEncoding.EncodeToString(raw)
	}
	return value
}
