package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/service/internal/session"
)

// Login is the request that gets a service's token. Path to Found are as in Item.
type Login struct {
	URL       string                      `yaml:"url,omitempty"` // replaces the service's
	Path      string                      `yaml:"path"`
	Body      string                      `yaml:"body,omitempty"`
	Form      map[string]source.Literal   `yaml:"form,omitempty"`
	Method    string                      `yaml:"method,omitempty"`
	Headers   map[string]source.Literal   `yaml:"headers,omitempty"`
	Embed     map[string]string           `yaml:"embed,omitempty"`
	Found     map[string]source.Literal   `yaml:"found,omitempty"`
	Token     string                      `yaml:"token"`                // its path in the response
	ExpiresIn string                      `yaml:"expires_in,omitempty"` // the path of its lifetime in seconds
	ExpiresAt string                      `yaml:"expires_at,omitempty"` // the path of its expiry
	Lifetime  time.Duration               `yaml:"lifetime,omitempty"`   // if the response has neither
	Refused   []map[string]source.Literal `yaml:"refused,omitempty"`    // the items' responses that refuse the token
	// RefusesByStatus declares that status 200 is never a refusal, for a service without a success code.
	RefusesByStatus bool `yaml:"refuses_by_status,omitempty"`
	// Unavailable lists the login's responses that report an outage with a code of the service's own.
	Unavailable []map[string]source.Literal `yaml:"unavailable,omitempty"`
	// RejectedStatus lists the statuses with which the login rejects a password without saying so.
	RejectedStatus []int `yaml:"rejected_status,omitempty"`
}

var errNoToken = errors.New("{login.token} needs a login, and cannot be part of it")

func (w *Client) openLogin(s Config) error {
	l := s.Login
	s.URL = cmp.Or(l.URL, s.URL)
	if _, err := s.tlsConfig(); err != nil {
		return err
	} else if l.Token == "" || l.ExpiresIn+l.ExpiresAt == "" && l.Lifetime < time.Second || s.TokenFile != "" {
		return errors.New("want token with expires_in, expires_at or a lifetime such as 30m, and no token_file")
	}
	r, err := w.parseTemplates(Item{Path: l.Path, Body: l.Body, Form: l.Form, Method: l.Method, Headers: l.Headers,
		Embed: l.Embed}, inputs{requestID: "x"})
	r.url, w.login = strings.TrimSuffix(s.URL, "/"), l
	w.session = &session.Session{Clock: w.clock, Login: func(ctx context.Context) (string, time.Duration, error) {
		req, err := w.newRequest(ctx, r, inputs{})
		if err != nil {
			return "", 0, withoutURL(err)
		}
		if w.keySigner.Scheme != "" {
			return w.fetchKey(req)
		}
		return w.logIn(req)
	}}
	return err
}

func (w *Client) logIn(req *http.Request) (token string, lifetime time.Duration, err error) {
	res, err := w.client.Do(req)
	if err != nil {
		return "", 0, withoutURL(err)
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(res.Body, maxResponse+1))
	if err != nil && res.StatusCode < 300 { // a refusal counts even if its body is cut off
		return "", 0, withoutURL(err)
	}
	l := w.login
	r, malformed := parseResponse(res.StatusCode, raw, w.charsetOf(res))
	token = textAt(r.body, l.Token)
	if r.status >= 300 || token == "" || len(l.Found) > 0 && !document.Condition(texts(l.Found)).Matches(r.body) {
		return "", 0, w.loginError(loginFailure{res.StatusCode, raw, r.body, malformed})
	}
	if lifetime = l.lifetimeOf(r.body, w.clock()); lifetime <= 0 {
		return "", 0, badResponse(r.status,
			"the token's expiry is missing or past: check its path and the clock, or set lifetime")
	}
	return token, lifetime, nil
}

func (l *Login) lifetimeOf(body document.Value, now time.Time) time.Duration {
	if d, err := time.ParseDuration(textAt(body, l.ExpiresIn) + "s"); err == nil && d > 0 {
		return d
	} else if at, err := source.ParseTime(normalize.Format{}, textAt(body, l.ExpiresAt)); err == nil && at.After(now) {
		return at.Sub(now)
	}
	return l.Lifetime
}

func matchesAny(conditions []map[string]source.Literal, body document.Value) bool {
	return slices.ContainsFunc(conditions, func(c map[string]source.Literal) bool {
		return document.Condition(texts(c)).Matches(body)
	})
}

// refusal returns err, or a session.ErrRefused for a response that is not positively a result. Services refuse tokens
// with login pages and with codes of their own, often beside an empty list.
func (w *Client) refusal(e *endpoint, r response, first bool, err error) error {
	if w.session == nil {
		return err
	} else if r.status != 0 && matchesAny(w.login.Refused, r.body) {
		err = badResponse(r.status, "it matches login.refused")
	} else if err == nil {
		err = e.classify(r)
		succeeded := len(e.found) > 0 || w.login.RefusesByStatus
		for path, want := range e.found {
			_, replaced := e.none[path]
			succeeded = succeeded && (replaced || document.Condition{path: want}.Matches(r.body, e.Record))
		}
		if rows, _ := e.rowsOf(r); !succeeded && r.status == http.StatusOK &&
			(errors.Is(err, source.ErrNoRecord) || err == nil && first && len(rows) == 0) {
			err = badResponse(r.status, `with a login, "no record" also needs the service's success code under found, `+
				"or login.refuses_by_status if it has none")
		} else if !errors.Is(err, source.ErrResponse) {
			return nil
		}
	}
	if errors.Is(err, source.ErrResponse) {
		return fmt.Errorf("%w: %w", session.ErrRefused, err)
	}
	return err
}
