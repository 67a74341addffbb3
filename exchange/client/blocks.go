package client

import (
	"context"
	"net/http"
	"net/url"

	"xinqiao/exchange"
)

// Block stops one person from acting for another, at every department; key is as with Ask.
func (c *Client) Block(ctx context.Context, key string, f exchange.BlockForm) (b exchange.Block, err error) {
	err = c.get(ctx, call{method: http.MethodPost, path: "/api/v1/blocks", key: key, body: f, writes: true}, &b)
	return b, err
}

// Blocks returns a page of this department's blocks.
func (c *Client) Blocks(ctx context.Context, p exchange.Page) (list exchange.BlockList, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/blocks?" + pageQuery(p)}, &list)
	return list, err
}

// LiftingToSign returns the bytes that two officers sign to lift a block.
func (c *Client) LiftingToSign(ctx context.Context, id string, l exchange.Lifting) ([]byte, error) {
	return c.officersStatement(ctx, "/api/v1/blocks/"+url.PathEscape(id)+"/statement", l)
}

// LiftBlock ends a block. It is safe to repeat.
func (c *Client) LiftBlock(ctx context.Context, id string, l exchange.Lifting) (b exchange.Block, err error) {
	path := "/api/v1/blocks/" + url.PathEscape(id) + "/lifting"
	err = c.get(ctx, call{method: http.MethodPost, path: path, body: l, writes: true}, &b)
	return b, err
}
