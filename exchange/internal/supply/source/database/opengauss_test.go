//go:build e2e

package database_test

import (
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"testing"
)

// openGaussDriver is PostgreSQL behind a relay for the openGauss driver. The driver asks for protocol 3.51, which
// PostgreSQL does not know, so the relay ends TLS and changes that number to 3.0. It passes everything else unchanged.
func openGaussDriver(t testing.TB) product {
	t.Helper()
	p := postgres(t)
	direct := p.url
	relays := map[*server]string{}
	p.url = func(role string, s *server) string {
		u, err := url.Parse(direct(role, s))
		if err != nil {
			t.Fatal(err)
		}
		if relays[s] == "" {
			relays[s] = startRelay(t, u.Host, u.Query().Get("sslrootcert"), p.key)
		}
		u.Scheme, u.Host = "opengauss", relays[s]
		return u.String()
	}
	return p
}

func startRelay(t testing.TB, server, cert, key string) (address string) {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go relay(c, server, &tls.Config{Certificates: []tls.Certificate{pair}})
		}
	}()
	return l.Addr().String()
}

func relay(client net.Conn, address string, config *tls.Config) {
	defer client.Close()
	var head [8]byte // length and version, first of the request for TLS, then of the startup message
	if _, err := io.ReadFull(client, head[:]); err != nil {
		return
	}
	_, _ = client.Write([]byte{'S'})
	secure := tls.Server(client, config)
	if _, err := io.ReadFull(secure, head[:]); err != nil {
		return
	}
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	_, _ = server.Write(binary.BigEndian.AppendUint32(head[:4], 3<<16))
	go func() {
		_, _ = io.Copy(server, secure)
		_ = server.Close()
	}()
	_, _ = io.Copy(secure, server)
}
