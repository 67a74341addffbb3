package client

import (
	"context"
	"net/http"
	"net/url"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// CreateWatch asks a holder to report when a field of q changes; key is as with Ask. A denial is an error of kind
// Denied, with its reasons.
func (c *Client) CreateWatch(ctx context.Context, key string, q exchange.Question) (w exchange.Watch, err error) {
	in := call{method: http.MethodPost, path: "/api/v1/watches", key: key, body: fromQuestion(q), writes: true}
	err = c.get(ctx, in, &w)
	return w, err
}

// Watch returns one of the system's watches.
func (c *Client) Watch(ctx context.Context, id string) (w exchange.Watch, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/watches/" + url.PathEscape(id)}, &w)
	return w, err
}

// Watches returns a page of the system's watches.
func (c *Client) Watches(ctx context.Context, p exchange.Page) (page api.WatchPage, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/watches?" + pageQuery(p)}, &page)
	return page, err
}

// CancelWatch ends a watch. One that has ended stays as it is.
func (c *Client) CancelWatch(ctx context.Context, id string) (w exchange.Watch, err error) {
	err = c.get(ctx, call{method: http.MethodDelete, path: "/api/v1/watches/" + url.PathEscape(id), writes: true}, &w)
	return w, err
}

// ReportChange tells this department's node that a record has changed; key is as with Ask.
func (c *Client) ReportChange(ctx context.Context, key string, r exchange.ChangeReport) error {
	r.Fields = append([]exchange.Field{}, r.Fields...)
	return c.get(ctx, call{method: http.MethodPost, path: "/api/v1/changes", key: key, body: r, writes: true},
		&struct{}{})
}
