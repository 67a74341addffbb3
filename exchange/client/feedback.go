package client

import (
	"context"
	"net/http"
	"net/url"

	"xinqiao/exchange"
)

// Feedback returns whom to notify of a complaint or follow-up. ref is the reference of its event.
func (c *Client) Feedback(ctx context.Context, ref string) (n exchange.FeedbackNotice, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/feedback/" + url.PathEscape(ref)}, &n)
	return n, err
}
