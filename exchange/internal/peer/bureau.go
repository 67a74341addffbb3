package peer

import (
	"context"

	"xinqiao/exchange"
)

// Report asks dept's node for its signed report about itself.
func (c *Client) Report(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Report", dept, pathReport, message)
}

// Renewal asks dept's node for its renewal request, or brings it the reply.
func (c *Client) Renewal(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Renewal", dept, pathRenewal, message)
}
