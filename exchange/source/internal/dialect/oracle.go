package dialect

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/network"
)

// Oracle opens the database at a URL whose path is the service name. A nil config disables TLS. keyColumn names the
// result column with which queries compare their parameter.
func Oracle(u *url.URL, config *tls.Config, keyColumn string) (*sql.DB, error) {
	port := "2484"
	if config == nil {
		port = "1521"
	}
	t, err := newTarget(u, config, port)
	if err != nil {
		return nil, err
	}
	return open(oracle{t, keyColumn}), nil
}

type oracle struct {
	target
	keyColumn string
}

func (o oracle) connect(ctx context.Context, d *dialer) (driver.Conn, error) {
	u := url.URL{Scheme: "oracle", User: o.user, Host: o.address, Path: o.database}
	if o.tls != nil {
		u.RawQuery = "SSL=true"
	}
	c := ora.NewConnector(u.String()).(*ora.OracleConnector)
	c.Dialer(d)
	c.WithTLSConfig(o.tls.Clone())               // the driver writes to it
	return c.Connect(context.WithoutCancel(ctx)) // the driver's cancellation races with its login; d ends it instead
}

func (oracle) begin(ctx context.Context, c driverConn) (driver.Tx, error) {
	tx, err := c.BeginTx(context.WithoutCancel(ctx), driver.TxOptions{}) // only turns autocommit off
	if err == nil {
		_, err = c.(driver.ExecerContext).ExecContext(ctx, "SET TRANSACTION READ ONLY", nil)
	}
	return tx, err
}

func (o oracle) query(
	ctx context.Context, c driverConn, statement string, args []driver.NamedValue,
) (driver.Rows, error) {
	statement = strings.TrimRight(statement, "; \t\r\n") // Oracle rejects the terminator
	run := func(args []driver.NamedValue) (driver.Rows, error) {
		return c.(driver.QueryerContext).QueryContext(ctx, statement, args)
	}
	first, err := run(args)
	if err != nil || len(args) != 1 {
		return first, err
	}
	// Oracle compares a CHAR column with a bound string without padding it, so a shorter identifier would match no row.
	key, _ := args[0].Value.(string)
	i := slices.IndexFunc(first.Columns(), func(name string) bool { return strings.EqualFold(name, o.keyColumn) })
	if i < 0 || typeName(first, i) != ora.CHAR.String() {
		return first, nil
	}
	width, _ := first.(driver.RowsColumnTypeLength).ColumnTypeLength(i)
	missing := int(width) - utf8.RuneCountInString(key)
	if missing <= 0 {
		return first, nil
	}
	return &fallbackRows{Rows: first, fallback: func() (driver.Rows, error) {
		return run([]driver.NamedValue{{Ordinal: 1, Value: key + strings.Repeat(" ", missing)}})
	}}, nil
}

// fallbackRows reads a second result with the same columns if the first one is empty.
type fallbackRows struct {
	driver.Rows
	fallback func() (driver.Rows, error) // nil after the first call of Next
}

// ColumnTypeDatabaseTypeName implements driver.RowsColumnTypeDatabaseTypeName.
func (r *fallbackRows) ColumnTypeDatabaseTypeName(i int) string { return typeName(r.Rows, i) }

// Next implements driver.Rows.
func (r *fallbackRows) Next(values []driver.Value) error {
	fallback := r.fallback
	r.fallback = nil
	if err := r.Rows.Next(values); err != io.EOF || fallback == nil {
		return err
	}
	second, err := fallback()
	if err != nil {
		return err
	}
	first := r.Rows
	r.Rows = second
	if err := first.Close(); err != nil {
		return err
	}
	return second.Next(values)
}

// column needs no case for NUMBER and LOBs: the driver returns exact decimal text, strings and bytes.
func (oracle) column(driverType string) column {
	switch driverType {
	case ora.CHAR.String(): // the driver calls VARCHAR2 "NCHAR"
		return paddedText()
	case ora.TIMESTAMPTZ.String(), ora.TimeStampTZ_DTY.String(),
		ora.TimeStampeLTZ.String(), ora.TimeStampLTZ_DTY.String():
		return instant()
	}
	return wallClock()
}

func (oracle) redact(err error) error {
	var e *network.OracleError
	if !errors.As(err, &e) {
		return err
	}
	n := e.ErrCode
	if n >= 900 && n <= 1099 || n >= 12150 && n <= 12699 || n >= 28000 && n <= 28040 { // syntax, login and network
		return err
	}
	return serverError{fmt.Sprintf("ORA-%05d", n), n == 1722 || n == 1426 || n == 6502 || n >= 1830 && n <= 1899}
}
