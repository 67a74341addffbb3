//go:build long && linux

package failover

import (
	"bytes"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// A link can cut the peer connections between a department's two hosts, and leave those of other departments. It tells
// them apart by the client's certificate, which a gmtls handshake sends in the clear.
type link struct {
	certificate []byte
	down        atomic.Bool
}

// A port is an inbound port of a host, behind a proxy.
type port struct{ closed atomic.Bool }

// close holds back all that arrives, on old and new connections, until the test ends.
func (p *port) close(t *testing.T) {
	p.closed.Store(true)
	t.Cleanup(func() { p.closed.Store(false) })
}

// proxy forwards connections until the test ends.
func (l *link) proxy(t *testing.T, p *port, from, to string) {
	listener := must(net.Listen("tcp", from))(t)
	t.Cleanup(func() { check(t, listener.Close()) })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go l.forward(p, conn, to)
		}
	}()
}

func (l *link) forward(p *port, in net.Conn, to string) {
	const handshakeSize = 8 << 10
	defer in.Close()
	out, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	defer out.Close()
	go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
	var handshake []byte
	for buf := make([]byte, 32<<10); ; {
		n, err := in.Read(buf)
		if len(handshake) < handshakeSize {
			handshake = append(handshake, buf[:n]...)
		}
		for p.closed.Load() || l.down.Load() && bytes.Contains(handshake, l.certificate) {
			time.Sleep(50 * time.Millisecond) // as with a cut cable, the bytes arrive late and nothing is reset
		}
		if _, failed := out.Write(buf[:n]); err != nil || failed != nil {
			return
		}
	}
}
