package client

import (
	"context"
	"net/http"
	"net/url"

	"xinqiao/exchange"
)

// Recalls returns the recalls that this department has made or is affected by, newest first.
func (c *Client) Recalls(ctx context.Context) ([]exchange.Recall, error) {
	var list exchange.RecallList
	err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/recalls"}, &list)
	return list.Recalls, err
}

// Recall returns one of them, with a page of its exchanges and their cases.
func (c *Client) Recall(ctx context.Context, id string, p exchange.Page) (d exchange.RecallDetail, err error) {
	path := "/api/v1/recalls/" + url.PathEscape(id) + "?" + pageQuery(p)
	err = c.get(ctx, call{method: http.MethodGet, path: path}, &d)
	return d, err
}

// ConfirmRecall states that this department has re-examined the recalled responses. It is safe to repeat.
func (c *Client) ConfirmRecall(ctx context.Context, id string) (r exchange.Recall, err error) {
	path := "/api/v1/recalls/" + url.PathEscape(id) + "/confirmation"
	err = c.get(ctx, call{method: http.MethodPost, path: path, writes: true}, &r)
	return r, err
}
