//go:build !linux

package node

import "net"

// callerOf does not know who is at the other end of a local socket.
func callerOf(net.Conn) (uid, login string, ok bool) { return "", "", false }
