package source_test

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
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
		d, err := attach(t, newKeys(t), source.Config{Within: within, Database: &source.Database{URLFile: url,
			Queries: map[exchange.Item]source.Query{marriage: {About: exchange.Person, SQL: "SELECT 1"}}}}, &clock{now: now()})
		if err != nil {
			t.Fatal(err)
		}
		failed(t, d, scheme, nil)
	}
}

// TestDatabaseConfig: what is wrong is said before the node serves, without the password.
func TestDatabaseConfig(t *testing.T) {
	t.Parallel()
	query := source.Query{About: exchange.Person, SQL: "SELECT 1"}
	for name, c := range map[string]struct {
		url   string
		item  exchange.Item
		query source.Query
		is    error
	}{
		"records about nobody":     {"postgres://a:canary@b/c", marriage, source.Query{SQL: "SELECT 1"}, source.ErrMapping},
		"an item of no catalogue":  {"postgres://a:canary@b/c", "tax/none", query, source.ErrMapping},
		"no URL":                   {"canary", marriage, query, nil},
		"another database":         {"db2://a:canary@b/c", marriage, query, nil},
		"no service name":          {"oracle://a:canary@b", marriage, query, nil},
		"a trace file":             {"oracle://a:canary@b/c?TRACE+FILE=x", marriage, query, nil},
		"an unverified server":     {"sqlserver://a:canary@b/c?TrustServerCertificate=true", marriage, query, nil},
		"a port out of range":      {"sqlserver://a:canary@b:99999/c", marriage, query, nil},
		"a port out of range (2)":  {"opengauss://a:canary@b:99999/c", marriage, query, nil},
		"the driver's log":         {"opengauss://a:canary@b/c?loggerLevel=debug", marriage, query, nil},
		"a malformed URL":          {"mariadb://a:canary@b:x/c", marriage, query, nil},
		"a malformed URL, too":     {"postgres://a:canary@b:x/c", marriage, query, nil},
		"without TLS, perhaps":     {"mariadb://a:canary@b/c?sslmode=prefer", marriage, query, nil},
		"without TLS, perhaps (2)": {"postgres://a:canary@b/c?sslmode=require", marriage, query, nil},
		"an option of the driver":  {"mariadb://a:canary@b/c?allowAllFiles=true", marriage, query, nil},
		"no CA":                    {"mariadb://a:canary@b/c?sslrootcert=/none", marriage, query, os.ErrNotExist},
	} {
		url := filepath.Join(t.TempDir(), "url")
		if err := os.WriteFile(url, []byte(c.url), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := attach(t, newKeys(t), source.Config{Database: &source.Database{URLFile: url, Queries: map[exchange.Item]source.Query{c.item: c.query}}}, &clock{})
		if err == nil || c.is != nil && !errors.Is(err, c.is) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
