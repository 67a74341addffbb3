// Package lookup carries a request's inputs other than the identifier to the source that needs them. They travel in
// the context, because the released Source interface has no argument for them.
package lookup

import (
	"context"
	"errors"

	"xinqiao/exchange"
)

// ErrName marks a source's denial that depends on the subject's name in the request, or on its absence.
var ErrName = errors.New("the result depends on the subject's name")

// ErrHeld marks a source's refusal to certify an absence or a total while its data may be incomplete.
var ErrHeld = errors.New("the source's data is held")

// ErrUnrecognised marks a source's response that does not fit the item's configuration.
var ErrUnrecognised = errors.New("the source's response was not recognised")

// ErrDamaged marks a vault record that was changed, rolled back or deleted.
var ErrDamaged = errors.New("the stored record is damaged")

type (
	nameKey   struct{}
	paramsKey struct{}
)

// WithName adds the subject's name as the requester stated it.
func WithName(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, nameKey{}, name)
}

// Name returns the subject's name, or "" if the request has none.
func Name(ctx context.Context) string {
	name, _ := ctx.Value(nameKey{}).(string)
	return name
}

// WithParams adds the request's parameters.
func WithParams(ctx context.Context, params exchange.Params) context.Context {
	return context.WithValue(ctx, paramsKey{}, params)
}

// Params returns the request's parameters.
func Params(ctx context.Context) exchange.Params {
	params, _ := ctx.Value(paramsKey{}).(exchange.Params)
	return params
}
