package channel_test

import (
	"io"
	"net"
	"testing"

	"xinqiao/crypto/channel"
)

func TestPortCheckIsNoFailedHandshake(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, mode channel.Mode) {
		x := newExchange(t)
		server := newEndpoint(t, in(mode, x.config(x.party(t, "minzheng"))))
		conn, err := net.Dial("tcp", listen(t, server).Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadAll(conn); err != nil {
			t.Fatal(err)
		}
		if s := server.Stats(); s != (channel.Stats{}) {
			t.Errorf("counted %+v", s)
		}
	})
}
