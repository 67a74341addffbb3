//go:build e2e

package database_test

import (
	"encoding/binary"
	"io"
	"net"
	"os"
	"strings"
	"testing"
)

func writeURL(file, url string) error { return os.WriteFile(file, []byte(url), 0o600) }

func listenForRelay(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// rewriteQueries relays MySQL's protocol without TLS, and changes the text of the client's queries.
func rewriteQueries(t *testing.T, server string, changes *strings.Replacer) (address string) {
	t.Helper()
	l := listenForRelay(t)
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go relayPackets(client, server, changes)
		}
	}()
	return l.Addr().String()
}

func relayPackets(client net.Conn, address string, changes *strings.Replacer) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go func() { _, _ = io.Copy(client, server) }()
	for {
		var head [4]byte // three bytes of length, and the sequence number
		if _, err := io.ReadFull(client, head[:]); err != nil {
			return
		}
		body := make([]byte, binary.LittleEndian.Uint32(head[:])&0xffffff)
		if _, err := io.ReadFull(client, body); err != nil {
			return
		}
		changed := changes.Replace(string(body))
		packet := binary.LittleEndian.AppendUint32(nil, uint32(len(changed))|uint32(head[3])<<24)
		if _, err := server.Write(append(packet, changed...)); err != nil {
			return
		}
	}
}

const linkLimit = 100_000

// largeWrite is a transaction that does not fit through a limitedLink.
func largeWrite(schema string) string {
	return "CREATE TABLE " + schema + ".large AS SELECT LENGTH('" + strings.Repeat("x", 2*linkLimit) + "') AS n"
}

// limitedLink relays one connection to a local port, and holds back all that the server sends after linkLimit bytes.
func limitedLink(t testing.TB, serverPort string) (port string) {
	t.Helper()
	l := listenForRelay(t)
	go func() {
		client, err := l.Accept()
		if err != nil {
			return
		}
		defer client.Close()
		server, err := net.Dial("tcp", "127.0.0.1:"+serverPort)
		if err != nil {
			return
		}
		defer server.Close()
		go func() { _, _ = io.CopyN(client, server, linkLimit) }()
		_, _ = io.Copy(server, client)
	}()
	_, port, _ = net.SplitHostPort(l.Addr().String())
	return port
}
