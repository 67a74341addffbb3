package peer

import (
	"net"
	"sync"
	"time"
)

// firstUseWithin is how long a new connection may wait for its first request. The server closes it after ten seconds,
// and a request that crossed that would have an unknown result.
const firstUseWithin = 5 * time.Second

// metered is a connection that knows whether anything of the request that holds
// it can have reached the other node. net/http knows this too, but tells only by
// sending some requests again.
type metered struct {
	net.Conn
	release func() bool // detaches it from its tenure

	mu     sync.Mutex
	wrote  bool // mu protects these; something was written, or is being written, since begin
	sealed bool
	opened time.Time // zero once a request has had it
}

// Close closes the connection.
func (m *metered) Close() error {
	m.release()
	return m.Conn.Close()
}

// begin is for the moment in which a request gets the connection.
func (m *metered) begin() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.wrote = false
	if !m.opened.IsZero() && time.Since(m.opened) > firstUseWithin {
		m.sealed = true // the request takes another connection
	}
	m.opened = time.Time{}
}

// Write writes to the connection. What fails without a byte was not sent: on a
// channel, less than a whole record is nothing that the other node can read.
func (m *metered) Write(p []byte) (int, error) {
	m.mu.Lock()
	if m.sealed {
		m.mu.Unlock()
		return 0, net.ErrClosed
	}
	before := m.wrote
	m.wrote = true
	m.mu.Unlock()
	n, err := m.Conn.Write(p)
	if n == 0 && err != nil {
		m.mu.Lock()
		m.wrote = before
		m.mu.Unlock()
	}
	return n, err
}

// untouched reports whether nothing was sent since begin, and then sees to it that
// it stays so: net/http may still be about to write when its caller has given up.
func (m *metered) untouched() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.wrote {
		return false
	}
	m.sealed = true
	return true
}
