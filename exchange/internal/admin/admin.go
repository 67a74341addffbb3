// Package admin declares the operations of a node's admin socket, and provides their server and client. Each operation
// is declared once, in operations.go, with its path, input, output and permitted callers. The node binds it with
// Handle, and a client runs it with Call.
package admin

import (
	"io"
	"net/url"
	"time"
)

// SocketName is where the node's administrator reaches it, inside Data: whoever
// may open the socket administers the node.
const SocketName = "admin.sock"

// MaxSocketPath is what the kernel takes as a socket's path, unix(7).
const MaxSocketPath = 107

// Timeout bounds how long an administrator waits for the ledger.
const Timeout = 30 * time.Second

// wholeTrailer is the HTTP trailer that ends a file which came whole: what is in it, as JSON.
const wholeTrailer = "Xinqiao-Whole"

// errorTrailer is the HTTP trailer that ends a file which failed after its first byte: an Error, as JSON.
const errorTrailer = "Xinqiao-Error"

// maxTrailer limits the trailers that a client reads, in bytes.
const maxTrailer = 64 << 10

// Access is a set of ways in which a caller can be authenticated. The zero value permits nothing.
type Access uint8

// The ways.
const (
	SocketUser    Access = 1 << iota // an operating system user who can open the socket
	Administrator                    // a department administrator who has signed the request
)

// Principal is the authenticated caller of an operation.
type Principal struct {
	Via  Access
	Name string // recorded with audited reads; empty if the operating system does not report it
}

// Operation is a POST request with input In and the JSON response Out.
type Operation[In, Out any] struct{ route *route }

// A route is an operation without its types. The work is done here, because the methods of Operation are compiled again
// for each operation in each package that uses it.
type route struct {
	path    string
	allow   Access
	untimed bool
	limit   int64                                           // of the body, in bytes
	encode  func(in any, q url.Values) (io.Reader, error)   // in points to the input
	decode  func(url.Values, io.Reader) (in any, err error) // likewise
}

// Download is an operation that responds with a file of any length, followed by the summary Out.
type Download[In, Out any] Operation[In, Out]

// None is the input or output of an operation that has none.
type None struct{}

func declare[Out, In any](path string, allow Access, input codec[In]) Operation[In, Out] {
	return Operation[In, Out]{&route{
		path: path, allow: allow, limit: input.limit,
		encode: func(in any, q url.Values) (io.Reader, error) { return input.encode(*in.(*In), q) },
		decode: func(q url.Values, body io.Reader) (any, error) {
			in := new(In)
			return in, input.decode(in, q, body)
		},
	}}
}

// withoutTimeout lifts Timeout: the operation runs for as long as the client waits.
func withoutTimeout[In, Out any](op Operation[In, Out]) Operation[In, Out] {
	op.route.untimed = true
	return op
}

func download[In, Out any](op Operation[In, Out]) Download[In, Out] { return Download[In, Out](op) }
