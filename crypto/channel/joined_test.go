package channel

import (
	"bytes"
	"io"
	"net"
	"testing"
)

// countedWrites counts what would each be a packet.
type countedWrites struct {
	net.Conn
	n int
}

func (c *countedWrites) Write(p []byte) (int, error) {
	c.n++
	return c.Conn.Write(p)
}

// TestMessageIsOneWrite: what gmtls splits goes out together, whole and in order.
func TestMessageIsOneWrite(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	l, err := a.endpoint(t, "minzheng", nil).Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	here, err := a.endpoint(t, "zhujian", withTjfocRecords).Dial(t.Context(), l.Addr().String(), "minzheng")
	if err != nil {
		t.Fatal(err)
	}
	there, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer there.Close()
	writes := &countedWrites{Conn: here.raw}
	here.Conn.(joined).guard.Conn = writes
	var sent []byte
	for _, m := range []struct{ size, writes int }{{1, 1}, {2, 1}, {15, 1}, {1, 1}, {5000, 1}, {1, 1}, {maxPlaintext + 1, 1}, {3*maxPlaintext + 1, 3}} {
		writes.n = 0
		p := bytes.Repeat([]byte{byte(len(sent))}, m.size)
		if n, err := here.Write(p); n != m.size || err != nil || writes.n != m.writes {
			t.Errorf("%d bytes: %d written in %d writes, %v", m.size, n, writes.n, err)
		}
		sent = append(sent, p...)
	}
	go here.Close()
	if got, err := io.ReadAll(there); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d of %d bytes arrive, %v", len(got), len(sent), err)
	}
}
