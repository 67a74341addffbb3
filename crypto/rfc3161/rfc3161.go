// Package rfc3161 requests and verifies time-stamp tokens (RFC 3161 and RFC 5816) that are signed with RSA, ECDSA or
// SM2. It uses neither the network nor a clock.
package rfc3161

import (
	"errors"
	"fmt"
)

// MaxSize is the size of the largest reply or token, in bytes.
const MaxSize = 64 << 10

var (
	// ErrInvalid means that a reply or token is malformed, altered, or made for other data.
	ErrInvalid = errors.New("invalid time-stamp token")
	// ErrRejected means that the authority replied without a token.
	ErrRejected = errors.New("the time-stamping authority rejected the request")
	// ErrUnknown means that a token may be genuine, but cannot be checked. The next three errors wrap it.
	ErrUnknown = errors.New("cannot check the time-stamp token")
	// ErrUntrusted means that no chain leads from the token's signer to a root.
	ErrUntrusted = fmt.Errorf("%w: no trusted root", ErrUnknown)
	// ErrExpired means that the chain was valid when the token was issued, but not at the time of verification.
	ErrExpired = fmt.Errorf("%w: certificate outside its validity period", ErrUnknown)
	// ErrUnsupported means that the token uses an algorithm or extension that is unknown or too weak.
	ErrUnsupported = fmt.Errorf("%w: not supported", ErrUnknown)
)

func failure(kind error, format string, args ...any) error {
	return fmt.Errorf("%w: %s", kind, fmt.Sprintf(format, args...))
}
