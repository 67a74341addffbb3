package client

import (
	"context"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// CourtOrderToSign returns the bytes that two officers sign for an order.
func (c *Client) CourtOrderToSign(ctx context.Context, f exchange.CourtOrderForm) ([]byte, error) {
	return c.officersStatement(ctx, "/api/v1/court-orders/statement", fromCourtOrder(f))
}

// RegisterCourtOrder registers a signed order; key is as with Ask. If the order is registered already, it returns
// that legal basis in its present state.
func (c *Client) RegisterCourtOrder(ctx context.Context, key string,
	f exchange.CourtOrderForm) (exchange.AuthorityInfo, error) {
	return c.authority(ctx,
		call{method: http.MethodPost, path: "/api/v1/court-orders", key: key, body: fromCourtOrder(f), writes: true})
}

func fromCourtOrder(f exchange.CourtOrderForm) api.CourtOrder {
	return api.CourtOrder{Covered: api.CoveredBy(f.Covered), Number: f.Number, Document: f.Document,
		Signatures: f.Signatures}
}

func (c *Client) officersStatement(ctx context.Context, path string, body any) ([]byte, error) {
	var s api.OfficersStatement
	err := c.get(ctx, call{method: http.MethodPost, path: path, body: body}, &s)
	return s.Message, err
}
