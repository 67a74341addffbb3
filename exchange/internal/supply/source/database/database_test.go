package database_test

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

// TestNoDatabase: what answers at a database's address can be anything.
func TestNoDatabase(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = c.Write([]byte{4, 0, 0, 0, 10, '5', 0, 1}) // a greeting that breaks off
			_ = c.Close()
		}
	}()
	for _, scheme := range []string{"postgres", "mariadb", "opengauss", "oracle", "sqlserver"} {
		url := filepath.Join(t.TempDir(), "url")
		if err := os.WriteFile(url, []byte(scheme+"://a:secret@"+l.Addr().String()+"/b"), 0o600); err != nil {
			t.Fatal(err)
		}
		d, err := Attach(t, NewKeys(t), department.Config{Within: Within, Database: &database.Config{URLFile: url,
			Queries: map[exchange.Item]database.Query{Marriage: {About: exchange.Person, SQL: "SELECT 1"}}}},
			&Clock{Now: Now()})
		if err != nil {
			t.Fatal(err)
		}
		WantFailure(t, d, scheme, nil)
	}
}

// TestDatabaseConfig: what is wrong is said before the node serves, without the password.
func TestDatabaseConfig(t *testing.T) {
	t.Parallel()
	query := database.Query{About: exchange.Person, SQL: "SELECT 1"}
	for name, c := range map[string]struct {
		url   string
		item  exchange.Item
		query database.Query
		is    error
	}{
		"records about nobody": {"postgres://a:canary@b/c", Marriage, database.Query{SQL: "SELECT 1"},
			source.ErrMapping},
		"an item of no catalogue":  {"postgres://a:canary@b/c", "tax/none", query, source.ErrMapping},
		"no URL":                   {"canary", Marriage, query, nil},
		"another database":         {"db2://a:canary@b/c", Marriage, query, nil},
		"no service name":          {"oracle://a:canary@b", Marriage, query, nil},
		"a trace file":             {"oracle://a:canary@b/c?TRACE+FILE=x", Marriage, query, nil},
		"an unverified server":     {"sqlserver://a:canary@b/c?TrustServerCertificate=true", Marriage, query, nil},
		"a port out of range":      {"sqlserver://a:canary@b:99999/c", Marriage, query, nil},
		"a port out of range (2)":  {"opengauss://a:canary@b:99999/c", Marriage, query, nil},
		"the driver's log":         {"opengauss://a:canary@b/c?loggerLevel=debug", Marriage, query, nil},
		"a malformed URL":          {"mariadb://a:canary@b:x/c", Marriage, query, nil},
		"a malformed URL, too":     {"postgres://a:canary@b:x/c", Marriage, query, nil},
		"without TLS, perhaps":     {"mariadb://a:canary@b/c?sslmode=prefer", Marriage, query, nil},
		"without TLS, perhaps (2)": {"postgres://a:canary@b/c?sslmode=require", Marriage, query, nil},
		"an option of the driver":  {"mariadb://a:canary@b/c?allowAllFiles=true", Marriage, query, nil},
		"no CA":                    {"mariadb://a:canary@b/c?sslrootcert=/none", Marriage, query, os.ErrNotExist},
	} {
		url := filepath.Join(t.TempDir(), "url")
		if err := os.WriteFile(url, []byte(c.url), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Attach(t, NewKeys(t), department.Config{Database: &database.Config{URLFile: url,
			Queries: map[exchange.Item]database.Query{c.item: c.query}}}, &Clock{})
		if err == nil || c.is != nil && !errors.Is(err, c.is) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
