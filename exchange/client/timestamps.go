package client

import (
	"context"
	"fmt"
	"net/http"
)

// Timestamp returns the stamp file for evidence whose checkpoint has size entries, and whose newest entry has the index
// entry. The file is not checked: xqverify does that.
func (c *Client) Timestamp(ctx context.Context, size, entry uint64) ([]byte, error) {
	var raw []byte
	path := fmt.Sprintf("/api/v1/timestamp?size=%d&entry=%d", size, entry)
	err := c.get(ctx, call{method: http.MethodGet, path: path, media: "application/json", limit: maxFile}, &raw)
	return raw, err
}
