package database

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
)

// Config is a PostgreSQL, MariaDB, openGauss, Oracle or SQL Server database with records of this department.
// Transactions are read-only, except in SQL Server, and are never committed. A role that can only read these tables is
// better still.
type Config struct {
	// URLFile holds the connection URL, postgres://ROLE:PASSWORD@HOST/NAME or the same with
	// mariadb://, mysql://, opengauss://, oracle:// or sqlserver://.
	URLFile string                  `yaml:"url_file"`
	Queries map[exchange.Item]Query `yaml:"queries"`

	// These declare what the node's account may be unable to check. They do not count against what the server shows.

	// Replica is "no" if the database is not a replica.
	Replica string `yaml:"replica,omitempty"`
	// RowSecurity is "absent" if no policy hides rows from the node.
	RowSecurity string `yaml:"row_security,omitempty"`
	// Masking is "absent" if no policy masks values for the node.
	Masking string `yaml:"masking,omitempty"`
	// RowLimit is "absent" if nothing limits the number of rows in a result.
	RowLimit string `yaml:"row_limit,omitempty"`
}

// Query finds the records of one item.
type Query struct {
	About exchange.SubjectKind `yaml:"about"` // person, organisation, area or roll
	// SQL is a SELECT that gives one row, or all rows of a list, for the subject's identifier, which is $1 for
	// PostgreSQL and openGauss, ? for MariaDB, :1 for Oracle and @p1 for SQL Server. Its columns are subject_id, the
	// identifier as it stands in the row, and the item's fields, named as in the catalogue, all of them.
	SQL string `yaml:"sql"`
	// Scan is a SELECT without parameters that returns the same columns, and any others, for all rows. It counts the
	// rows and finds the identifiers that SQL would miss. Left out, it is derived from SQL if that is simple enough.
	// With State it can be "none", which declares that there are no such identifiers.
	// An item about rolls has Scan and no SQL.
	Scan string `yaml:"scan,omitempty"`
	// State is an optional SELECT of one row that describes the last load, in one or more of the columns ready,
	// as_of and row_count.
	State string `yaml:"state,omitempty"`
	// StoredRows declares that SQL returns rows as they are stored: no value depends on other rows, as a total does.
	// Such a row is also served while the table is incomplete.
	StoredRows bool `yaml:"stored_rows,omitempty"`
	// NeverReloaded declares that no job empties the query's tables and loads them again. The node cannot recognise a
	// total, so an item without this, StoredRows or State gives no response.
	NeverReloaded bool `yaml:"never_reloaded,omitempty"`
	// RowSecurity is "intended" if the rows that row-level security hides from the node are no part of the item.
	RowSecurity string `yaml:"row_security,omitempty"`
	// Masking is "intended" if the item is meant to have the values as the database masks them.
	Masking string `yaml:"masking,omitempty"`
	// Warnings is "harmless" if the warnings that the node cannot judge neither drop a row nor change a value.
	Warnings string `yaml:"warnings,omitempty"`

	Options *source.Options `yaml:",inline"`
}

// CoversReloads reports whether the settings rule out a total over a table that is half loaded.
func (q Query) CoversReloads() bool { return q.State != "" || q.StoredRows || q.NeverReloaded }

// Files implements source.Kind.
func (d *Config) Files() map[string]*string {
	return map[string]*string{"database.url_file": &d.URLFile}
}

// Specs implements source.Kind.
func (d *Config) Specs() map[exchange.Item]source.ItemSpec {
	all := map[exchange.Item]source.ItemSpec{}
	for item, q := range d.Queries {
		all[item] = source.ItemSpec{About: q.About, Options: q.Options, Access: source.RunsQuery,
			Subject: subjectLabel(q),
			Dated:   q.State != "", ScansOnly: q.SQL == "" && q.Scan != "" && q.Scan != noScan}
	}
	return all
}

// AllowsPlaintext reports whether the database may be reached without TLS. A URL that cannot be read counts too.
func (d *Config) AllowsPlaintext() bool {
	u, err := readURL(d.URLFile)
	return err != nil || u.Query().Get("sslmode") == "disable"
}

// Open returns the finder of the items, and connects to nothing yet. logins may be nil.
func (d *Config) Open(o source.Office, items []*source.Mapping, logins *Logins) (source.Finder, error) {
	if err := d.checkDeclarations(); err != nil {
		return nil, err
	}
	db, err := d.connect(logins, o.Clock)
	if err != nil {
		return nil, err
	}
	connections := source.RunningLookups(items) + len(items) // so no item waits for another, or for a scan
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(source.IdleConnections(items)) // logins are serialised, so they should be rare
	db.SetConnMaxIdleTime(source.IdleTimeout)
	t := &finder{db: db, config: d, connections: connections, office: o, queries: map[exchange.Item]*query{},
		checkers: map[exchange.Item]*checker{}}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	for _, item := range items {
		q := d.Queries[item.Item]
		if q.Scan == noScan && q.State == "" {
			return nil, errors.Join(fmt.Errorf("%w: %s: scan: none needs state", source.ErrMapping, item.Item),
				t.Close())
		}
		t.queries[item.Item] = newQuery(q, item, t.isMariaDB())
		t.queries[item.Item].clock = o.Clock
		t.queries[item.Item].checker = t.newChecker(q, item)
	}
	return t, nil
}

