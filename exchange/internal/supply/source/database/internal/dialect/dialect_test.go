package dialect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	mssql "github.com/microsoft/go-mssqldb"
	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/network"
)

// listen serves each connection with handle, and returns a database of the scheme at that address.
func listen(t *testing.T, scheme string, config *tls.Config, handle func(net.Conn)) *sql.DB {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
	u := &url.URL{Scheme: scheme, User: url.UserPassword("reader", "canary"), Host: l.Addr().String(),
		Path: "/register"}
	var c driver.Connector
	switch scheme {
	case "oracle":
		c, err = Oracle(u, config, "subject_id")
	case "sqlserver":
		c, err = SQLServer(u, config)
	default:
		c, err = OpenGauss(u, config)
	}
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(c)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func verifying() *tls.Config {
	return &tls.Config{ServerName: "127.0.0.1", RootCAs: x509.NewCertPool()}
}

func TestSilentServer(t *testing.T) {
	t.Parallel()
	for _, scheme := range []string{"oracle", "sqlserver", "opengauss"} {
		for _, config := range []*tls.Config{nil, verifying()} {
			ctx, cancel := context.WithCancel(t.Context())
			db := listen(t, scheme, config, func(c net.Conn) {
				_, _ = c.Read(make([]byte, 1))
				cancel()
				_, _ = io.Copy(io.Discard, c)
			})
			if _, err := db.BeginTx(ctx, nil); !errors.Is(err, context.Canceled) {
				t.Errorf("%s, TLS %t: %v", scheme, config != nil, err)
			}
		}
	}
}

// tdsHandshake carries a TLS handshake in TDS packets.
type tdsHandshake struct {
	net.Conn
	left int // of the current packet
}

func (h *tdsHandshake) Read(b []byte) (int, error) {
	if h.left == 0 {
		var head [8]byte
		if _, err := io.ReadFull(h.Conn, head[:]); err != nil {
			return 0, err
		}
		h.left = int(head[2])<<8 + int(head[3]) - len(head)
	}
	n, err := h.Conn.Read(b[:min(len(b), h.left)])
	h.left -= n
	return n, err
}

func (h *tdsHandshake) Write(b []byte) (int, error) { return len(b), writeTDS(h.Conn, 0x12, b) }

func writeTDS(c net.Conn, kind byte, body []byte) error {
	size := len(body) + 8
	_, err := c.Write(append([]byte{kind, 1, byte(size >> 8), byte(size), 0, 0, 1, 0}, body...))
	return err
}

// answerPrelogin states whether the server encrypts: 1 is yes, 2 is not supported.
func answerPrelogin(c net.Conn, encryption byte) {
	_, _ = c.Read(make([]byte, 4096))
	_ = writeTDS(c, 4, []byte{1, 0, 6, 0, 1, 0xff, encryption})
}

func TestUnverifiedServerIsRefused(t *testing.T) {
	t.Parallel()
	web := httptest.NewTLSServer(nil) // for its certificate
	defer web.Close()
	for name, c := range map[string]struct {
		scheme, want string
		handle       func(net.Conn)
	}{
		"unknown CA": {"oracle", "unknown authority", func(c net.Conn) { _ = tls.Server(c, web.TLS).Handshake() }},
		"unknown CA in TDS": {"sqlserver", "unknown authority", func(c net.Conn) {
			answerPrelogin(c, 1)
			_ = tls.Server(&tdsHandshake{Conn: c}, web.TLS).Handshake()
		}},
		"no TLS in TDS": {"sqlserver", "does not support encryption", func(c net.Conn) { answerPrelogin(c, 2) }},
		"no TLS": {"opengauss", "SSL is not enabled", func(c net.Conn) {
			_, _ = io.ReadFull(c, make([]byte, 8))
			_, _ = c.Write([]byte{'N'})
		}},
	} {
		_, err := listen(t, c.scheme, verifying(), c.handle).BeginTx(t.Context(), nil)
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The inputs are the Go values that the drivers' decoders return for each type.
func TestColumns(t *testing.T) {
	t.Parallel()
	china := time.FixedZone("", 8*3600)
	midnight := time.Date(2017, 5, 20, 0, 0, 0, 0, china)
	guid := []byte{0xff, 0x19, 0x96, 0x6f, 0x86, 0x8b, 0x11, 0xd0, 0xb4, 0x2d, 0, 0xc0, 0x4f, 0xc9, 0x64, 0xff}
	const wall, zoned = "2017-05-20 00:00:00 +0000 UTC", "TIMESTAMPTZ2017-05-20 00:00:00 +0800 +0800"
	for _, c := range []struct {
		dialect    dialect
		driverType string
		in         driver.Value
		want       string // type name and value
	}{
		{oracle{}, ora.CHAR.String(), "测一  ", "测一"},
		{oracle{}, ora.NCHAR.String(), "a ", "a "},
		{oracle{}, ora.NUMBER.String(), "990102199403120030", "990102199403120030"},
		{oracle{}, ora.DATE.String(), midnight, wall},
		{oracle{}, ora.TimeStampDTY.String(), midnight, wall},
		{oracle{}, ora.TimeStampTZ_DTY.String(), midnight, zoned},
		{oracle{}, ora.TimeStampLTZ_DTY.String(), midnight, zoned},
		{oracle{}, ora.CHAR.String(), nil, "<nil>"},
		{sqlServer{}, "NCHAR", "测一  ", "测一"},
		{sqlServer{}, "BIT", true, "1"},
		{sqlServer{}, "BIT", false, "0"},
		{sqlServer{}, "BIT", nil, "<nil>"},
		{sqlServer{}, "UNIQUEIDENTIFIER", guid, "6F9619FF-8B86-D011-B42D-00C04FC964FF"},
		{sqlServer{}, "UNIQUEIDENTIFIER", nil, "<nil>"},
		{sqlServer{}, "REAL", 1.5, "FLOAT41.5"},
		{sqlServer{}, "TIME", time.Date(1, 1, 1, 9, 30, 0, 0, time.UTC), "09:30:00"},
		{sqlServer{}, "DATETIMEOFFSET", midnight, zoned},
		{openGauss{}, "TIMETZ", time.Date(0, 1, 1, 9, 30, 0, 0, china), "09:30:00+08:00"},
	} {
		column, v := c.dialect.column(c.driverType), c.in
		if column.convert != nil {
			v = column.convert(v)
		}
		if got := fmt.Sprintf("%s%v", column.typeName, v); got != c.want {
			t.Errorf("%T %s: %q, want %q", c.dialect, c.driverType, got, c.want)
		}
	}
}

func TestErrorsQuoteNoValue(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		dialect    dialect
		err        error
		want       string
		conversion bool
	}{
		{oracle{}, &network.OracleError{ErrCode: 1722, ErrMsg: "invalid number canary"}, "ORA-01722", true},
		{oracle{}, &network.OracleError{ErrCode: 20001, ErrMsg: "canary"}, "ORA-20001", false},
		{oracle{}, &network.OracleError{ErrCode: 942, ErrMsg: "no such table"}, "no such table", false},
		{sqlServer{}, mssql.Error{Number: 245, Message: "converting 'canary'"}, "error 245", true},
		{sqlServer{}, mssql.Error{Number: 50000, Message: "canary"}, "error 50000", false},
		{sqlServer{}, mssql.Error{Number: 208, Message: "no such table", All: []mssql.Error{{Message: "canary"}}},
			"no such table", false},
	} {
		err := c.dialect.redact(c.err)
		var e serverError
		conversion := errors.As(err, &e) && strings.HasPrefix(e.SQLState(), "22")
		if text := err.Error(); !strings.Contains(text, c.want) || strings.Contains(text, "canary") ||
			conversion != c.conversion {
			t.Errorf("%v became %v", c.err, err)
		}
	}
}

// oracleTable stands in for a connection to a table with one identifier in a CHAR(18) column.
type oracleTable struct {
	driverConn
	stored string
	log    []string
}

func (o *oracleTable) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) { return o, nil }
func (o *oracleTable) Commit() error                                                { panic("committed") }
func (o *oracleTable) Close() error                                                 { return nil }

func (o *oracleTable) Rollback() error {
	o.log = append(o.log, "ROLLBACK")
	return nil
}

func (o *oracleTable) ExecContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Result, error) {
	o.log = append(o.log, statement)
	return nil, nil
}

