// Package capability tells a holder which optional response fields the requesting node can decode.
//
// Nodes refuse unknown fields in signed messages, and are upgraded one at a time. A node therefore lists its
// capabilities in a header of each peer request, which older nodes ignore.
package capability

import (
	"context"
	"slices"
	"strings"
)

// Header is the HTTP header that lists capabilities, separated by spaces.
const Header = "Xinqiao-Capabilities"

// DataTime is the response field with the time of the source's data.
const DataTime = "data-time"

// Revalidation is accepting a response whose basis was replaced by facts that still permit it.
const Revalidation = "revalidation"

type contextKey struct{}

// NewContext returns a context that carries the value of a peer's Header.
func NewContext(ctx context.Context, header string) context.Context {
	return context.WithValue(ctx, contextKey{}, header)
}

// Has reports whether the peer that made the request has the capability.
func Has(ctx context.Context, name string) bool {
	header, _ := ctx.Value(contextKey{}).(string)
	return slices.Contains(strings.Fields(header), name)
}