func (d *Config) connect(logins *Logins, clock func() time.Time) (*sql.DB, error) {
	u, err := readURL(d.URLFile)
	if err != nil {
		return nil, err
	}
	c, err := connector(*u)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(loginGuard{c, cmp.Or(logins, &Logins{}).account(u), u, d.URLFile, clock}), nil
}

func readURL(file string) (*url.URL, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(strings.TrimSpace(string(exchange.Typed(text))))
	if err != nil {
		return nil, errURL
	}
	return u, nil
}

// errURL does not quote the URL, which holds a password.
var errURL = errors.New("the file that url_file names holds no URL of a postgres://, mariadb://, mysql://, " +
	"opengauss://, oracle:// or sqlserver:// database")

// connector returns the database that a URL names. Left out, sslmode is verify-full.
func connector(u url.URL) (driver.Connector, error) {
	options := u.Query()
	if !options.Has("sslmode") {
		options.Set("sslmode", "verify-full")
		u.RawQuery = options.Encode()
	}
	if mode := options.Get("sslmode"); mode != "verify-full" && mode != "disable" { // the others let anybody pass for the server
		return nil, errors.New("sslmode is neither verify-full nor disable")
	}
	switch u.Scheme {
	case "postgres", "postgresql":
		cfg, err := pgx.ParseConfig(u.String())
		if err != nil {
			return nil, errURL
		}
		cfg.RuntimeParams["client_encoding"] = "UTF8" // the default is the database's own encoding
		if options.Has("default_query_exec_mode") {
			return dialect.PostgreSQL(*cfg), nil
		}
		// Named prepared statements survive neither a pooler in transaction mode nor a changed column type.
		cfg.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec
		return describing{dialect.PostgreSQL(*cfg)}, nil
	case "mariadb", "mysql":
		return openMariaDB(&u)
	case "opengauss", "oracle", "sqlserver":
		return openDialect(&u)
	}
	return nil, errURL
}

// describing marks PostgreSQL connections on which reading rows takes two round trips, and counting them one.
type describing struct{ driver.Connector }

func (d describing) Driver() driver.Driver { return describingDriver{d.Connector.Driver()} }

type describingDriver struct{ driver.Driver }

func openDialect(u *url.URL) (driver.Connector, error) {
	config, err := tlsOfURL(u)
	switch {
	case err != nil:
		return nil, err
	case u.Scheme == "oracle":
		return dialect.Oracle(u, config, source.SubjectColumn)
	case u.Scheme == "sqlserver":
		return dialect.SQLServer(u, config)
	}
	return dialect.OpenGauss(u, config)
}

// finder is an open database.
type finder struct {
	db       *sql.DB
	config   *Config
	office   source.Office
	queries  map[exchange.Item]*query
	checkers map[exchange.Item]*checker // also of the items that are tables

	connections   int         // at most
	lacksReadOnly atomic.Bool // see beginMariaDB

	ctx    context.Context // ends with close
	cancel context.CancelFunc
	scans  sync.WaitGroup
}

// The department finds these optional interfaces by type assertions.
var (
	_ source.Reporter    = (*finder)(nil)
	_ source.Inspector   = (*finder)(nil)
	_ source.Refresher   = (*finder)(nil)
	_ source.Matchable   = (*finder)(nil)
	_ source.TableOpener = (*finder)(nil)
)

// Close implements source.Finder.
func (t *finder) Close() error {
	t.cancel()
	t.scans.Wait()
	for _, q := range t.queries {
		q.swap(nil)
	}
	return t.db.Close()
}

func (t *finder) isMariaDB() bool {
	_, ok := t.db.Driver().(*mysql.MySQLDriver)
	return ok
}

// withoutValues keeps what a database says about its tables and its state, and leaves
// out what it says about a value that does not fit: it would quote it.
func withoutValues(err error) error {
	state := sqlState(err)
	if state == "22021" || state == "22P05" { // a fault of the data must not keep the node from starting
		return source.Unusable(errors.New("a stored text cannot be converted to UTF-8: correct it, " +
			"or decode its column with convert_from in the query"))
	}
	if state == "42501" && strings.Contains(err.Error(), "row-level security") {
		return rowSecurityError(err.Error())
	}
	if strings.HasPrefix(state, "22") {
		return fmt.Errorf("%w: a value does not fit where the query uses it, SQLSTATE %s", source.ErrMapping, state)
	}
	return err
}

func sqlState(err error) string {
	var postgres interface{ SQLState() string }
	if errors.As(err, &postgres) {
		return postgres.SQLState()
	}
	return stateOfMariaDB(err)
}
