package database

import (
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"xinqiao/exchange/internal/supply/source"
)

// openMariaDB takes the URL that PostgreSQL would: sslrootcert names the CA's file where the
// system does not know it.
func openMariaDB(u *url.URL) (driver.Connector, error) {
	cfg := mysql.NewConfig()
	cfg.User, cfg.DBName = u.User.Username(), strings.TrimPrefix(u.Path, "/")
	cfg.Passwd, _ = u.User.Password()
	cfg.Net, cfg.Addr = "tcp", u.Host
	if u.Port() == "" {
		cfg.Addr = net.JoinHostPort(u.Hostname(), "3306")
	}
	cfg.Logger = &mysql.NopLogger{} // errors are returned
	// The server's own limits may cut a value or a result short.
	cfg.Params = map[string]string{"group_concat_max_len": "4194304", "sql_select_limit": "18446744073709551615"}
	var err error
	if cfg.TLS, err = tlsOfURL(u); err != nil {
		return nil, err
	}
	return mysql.NewConnector(cfg)
}

func tlsOfURL(u *url.URL) (*tls.Config, error) {
	given := u.Query()
	mode, roots := given.Get("sslmode"), given.Get("sslrootcert")
	given.Del("sslmode")
	given.Del("sslrootcert")
	switch {
	case len(given) > 0:
		return nil, errors.New("only sslmode and sslrootcert are understood")
	case mode == "disable":
		return nil, nil
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: u.Hostname()}
	if roots == "" {
		return c, nil
	}
	var err error
	c.RootCAs, err = source.ReadRoots(roots)
	return c, err
}

// stateOfMariaDB returns the SQLSTATE of an error that a server has sent, or "".
func stateOfMariaDB(err error) string {
	var e *mysql.MySQLError
	if !errors.As(err, &e) {
		return ""
	}
	return string(e.SQLState[:])
}

// Numbers of MySQL's errors.
const (
	unknownCommand  = 1047
	notSupportedYet = 1235
	notPreparable   = 1295
)

// errorNumber returns the number of an error that a server has sent, or 0.
func errorNumber(err error) uint16 {
	if refusal, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return refusal.Number
	}
	return 0
}

// isRefusal reports whether the server has rejected a statement. The transaction goes on.
func isRefusal(err error) bool { return errorNumber(err) != 0 }

// cannotPrepare recognises a proxy that has no prepared statements.
func cannotPrepare(err error) bool {
	return errorNumber(err) == unknownCommand || errorNumber(err) == notPreparable
}

// keepZeroFill wraps a statement so that the server formats its unsigned columns. The driver drops the leading zeros
// of ZEROFILL columns and only reports them as unsigned. ok is false if there is nothing to wrap.
func keepZeroFill(statement string, names, types []string) (wrapped string, ok bool) {
	columns := make([]string, len(names))
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			return "", false // the caller reports the duplicate
		}
		columns[i] = "`" + strings.ReplaceAll(name, "`", "``") + "`"
		if strings.HasPrefix(types[i], "UNSIGNED ") {
			columns[i], ok = "CONCAT("+columns[i]+")", true
		}
	}
	return "SELECT " + strings.Join(columns, ", ") + " FROM " + asSubquery(statement), ok
}

func asSubquery(statement string) string {
	return "(\n" + strings.TrimRight(statement, "; \t\r\n") + "\n) AS q"
}
