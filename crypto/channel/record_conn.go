package channel

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
)

// Alerts (GB/T 38636 6.4.3).
const (
	alertWarning      = 1
	alertFatal        = 2
	alertCloseNotify  = 0
	alertBadRecordMAC = 20
)

// maxEmptyRecords bounds the consecutive records that bring no data.
const maxEmptyRecords = 16

// A long Write encrypts between this many records at once.
const (
	minParallel = 4
	maxParallel = 16
)

// A recordConn carries a channel's data after gmtls has completed the handshake. It writes the same records as gmtls,
// with emmansun's SM3 and SM4.
type recordConn struct {
	net.Conn // the network

	reading sync.Mutex // protects the next four fields
	guard   *guard     // delimits the incoming records
	in      *recordCipher
	unread  []byte // points into the guard's buffer
	readErr error

	writing  sync.Mutex // protects the rest
	out      *recordCipher
	record   []byte
	writeErr error
}

func newRecordConn(g *guard, dialing bool) (*recordConn, error) {
	client, server, err := g.secrets.ciphers()
	if dialing {
		return &recordConn{Conn: g.Conn, guard: g, in: server, out: client}, err
	}
	return &recordConn{Conn: g.Conn, guard: g, in: client, out: server}, err
}

// Read implements net.Conn. It can be repeated after a missed deadline, but not after a bad record.
func (c *recordConn) Read(p []byte) (int, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	for records := 0; len(c.unread) == 0 && len(p) > 0; records++ {
		if records > maxEmptyRecords {
			c.readErr = fmt.Errorf("%w: too many records without data", ErrProtocol)
		}
		if c.readErr != nil {
			return 0, c.readErr
		}
		if err := c.guard.next(); err != nil {
			return 0, err
		}
		c.unread, c.readErr = c.open(c.guard.out.Next(c.guard.out.Len()))
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// open returns the data in a record that the guard has let through.
func (c *recordConn) open(record []byte) ([]byte, error) {
	content, ok := c.in.open(record[0], record[headerLen:])
	switch {
	case !ok:
		_ = c.endWriting(alertFatal, alertBadRecordMAC) // the channel is lost either way
		return nil, fmt.Errorf("%w: bad record MAC", ErrProtocol)
	case record[0] == recordData:
		return content, nil
	case len(content) != 2:
		return nil, malformed("alert")
	case content[1] == alertCloseNotify:
		return nil, io.EOF
	case content[0] == alertWarning:
		c.guard.farewell = false
		return nil, nil
	}
	return nil, fmt.Errorf("%w (alert %d)", ErrRefused, content[1])
}

// Write implements net.Conn.
func (c *recordConn) Write(p []byte) (n int, err error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	var records []byte // not kept, because most channels are idle
	for c.writeErr == nil && len(p)-n >= minParallel*maxPlaintext {
		size := min((len(p)-n)/maxPlaintext, maxParallel) * maxPlaintext
		records = c.out.sealFull(records, p[n:n+size])
		if _, c.writeErr = c.Conn.Write(records); c.writeErr == nil {
			n += size
		}
	}
	for content := range slices.Chunk(p[n:], maxPlaintext) {
		if err := c.send(recordData, content); err != nil {
			return n, err
		}
		n += len(content)
	}
	return n, c.writeErr
}

// send writes one record. A failure is final, because a part of the record may have left. The caller holds writing.
func (c *recordConn) send(typ byte, content []byte) error {
	if c.writeErr == nil {
		c.record = c.out.seal(c.record[:0], typ, content)
		_, c.writeErr = c.Conn.Write(c.record)
	}
	return c.writeErr
}

// endWriting sends a last alert. It does not wait for a Write, which may be blocked until the connection closes.
func (c *recordConn) endWriting(level, description byte) error {
	if !c.writing.TryLock() {
		return nil
	}
	defer c.writing.Unlock()
	if c.writeErr != nil {
		return nil
	}
	err := c.send(recordAlert, []byte{level, description})
	c.writeErr = net.ErrClosed
	return err
}

// Close implements net.Conn.
func (c *recordConn) Close() error {
	alertErr := c.endWriting(alertWarning, alertCloseNotify)
	return cmp.Or(c.Conn.Close(), alertErr)
}
