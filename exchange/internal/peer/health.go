package peer

import (
	"context"

	"xinqiao/exchange"
)

// Health sends a health check to dept's node.
func (c *Client) Health(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error) {
	return c.call(ctx, "peer.Health", dept, pathHealth, message)
}
