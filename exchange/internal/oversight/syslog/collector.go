package syslog

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange/internal/core/governance"
)

// A Collector receives the node's audit events.
type Collector struct {
	Address  string `yaml:"address"`             // host:port
	PlainTCP bool   `yaml:"plain_tcp,omitempty"` // no TLS
	CA       string `yaml:"ca,omitempty"`
	Cert     string `yaml:"cert,omitempty"`
	Key      string `yaml:"key,omitempty"`
	Framing  string `yaml:"framing,omitempty"` // "octets", the default, or "line"
}

// Check validates the settings, if there are any.
func (c *Collector) Check() error {
	if c == nil {
		return nil
	} else if err := governance.CheckAddress(c.Address); err != nil {
		return fmt.Errorf("syslog.address: %w", err)
	} else if c.PlainTCP == (c.CA != "") || (c.Cert == "") != (c.Key == "") || c.PlainTCP && c.Cert != "" {
		return errors.New("syslog: want ca, optionally with cert and key, or else plain_tcp: true")
	} else if c.Framing != "" && c.Framing != byOctets && c.Framing != byLine {
		return errors.New("syslog.framing: want octets or line")
	}
	return nil
}

// tlsConfig reads the certificates. It returns nil for plain TCP.
func (c *Collector) tlsConfig() (*tls.Config, error) {
	if c.PlainTCP {
		return nil, nil
	}
	conf := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}
	if raw, err := os.ReadFile(c.CA); err != nil {
		return nil, fmt.Errorf("syslog.ca: %w", err)
	} else if pem, _ := cert.ToPEM(raw); !conf.RootCAs.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("syslog.ca: %s has no RSA or ECDSA certificate", c.CA)
	} else if c.Cert == "" {
		return conf, nil
	}
	own, err := tls.LoadX509KeyPair(c.Cert, c.Key)
	if conf.Certificates = []tls.Certificate{own}; err != nil {
		return nil, fmt.Errorf("syslog.cert and syslog.key: %w", err)
	}
	return conf, nil
}

// deliver returns nil only if the collector has read all of batch and has then kept running for f.settle.
//
// Syslog has no acknowledgements. A collector closes a half-closed connection once it has read everything, but so does
// the kernel of one that died with the messages in memory. A second connection, opened before the batch, therefore has
// to outlive the first. It then carries trailer, so that a collector that froze meanwhile resets it when it is killed.
func (f *Forwarder) deliver(ctx context.Context, batch, trailer []byte) error {
	conf, err := f.cfg.Collector.tlsConfig()
	if err != nil {
		return err
	}
	dial := (&net.Dialer{Timeout: f.timeout / 4}).DialContext
	if conf != nil {
		dial = (&tls.Dialer{NetDialer: &net.Dialer{Timeout: f.timeout / 4}, Config: conf}).DialContext
	}
	ctx, cancel := context.WithTimeout(ctx, f.timeout)
	defer cancel()
	var conns [2]net.Conn
	for i := range conns {
		if conns[i], err = dial(ctx, "tcp", f.cfg.Collector.Address); err != nil {
			return fmt.Errorf("connect to the collector: %w", err)
		}
		context.AfterFunc(ctx, func() { _ = conns[i].Close() })
	}
	if err = send(conns[0], f.settle/10, batch); err == nil {
		err = send(conns[1], f.settle, trailer)
	}
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("the collector did not read the events and close the connection within %v", f.timeout)
	}
	return err
}

// send requires that conn stays open for a time. It then writes, half-closes, and waits for the collector to close.
func send(conn net.Conn, openFor time.Duration, frames []byte) error {
	_ = conn.SetReadDeadline(time.Now().Add(openFor)) // on a closed connection, the next call fails too
	if _, err := io.Copy(io.Discard, conn); !errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("the collector stopped, or does not accept this node or its certificate: %w",
			cmp.Or(err, io.EOF))
	}
	_ = conn.SetReadDeadline(time.Time{})
	if _, err := conn.Write(frames); err != nil {
		return err
	} else if err := conn.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, conn)
	return err
}
