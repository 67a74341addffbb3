package service

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/service/internal/session"
)

// sharingLogin returns the login that fetches the sharing platform's expiring key. The key is that login's token, so it
// is cached, shared and renewed like any other. The service's own login block only adjusts the request.
func sharingLogin(s *Config) (*Login, error) {
	l := *cmp.Or(s.Login, &Login{})
	if s.Gateway.SecretFile == "" || s.TokenFile != "" {
		return nil, errors.New("national-sharing needs secret_file, and takes no token_file")
	}
	if l.Body+l.Method+l.Token != "" || len(l.Form)+len(l.Embed) > 0 {
		return nil, errors.New("national-sharing makes the login itself: remove body, form, embed, method and token")
	}
	base, err := url.Parse(s.URL)
	if err != nil {
		return nil, withoutURL(err)
	}
	l.URL = cmp.Or(l.URL, base.Scheme+"://"+base.Host)
	l.Path = cmp.Or(l.Path, "/sysapi/auth/refreshappsecret")
	l.Method = http.MethodPost
	l.Token = "/data/secret"
	l.ExpiresAt = cmp.Or(l.ExpiresAt, "/data/secretEndTime")
	if len(l.Found) == 0 {
		l.Found = map[string]source.Literal{"/code": "0"}
	}
	return &l, nil
}

// fetchKey completes the request of a sharingLogin, sends it, and decrypts the key.
func (w *Client) fetchKey(req *http.Request) (key string, lifetime time.Duration, err error) {
	body := w.keySigner.KeyRequest(w.clock())
	req.Body = io.NopCloser(bytes.NewReader(body))
	req.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	req.ContentLength = int64(len(body))
	setHeader(req, "Content-Type", "application/json;charset=UTF-8")
	encrypted, lifetime, err := w.logIn(req)
	if err != nil {
		return "", 0, err
	}
	if key, err = w.keySigner.DecryptKey(encrypted); err != nil {
		return "", 0, fmt.Errorf("%w: %w: %w", session.ErrUnexplained, source.ErrResponse, err)
	}
	return key, lifetime, nil
}
