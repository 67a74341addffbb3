package syslog

import (
	"io"
	"net"
	"testing"
	"time"
)

// TestDeliveryNeedsProof ends a collector at moments that a signal to a real one cannot hit reliably.
func TestDeliveryNeedsProof(t *testing.T) {
	read := func(c net.Conn) net.Conn { _, _ = io.Copy(io.Discard, c); return c }
	for name, collect := range map[string]func(first, second net.Conn){
		"healthy":                  func(a, b net.Conn) { read(a).Close(); read(b) },
		"dies after reading":       func(a, b net.Conn) { read(a); b.Close() },
		"freezes and is killed":    func(a, b net.Conn) { read(a).Close(); _, _ = b.Read(make([]byte, 1)) },
		"link swallows everything": func(a, b net.Conn) { read(a); read(b) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, err := net.Listen("tcp", "127.0.0.1:0")
			ok(t, err)
			defer l.Close()
			f := &Forwarder{cfg: Config{Collector: &Collector{Address: l.Addr().String(), PlainTCP: true}},
				settle: 200 * time.Millisecond, timeout: time.Minute}
			if name == "link swallows everything" {
				f.timeout = time.Second
			}
			go func() {
				first, _ := l.Accept()
				if second, err := l.Accept(); err == nil {
					collect(first, second)
					first.Close()
					second.Close()
				}
			}()
			if err := f.deliver(t.Context(), []byte("batch"), []byte("trailer")); (err == nil) != (name == "healthy") {
				t.Errorf("got %v", err)
			}
		})
	}
}
