package client

import (
	"context"
	"net/http"
	"net/url"
)

const maxCertificate = 256 << 20 // bytes; no verifier reads a larger one

// ResponseCertificate returns the HTML file with which this department can prove a response, in Chinese ("zh") or
// English ("en"). The node records the download. The file is not checked: xqverify does that.
func (c *Client) ResponseCertificate(ctx context.Context, id, language string) ([]byte, error) {
	return c.certificate(ctx, "/api/v1/exchanges/"+url.PathEscape(id), language)
}

// CaseCertificate is ResponseCertificate for all materials that this department has received in an open case.
func (c *Client) CaseCertificate(ctx context.Context, id, language string) ([]byte, error) {
	return c.certificate(ctx, casesPath+"/"+url.PathEscape(id), language)
}

func (c *Client) certificate(ctx context.Context, resource, language string) ([]byte, error) {
	path := resource + "/certificate"
	if language != "" {
		path += "?lang=" + url.QueryEscape(language)
	}
	var page []byte
	err := c.get(ctx, call{method: http.MethodGet, path: path, media: "text/html", limit: maxCertificate}, &page)
	return page, err
}
