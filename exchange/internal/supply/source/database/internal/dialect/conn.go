// Package dialect adapts the drivers for Oracle, SQL Server and openGauss to what a database source expects: a
// transaction that keeps no change and ends with its context, errors without data, and PostgreSQL's type names.
// For these and PostgreSQL, it knows how to ask about row-level security, masking and a standby's lag.
package dialect

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"
)

// cancelGrace is the time a driver gets to cancel a statement before its socket is closed.
const cancelGrace = 500 * time.Millisecond

// ErrLogin marks the errors with which Oracle and SQL Server refuse an account or its password.
var ErrLogin = errors.New("login refused")

// A dialect holds what differs between the drivers.
type dialect interface {
	// connect logs in. It opens all sockets through d.
	connect(ctx context.Context, d *dialer) (driver.Conn, error)
	// begin starts a transaction that is as close to read-only as the database allows.
	begin(ctx context.Context, c driverConn, options driver.TxOptions) (driver.Tx, error)
	query(ctx context.Context, c driverConn, statement string, args []driver.NamedValue) (driver.Rows, error)
	// column returns how to read a column of the driver's type.
	column(driverType string) column
	// inspect makes the checks that need the system catalogue.
	inspect(c *catalogue) Findings
	// redact removes stored values from a server's error.
	redact(err error) error
}

// driverConn is the part of a driver's connection that all three implement.
type driverConn interface {
	driver.Conn
	driver.ConnBeginTx
}

// target is a parsed connection URL.
type target struct {
	user     *url.Userinfo
	address  string      // host and port
	database string      // for Oracle, the service name
	tls      *tls.Config // nil disables TLS
}

func newTarget(u *url.URL, config *tls.Config, defaultPort string) (target, error) {
	t := target{user: u.User, address: u.Host, database: strings.Trim(u.Path, "/"), tls: config}
	if u.Hostname() == "" || u.User.Username() == "" || t.database == "" {
		return t, fmt.Errorf("the URL must have the form %s://USER:PASSWORD@HOST/NAME", u.Scheme)
	}
	if u.Port() == "" {
		t.address = net.JoinHostPort(u.Hostname(), defaultPort)
	}
	return t, nil
}

// dialer opens the sockets of one connection, and closes them when ctx ends. None of the drivers gives up on a silent
// server in every phase of its protocol.
type dialer struct{ ctx context.Context }

// DialContext implements the drivers' dialer interfaces.
func (d *dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(d.ctx, cancel)()
	socket, err := new(net.Dialer).DialContext(ctx, network, address)
	if err == nil {
		context.AfterFunc(d.ctx, func() { _ = socket.Close() })
	}
	return socket, err
}

type connector struct{ dialect dialect }

// Driver implements driver.Connector.
func (c connector) Driver() driver.Driver { return c }

// Open implements driver.Driver.
func (c connector) Open(string) (driver.Conn, error) { return nil, errors.ErrUnsupported }

// Connect implements driver.Connector.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	cn := &conn{dialect: c.dialect}
	cn.alive, cn.abort = context.WithCancel(context.Background())
	defer context.AfterFunc(ctx, cn.abort)()
	err := cn.call(ctx, func() error {
		inner, err := c.dialect.connect(ctx, &dialer{cn.alive})
		if err == nil {
			cn.inner = inner.(driverConn)
		}
		return err
	})
	if err != nil {
		cn.abort()
		return nil, err
	}
	return cn, nil
}

// conn is a connection that runs queries in transactions, and nothing else.
type conn struct {
	dialect dialect
	inner   driverConn
	alive   context.Context
	abort   context.CancelFunc // closes the sockets
}

// call runs a function of the driver. The drivers panic at some malformed packets.
func (c *conn) call(ctx context.Context, fn func() error) (err error) {
	defer func() {
		if recover() != nil {
			c.abort()
			err = errors.New("the database driver could not decode the server's response")
		}
		if err != nil {
			err = cmp.Or(ended(ctx), err)
		}
	}()
	return c.dialect.redact(fn())
}

// ended is ctx.Err without the delay of its timer. On a busy host, the server's own timeout can arrive first.
func ended(ctx context.Context) error {
	if deadline, limited := ctx.Deadline(); limited && ctx.Err() == nil && time.Until(deadline) <= 0 {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

// BeginTx implements driver.ConnBeginTx.
func (c *conn) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	t := &transaction{conn: c, unwatch: context.AfterFunc(ctx, func() { time.AfterFunc(cancelGrace, c.abort) })}
	err := c.call(ctx, func() (err error) {
		t.inner, err = c.dialect.begin(ctx, c.inner, options)
		return err
	})
	if err != nil {
		t.unwatch()
		c.abort()
		return nil, fmt.Errorf("%w: %w", driver.ErrBadConn, err) // database/sql tries another connection
	}
	return t, nil
}

// QueryContext implements driver.QueryerContext.
func (c *conn) QueryContext(ctx context.Context, statement string, args []driver.NamedValue) (driver.Rows, error) {
	r := &rows{conn: c, ctx: ctx}
	err := c.call(ctx, func() (err error) {
		if r.inner, err = c.dialect.query(ctx, c.inner, statement, args); err != nil {
			return err
		}
		r.names = r.inner.Columns()
		for i := range r.names {
			r.columns = append(r.columns, c.dialect.column(typeName(r.inner, i)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}

// Prepare implements driver.Conn.
func (c *conn) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }

// Begin implements driver.Conn.
func (c *conn) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }

// IsValid implements driver.Validator.
func (c *conn) IsValid() bool { return c.alive.Err() == nil }

// Close implements driver.Conn.
func (c *conn) Close() error {
	defer c.abort()
	defer time.AfterFunc(cancelGrace, c.abort).Stop()
	return c.call(context.Background(), c.inner.Close)
}

type transaction struct {
	conn    *conn
	inner   driver.Tx
	unwatch func() bool // false if the context has ended
}

// Commit rolls back: a source changes nothing.
func (t *transaction) Commit() error { return errors.Join(errors.ErrUnsupported, t.Rollback()) }

// Rollback implements driver.Tx.
func (t *transaction) Rollback() error {
	err := t.conn.call(context.Background(), t.inner.Rollback)
	if !t.unwatch() || err != nil {
		t.conn.abort()
	}
	return err
}

// serverError is an error of Oracle or SQL Server without its message, which may quote a stored value.
type serverError struct {
	code       string
	conversion bool // a value could not be converted
}

func (e serverError) Error() string { return "the database reports " + e.code }

// SQLState returns the class "data exception" for a conversion error.
func (e serverError) SQLState() string {
	if e.conversion {
		return "22000"
	}
	return "HY000"
}
