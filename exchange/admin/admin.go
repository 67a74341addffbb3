// Package admin defines the operations of a node's admin socket.
package admin

import "time"

// SocketName is where the node's administrator reaches it, inside Data: whoever
// may open the socket administers the node.
const SocketName = "admin.sock"

// MaxSocketPath is what the kernel takes as a socket's path, unix(7).
const MaxSocketPath = 107

// Timeout bounds how long an administrator waits for the ledger.
const Timeout = 30 * time.Second

// WholeTrailer is the HTTP trailer that ends a file which came whole: what is in it, as JSON.
const WholeTrailer = "Xinqiao-Whole"
