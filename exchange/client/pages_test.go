package client_test

import (
	"context"

	"xinqiao/exchange"
)

// secondPage reads a list on from the cursor that its first page comes with.
func secondPage[T any](ctx context.Context, limit int, list func(context.Context, exchange.Page) ([]T, string, error)) ([]T, error) {
	_, next, err := list(ctx, exchange.Page{Limit: limit})
	if err != nil {
		return nil, err
	}
	rows, _, err := list(ctx, exchange.Page{Cursor: next, Limit: limit})
	return rows, err
}
