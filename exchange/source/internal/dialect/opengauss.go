package dialect

import (
	"context"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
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
	return connector{openGauss{*parsed}}, nil
}

// openGauss hides cancellation from its driver, which writes a cancel request to the wrong socket under TLS.
// A statement timeout stops the server's work instead.
type openGauss struct{ config pq.Config }

func (g openGauss) connect(ctx context.Context, d *dialer) (driver.Conn, error) {
	g.config.DialFunc = d.DialContext
	c, err := pq.NewConnectorConfig(&g.config)
	if err != nil {
		return nil, err
	}
	return c.Connect(ctx)
}

func (openGauss) begin(ctx context.Context, c driverConn) (driver.Tx, error) {
	deadline, limited := ctx.Deadline()
	ctx = context.WithoutCancel(ctx)
	tx, err := c.BeginTx(ctx, driver.TxOptions{ReadOnly: true})
	if err == nil && limited {
		timeout := max(time.Until(deadline), 0) + cancelGrace/2
		_, err = c.(driver.ExecerContext).ExecContext(ctx,
			fmt.Sprintf("SET LOCAL statement_timeout = %d", timeout.Milliseconds()), nil)
	}
	return tx, err
}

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
