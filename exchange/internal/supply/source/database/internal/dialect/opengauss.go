package dialect

import (
	"context"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"sync/atomic"
	"time"

	pq "gitee.com/opengauss/openGauss-connector-go-pq"
)

// OpenGauss connects to the database at a URL whose path is the database's name. A nil config disables TLS.
func OpenGauss(u *url.URL, config *tls.Config) (driver.Connector, error) {
	t, err := newTarget(u, config, "5432")
	if err != nil {
		return nil, err
	}
	dsn := url.URL{Scheme: "opengauss", User: t.user, Host: t.address, Path: t.database,
		RawQuery: "sslmode=disable&client_encoding=UTF8"}
	parsed, err := pq.ParseConfig(dsn.String())
	if err != nil {
		return nil, errors.New("the openGauss URL is invalid") // the driver's error may quote it
	}
	parsed.TLSConfig, parsed.Fallbacks, parsed.Logger = config, nil, nil
	return connector{openGauss{*parsed, new(atomic.Bool)}}, nil
}

// openGauss hides cancellation from its driver, which writes a cancel request to the wrong socket under TLS.
// A statement timeout stops the server's work instead.
type openGauss struct {
	config      pq.Config
	rowSecurity *atomic.Bool // the server has the setting row_security
}

func (g openGauss) connect(ctx context.Context, d *dialer) (driver.Conn, error) {
	g.config.DialFunc = d.DialContext
	c, err := pq.NewConnectorConfig(&g.config)
	if err != nil {
		return nil, err
	}
	conn, err := c.Connect(ctx)
	if err != nil {
		return nil, err
	}
	has, err := selectsOne(ctx, g, conn.(driverConn), hasRowSecurity)
	if err == nil {
		g.rowSecurity.Store(has)
	}
	return conn, err
}

const openGaussPolicies = `WITH RECURSIVE guarded(id) AS (
	SELECT oid FROM pg_class WHERE 'enable_rowsecurity=true' = ANY(reloptions) AND NOT pg_has_role(relowner, 'USAGE')
	UNION SELECT r.ev_class FROM guarded g JOIN pg_depend d ON d.refobjid = g.id JOIN pg_rewrite r ON r.oid = d.objid)
	SELECT relname FROM pg_class WHERE oid IN (SELECT id FROM guarded)`

func (g openGauss) begin(ctx context.Context, c driverConn, options driver.TxOptions) (driver.Tx, error) {
	tx, err := c.BeginTx(context.WithoutCancel(ctx), driver.TxOptions{ReadOnly: true, Isolation: options.Isolation})
	if err != nil {
		return nil, err
	}
	var settings string
	if deadline, limited := ctx.Deadline(); limited {
		timeout := max(time.Until(deadline), 0) + cancelGrace/2
		settings = fmt.Sprintf("SET LOCAL statement_timeout = %d; ", timeout.Milliseconds())
	}
	s := sessionOf(ctx)
	if !g.rowSecurity.Load() {
		s.PolicyQuery = openGaussPolicies
	} else if !s.allowPolicies {
		settings += refusePolicies
	}
	primary, err := selectsOne(ctx, g, c, settings+"SELECT 1 - ("+isStandby+")")
	if !primary {
		s.Age = standbyAge(replayLag)
	}
	return tx, err
}

func (openGauss) inspect(c *catalogue) Findings { return inspectPostgreSQL(c) }

func (openGauss) query(
	ctx context.Context, c driverConn, statement string, args []driver.NamedValue,
) (driver.Rows, error) {
	return c.(driver.QueryerContext).QueryContext(context.WithoutCancel(ctx), statement, args)
}

func (openGauss) column(driverType string) column {
	switch driverType {
	case "BPCHAR":
		return paddedText()
	case "TIMESTAMPTZ":
		return instant()
	case "FLOAT4":
		return singleFloat()
	case "TIME":
		return timeOfDay(time.TimeOnly)
	case "TIMETZ":
		return timeOfDay(time.TimeOnly + "Z07:00")
	}
	return wallClock()
}

// redact changes nothing: the errors have a SQLSTATE, by which the source redacts them.
func (openGauss) redact(err error) error { return err }
