package channel

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"time"
)

// nameServer answers A queries on loopback. It is silent while it is locked, and fails without addresses.
type nameServer struct {
	sync.Mutex
	ips []string
}

func (s *nameServer) reply(query []byte) []byte {
	s.Lock()
	defer s.Unlock()
	const header, typeA, serverFailure = 12, 1, 2
	end := header + bytes.IndexByte(query[header:], 0) + 5
	reply := append([]byte{query[0], query[1], 0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, query[header:end]...)
	if s.ips == nil {
		reply[3] |= serverFailure
	}
	for _, ip := range s.ips {
		if query[end-3] == typeA {
			reply[7]++
			reply = append(reply, 0xc0, header, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4)
			reply = append(reply, net.ParseIP(ip).To4()...)
		}
	}
	return reply
}

func (s *nameServer) start(t *testing.T) *net.Resolver {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	go func() {
		query := make([]byte, 1500)
		for {
			n, from, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			_, _ = conn.WriteTo(s.reply(query[:n]), from)
		}
	}()
	return &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("udp", conn.LocalAddr().String())
	}}
}

func TestSlowAndFailingDNS(t *testing.T) {
	t.Parallel()
	const host = "minzheng.test."
	var dns nameServer
	r := resolver{dns: dns.start(t), hosts: map[string]lookup{}}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	connect := func(within time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		conn, err := r.connect(ctx, host+":"+port)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	// answer ends the lookup in progress. The server then falls silent again.
	answer := func(ips ...string) {
		l := r.start(host)
		dns.ips = ips
		dns.Unlock()
		<-l.running
		dns.Lock()
	}
	dns.Lock()
	defer answer()

	var cause *net.DNSError
	if err := connect(time.Millisecond); !errors.As(err, &cause) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("before the first answer: %v", err)
	}
	answer("127.0.0.2")
	if err := connect(3 * time.Second); err == nil || errors.As(err, &cause) {
		t.Errorf("DNS works, and the member is not at its address: %v", err)
	}
	answer("127.0.0.1")
	if err := connect(3 * time.Second); err != nil {
		t.Errorf("the address has changed, and the next lookup hangs: %v", err)
	}
	answer()
	if err := connect(3 * time.Second); err != nil {
		t.Errorf("DNS fails, and the member is at its last address: %v", err)
	}
	conn, err := connectAny(t.Context(), []string{"127.0.0.2", "127.0.0.1"}, port)
	if err != nil {
		t.Fatalf("only the second address works: %v", err)
	}
	conn.Close()
	answer("127.0.0.2")
	answer()
	if err := connect(3 * time.Second); !errors.As(err, &cause) {
		t.Errorf("DNS fails, and the member has moved: %v", err)
	}
}
