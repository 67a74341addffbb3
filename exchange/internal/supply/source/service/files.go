package service

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/service/internal/session"
)

// A record of a service names a file by its path behind the service's URL. The service says with
// an ETag or Last-Modified when it changes, and gives stretches of it (RFC 9110, section 14).

// original asks for a file, or a stretch of one.
func (w *Client) original(ctx context.Context, method, name, stretch string, want int) (*http.Response, error) {
	u, err := url.Parse(name)
	if err != nil || !strings.HasPrefix(name, "/") || u.Host != "" || path.Clean(u.Path) != u.Path || strings.Contains(u.Path, `\`) {
		return nil, fmt.Errorf("%w: a record names a file by something else than a path behind url", source.ErrResponse)
	}
	req, err := http.NewRequestWithContext(ctx, method, w.url+u.EscapedPath()+strings.TrimSuffix("?"+u.RawQuery, "?"),
		nil)
	if err != nil {
		return nil, fmt.Errorf("%w: a record names a file by something else than a path behind url", source.ErrResponse)
	}
	if stretch != "" {
		req.Header.Set("Range", stretch)
	}
	var res *http.Response
	err = w.session.Do(ctx, func(token string) (err error) {
		req, in := req.Clone(ctx), inputs{now: w.clock(), requestID: rand.Text(), token: token}
		if err := w.addHeaders(req, requestTemplate{}, in); err != nil {
			return err
		} else if res, err = w.client.Do(req); err != nil {
			return withoutURL(err)
		} else if s := res.StatusCode; token != "" && s <= http.StatusForbidden &&
			(s != want || s == http.StatusOK && res.Header.Get("ETag")+res.Header.Get("Last-Modified") == "") {
			_ = res.Body.Close()
			return fmt.Errorf("%w: a file gives status %d, or has neither ETag nor Last-Modified",
				session.ErrRefused, s)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if res.StatusCode == want {
		return res, nil
	}
	_ = res.Body.Close() // nothing of it is read
	switch {
	case res.StatusCode == http.StatusNotFound:
		return nil, fmt.Errorf("%w: the service has no such file", source.ErrNoRecord)
	case res.StatusCode >= 500 || res.StatusCode == http.StatusTooManyRequests:
		return nil, fmt.Errorf("the service fails with status %d", res.StatusCode)
	}
	return nil, fmt.Errorf("%w: %s of a file gives status %d, and not %d", source.ErrResponse, method, res.StatusCode,
		want)
}

// FileVersion implements attachment.Store.
func (w *Client) FileVersion(ctx context.Context, name string) (string, error) {
	res, err := w.original(ctx, http.MethodHead, name, "", http.StatusOK)
	if err != nil {
		return "", err
	}
	tag := res.Header.Get("ETag") + res.Header.Get("Last-Modified")
	if tag == "" {
		err = fmt.Errorf("%w: a file has neither ETag nor Last-Modified", source.ErrResponse)
	}
	return fmt.Sprint(tag, res.ContentLength), err
}

// OpenFile implements attachment.Store.
func (w *Client) OpenFile(ctx context.Context, name string) (io.ReadCloser, error) {
	res, err := w.original(ctx, http.MethodGet, name, "", http.StatusOK)
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}

// ReadRange implements attachment.Store.
func (w *Client) ReadRange(ctx context.Context, name string, b []byte, from int64) error {
	res, err := w.original(ctx, http.MethodGet, name, fmt.Sprintf("bytes=%d-%d", from, from+int64(len(b))-1), http.StatusPartialContent)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	_, err = io.ReadFull(res.Body, b)
	return err
}
