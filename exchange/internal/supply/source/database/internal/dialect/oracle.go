package dialect

import (
	"bytes"
	"context"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/network"
)

// Oracle opens the database at a URL whose path is the service name. A nil config disables TLS. keyColumn names the
// result column with which queries compare their parameter.
func Oracle(u *url.URL, config *tls.Config, keyColumn string) (driver.Connector, error) {
	port := "2484"
	if config == nil {
		port = "1521"
	}
	t, err := newTarget(u, config, port)
	if err != nil {
		return nil, err
	}
	return connector{oracle{t, keyColumn}}, nil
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
	if c.Dialer(d); o.tls != nil {
		c.Dialer(tlsDialer{d})
	}
	c.WithTLSConfig(o.tls.Clone())               // the driver writes to it
	return c.Connect(context.WithoutCancel(ctx)) // the driver's cancellation races with its login; d ends it instead
}

// tlsDialer opens sockets that refuse cleartext. The driver turns TLS off when a listener redirects to PROTOCOL=tcp.
type tlsDialer struct{ *dialer }

// DialContext implements the driver's dialer interface.
func (d tlsDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	socket, err := d.dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &tlsSocket{Conn: socket}, nil
}

type tlsSocket struct {
	net.Conn
	started atomic.Bool
}

// Write fails unless the first bytes sent are a TLS handshake record.
func (s *tlsSocket) Write(b []byte) (int, error) {
	if !s.started.Load() && !bytes.HasPrefix(b, []byte{0x16, 3}) {
		return 0, errors.New("the Oracle listener redirects to an address without TLS: have it redirect to TCPS")
	}
	s.started.Store(true)
	return s.Conn.Write(b)
}

const oraclePolicies = `WITH guarded AS (
	SELECT object_owner, object_name FROM all_policies WHERE enable = 'YES' AND sel = 'YES')
	SELECT object_name FROM guarded UNION SELECT name FROM all_dependencies
	WHERE (referenced_owner, referenced_name) IN (SELECT object_owner, object_name FROM guarded)`

// begin needs no isolation level: a read-only transaction has one snapshot.
func (oracle) begin(ctx context.Context, c driverConn, _ driver.TxOptions) (driver.Tx, error) {
	sessionOf(ctx).PolicyQuery = oraclePolicies
	sessionOf(ctx).Age = oracleAge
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
	if err != nil && strings.Contains(err.Error(), "charset with id: 854 ") { // the driver's error has no type
		return errors.New("the Oracle driver does not support the database's character set, GB 18030 " +
			"(ZHS32GB18030): use exported files, or a database in AL32UTF8 or ZHS16GBK")
	}
	var e *network.OracleError
	if !errors.As(err, &e) {
		return err
	}
	n := e.ErrCode
	if n == 1005 || n == 1017 || n == 28000 || n == 28001 { // empty or wrong password, locked, expired
		return fmt.Errorf("%w: %w", ErrLogin, err)
	}
	if n >= 900 && n <= 1099 || n >= 12150 && n <= 12699 || n >= 28000 && n <= 28040 { // syntax, login and network
		return err
	}
	return serverError{fmt.Sprintf("ORA-%05d", n), n == 1722 || n == 1426 || n == 6502 || n >= 1830 && n <= 1899}
}
