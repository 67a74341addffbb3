package dialect

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	mssql "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"
)

// SQLServer connects to the database at a URL whose path is the database's name. A nil config disables TLS.
func SQLServer(u *url.URL, config *tls.Config) (driver.Connector, error) {
	t, err := newTarget(u, config, "1433")
	if err != nil {
		return nil, err
	}
	options := url.Values{"database": {t.database}, "app name": {"xinqiao"}, "encrypt": {"true"}}
	if config == nil {
		options.Set("encrypt", "disable")
	}
	dsn := url.URL{Scheme: "sqlserver", User: t.user, Host: t.address, RawQuery: options.Encode()}
	parsed, err := msdsn.Parse(dsn.String())
	if err != nil {
		return nil, errors.New("the SQL Server URL is invalid") // the driver's error may quote it
	}
	parsed.TLSConfig = config
	return connector{sqlServer{parsed}}, nil
}

type sqlServer struct{ config msdsn.Config }

func (s sqlServer) connect(ctx context.Context, d *dialer) (driver.Conn, error) {
	c := mssql.NewConnectorConfig(s.config)
	c.Dialer = d
	return c.Connect(ctx)
}

// sqlServerPolicies also runs before SQL Server 2016, which has no policies.
const sqlServerPolicies = `IF OBJECT_ID('sys.security_predicates') IS NULL SELECT '' WHERE 1 = 0 ELSE EXEC('
	WITH guarded AS (SELECT d.target_object_id AS id FROM sys.security_predicates d JOIN sys.security_policies p
	ON p.object_id = d.object_id WHERE p.is_enabled = 1 AND d.predicate_type = 0)
	SELECT OBJECT_NAME(id) FROM guarded UNION SELECT OBJECT_NAME(object_id) FROM sys.sql_dependencies
	WHERE referenced_major_id IN (SELECT id FROM guarded)')`

// begin starts an ordinary transaction, because SQL Server has no read-only ones. It is never committed. It has a
// snapshot only if the database allows those: REPEATABLE READ would block the register's writers.
func (s sqlServer) begin(ctx context.Context, c driverConn, options driver.TxOptions) (driver.Tx, error) {
	sessionOf(ctx).PolicyQuery = sqlServerPolicies
	sessionOf(ctx).Age = sqlServerAge
	level := sql.LevelReadCommitted // the default would be the previous transaction's
	if wantsSnapshot(options) {
		allowed, err := selectsOne(ctx, s, c,
			"SELECT count(*) FROM sys.databases WHERE name = DB_NAME() AND snapshot_isolation_state = 1")
		if err != nil {
			return nil, err
		}
		if allowed {
			level = sql.LevelSnapshot
		}
	}
	return c.BeginTx(ctx, driver.TxOptions{Isolation: driver.IsolationLevel(level)})
}

func (sqlServer) query(
	ctx context.Context, c driverConn, statement string, args []driver.NamedValue,
) (driver.Rows, error) {
	args = slices.Clone(args)
	for i, arg := range args {
		// A string is sent as NVARCHAR, and comparing that with a VARCHAR column can scan the whole table.
		if s, ok := arg.Value.(string); ok && !strings.ContainsFunc(s, func(r rune) bool {
			return r > unicode.MaxASCII
		}) {
			args[i].Value = mssql.VarChar(s)
		}
	}
	stmt, err := c.Prepare(statement) // holds nothing on the server
	if err != nil {
		return nil, err
	}
	return stmt.(driver.StmtQueryContext).QueryContext(ctx, args)
}

// column needs no case for DECIMAL and MONEY: the driver returns exact decimal text.
func (sqlServer) column(driverType string) column {
	switch driverType {
	case "CHAR", "NCHAR":
		return paddedText()
	case "DATETIMEOFFSET":
		return instant()
	case "REAL":
		return singleFloat()
	case "TIME":
		return timeOfDay(time.TimeOnly)
	case "BIT":
		return column{convert: bitValue}
	case "UNIQUEIDENTIFIER":
		return column{convert: guidText}
	}
	return wallClock()
}

func bitValue(v driver.Value) driver.Value {
	switch v {
	case true:
		return "1"
	case false:
		return "0"
	}
	return v
}

func guidText(v driver.Value) driver.Value {
	var id mssql.UniqueIdentifier
	if id.Scan(v) != nil {
		return v
	}
	return id.String()
}

func (sqlServer) redact(err error) error {
	var e mssql.Error
	if !errors.As(err, &e) || e.Number == 0 { // the driver's own errors have no number
		return err
	}
	code := fmt.Sprintf("SQL Server error %d", e.Number)
	// 18456 also follows 4060, with which the server accepts the password but cannot open the database.
	offline := slices.ContainsFunc(e.All, func(e mssql.Error) bool { return e.Number == 4060 })
	if e.Number == 18456 && !offline || e.Number >= 18486 && e.Number <= 18488 { // wrong password; locked or expired
		return fmt.Errorf("%w: %s: %s", ErrLogin, code, e.Message)
	}
	switch e.Number {
	case 102, 137, 156, 207, 208, 209, 229, 230, 1033, 4060, 4104, 8155, 8156, 18456: // syntax, names, rights and login
		return fmt.Errorf("%s: %s", code, e.Message) // e.Error() includes earlier messages
	case 220, 232, 235, 241, 242, 244, 245, 248, 295, 8114, 8115, 8169:
		return serverError{code, true}
	}
	return serverError{code, false}
}
