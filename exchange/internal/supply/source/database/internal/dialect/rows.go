package dialect

import (
	"context"
	"database/sql/driver"
	"strings"
	"time"
)

// A column describes how to read one column. The zero value passes the driver's values through.
type column struct {
	typeName string                          // TIMESTAMPTZ or FLOAT4 where the source must know, otherwise empty
	convert  func(driver.Value) driver.Value // may be nil
}

func instant() column     { return column{typeName: "TIMESTAMPTZ"} }
func singleFloat() column { return column{typeName: "FLOAT4"} }

// paddedText removes the padding of CHAR columns.
func paddedText() column {
	return column{convert: func(v driver.Value) driver.Value {
		switch v := v.(type) {
		case string:
			return strings.TrimRight(v, " ")
		case []byte:
			return strings.TrimRight(string(v), " ")
		}
		return v
	}}
}

// wallClock labels a timestamp without a zone as UTC, whatever zone the driver has assumed.
func wallClock() column {
	return convertTime(func(t time.Time) driver.Value {
		return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC)
	})
}

// timeOfDay drops the date that drivers add to a TIME.
func timeOfDay(layout string) column {
	return convertTime(func(t time.Time) driver.Value { return t.Format(layout) })
}

func convertTime(fn func(time.Time) driver.Value) column {
	return column{convert: func(v driver.Value) driver.Value {
		if t, ok := v.(time.Time); ok {
			return fn(t)
		}
		return v
	}}
}

func typeName(r driver.Rows, i int) string {
	return r.(driver.RowsColumnTypeDatabaseTypeName).ColumnTypeDatabaseTypeName(i)
}

type rows struct {
	conn    *conn
	ctx     context.Context
	inner   driver.Rows
	names   []string
	columns []column
}

// Columns implements driver.Rows.
func (r *rows) Columns() []string { return r.names }

// ColumnTypeDatabaseTypeName implements driver.RowsColumnTypeDatabaseTypeName.
func (r *rows) ColumnTypeDatabaseTypeName(i int) string { return r.columns[i].typeName }

// Close implements driver.Rows.
func (r *rows) Close() error { return r.conn.call(r.ctx, r.inner.Close) }

// Next implements driver.Rows.
func (r *rows) Next(values []driver.Value) error {
	if err := r.conn.call(r.ctx, func() error { return r.inner.Next(values) }); err != nil {
		return err
	}
	for i, c := range r.columns {
		if c.convert != nil {
			values[i] = c.convert(values[i])
		}
	}
	return nil
}