func (o *oracleTable) QueryContext(_ context.Context, statement string, args []driver.NamedValue) (driver.Rows, error) {
	o.log = append(o.log, fmt.Sprintf("%s %q", statement, args[0].Value))
	return &charRows{o.stored, args[0].Value == o.stored}, nil
}

type charRows struct {
	value   string
	pending bool
}

func (*charRows) Columns() []string                     { return []string{"SUBJECT_ID"} }
func (*charRows) Close() error                          { return nil }
func (*charRows) ColumnTypeDatabaseTypeName(int) string { return ora.CHAR.String() }
func (*charRows) ColumnTypeLength(int) (int64, bool)    { return 18, true }

func (r *charRows) Next(values []driver.Value) error {
	if !r.pending {
		return io.EOF
	}
	values[0], r.pending = r.value, false
	return nil
}

type connectedOracle struct {
	oracle
	table *oracleTable
}

func (c connectedOracle) connect(context.Context, *dialer) (driver.Conn, error) { return c.table, nil }

func TestOracleFindsPaddedIdentifier(t *testing.T) {
	t.Parallel()
	table := &oracleTable{stored: "990102650303004   "}
	db := sql.OpenDB(connector{connectedOracle{oracle{keyColumn: "subject_id"}, table}})
	defer db.Close()
	tx, err := db.BeginTx(t.Context(), &sql.TxOptions{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	var id string
	if err := tx.QueryRow("Q;\n", "990102196503030040").Scan(&id); !errors.Is(err, sql.ErrNoRows) {
		t.Errorf("the long form: %v", err)
	}
	if err := tx.QueryRow("Q", "990102650303004").Scan(&id); err != nil || id != "990102650303004" {
		t.Errorf("the short form: %q, %v", id, err)
	}
	if err := tx.Commit(); err == nil {
		t.Error("a transaction was committed")
	}
	want := []string{"SET TRANSACTION READ ONLY", `Q "990102196503030040"`, `Q "990102650303004"`,
		`Q "990102650303004   "`, "ROLLBACK"}
	if !slices.Equal(table.log, want) {
		t.Errorf("statements: %q", table.log)
	}
}

// answerTNS reads a packet of Oracle's protocol, and sends one.
func answerTNS(c net.Conn, kind byte, body []byte) {
	_, _ = c.Read(make([]byte, 4096))
	_, _ = c.Write(append([]byte{0, byte(8 + len(body)), 0, 0, kind, 0, 0, 0}, body...))
}

func TestOracleRedirectKeepsTLS(t *testing.T) {
	t.Parallel()
	web := httptest.NewTLSServer(nil) // for its certificate
	defer web.Close()
	config := verifying()
	config.RootCAs.AddCert(web.Certificate())
	for protocol, want := range map[string]string{"tcp": "", "TCP": "", "tcps": "\x16"} {
		var redirected atomic.Bool
		received := make(chan string, 8)
		_, err := listen(t, "oracle", config, func(c net.Conn) {
			if redirected.Swap(true) {
				first, _ := io.ReadAll(io.LimitReader(c, 1))
				received <- string(first)
				return
			}
			to := fmt.Sprintf("(ADDRESS=(PROTOCOL=%s)(HOST=127.0.0.1)(PORT=%d))", protocol,
				c.LocalAddr().(*net.TCPAddr).Port)
			answerTNS(tls.Server(c, web.TLS), 5, append([]byte{0, byte(len(to))}, to...))
			_, _ = io.Copy(io.Discard, c)
		}).BeginTx(t.Context(), nil)
		if err == nil || strings.Contains(err.Error(), "without TLS") != (want == "") {
			t.Fatalf("%s: %v", protocol, err)
		}
		if got := <-received; got != want {
			t.Errorf("%s: the new address received %q", protocol, got)
		}
	}
}

func TestOracleNamesGB18030(t *testing.T) {
	t.Parallel()
	_, err := listen(t, "oracle", nil, func(c net.Conn) {
		// Accept with version 310, then negotiate the protocol with the character set 854.
		answerTNS(c, 2, []byte{1, 54, 0, 0, 32, 0, 32, 0, 0, 1, 0, 0, 0, 32, 23: 0})
		capabilities := []byte{48, 48: 0}
		answerTNS(c, 6, slices.Concat([]byte{0, 0, 1, 6, 0, 'x', 0, 0x56, 3, 0, 0, 0, 0, 11}, make([]byte, 11),
			capabilities, capabilities))
		_, _ = io.Copy(io.Discard, c)
	}).BeginTx(t.Context(), nil)
	if err == nil || !strings.Contains(err.Error(), "GB 18030") {
		t.Error(err)
	}
}

func TestRefusedLoginsAreMarked(t *testing.T) {
	t.Parallel()
	for err, want := range map[error]bool{
		oracle{}.redact(network.NewOracleError(1017)):                                      true,
		oracle{}.redact(network.NewOracleError(28000)):                                     true,
		oracle{}.redact(network.NewOracleError(12514)):                                     false,
		sqlServer{}.redact(mssql.Error{Number: 18456}):                                     true,
		sqlServer{}.redact(mssql.Error{Number: 18486}):                                     true,
		sqlServer{}.redact(mssql.Error{Number: 18456, All: []mssql.Error{{Number: 4060}}}): false,
	} {
		if errors.Is(err, ErrLogin) != want {
			t.Errorf("%v: want %t", err, want)
		}
	}
}
