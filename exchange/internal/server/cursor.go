package server

import (
	"crypto/subtle"
	"encoding/base64"
	"encoding/json"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// listing is one list as one system asks for it, and signs its cursors. One of another list, or from
// before the conditions were changed, would leave out rows without a word.
type listing struct {
	engine gm.Engine
	key    gm.Digest
}

// listing returns the list of a name, under the conditions that choose its rows.
func (s *server) listing(sys System, name string, conditions ...any) listing {
	which, _ := json.Marshal([]any{sys.Name, name, conditions}) // of texts and numbers
	return listing{s.cfg.Engine, gm.HMAC(s.cfg.Engine, s.cfg.CursorKey[:], which)}
}

// cursor returns what a system gets for the place where the next page begins; "" at the end.
func (l listing) cursor(place string) string {
	if place == "" {
		return ""
	}
	tag := gm.HMAC(l.engine, l.key[:], []byte(place))
	return base64.RawURLEncoding.EncodeToString([]byte(place)) + "." + base64.RawURLEncoding.EncodeToString(tag[:16])
}

// place is the reverse of cursor.
func (l listing) place(cursor string) (string, error) {
	text, _, _ := strings.Cut(cursor, ".")
	place, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || subtle.ConstantTimeCompare([]byte(cursor), []byte(l.cursor(string(place)))) != 1 {
		return "", invalid(exchange.CodeField, "/cursor",
			"the cursor was not issued for this system, list and filter; start again without it")
	}
	return string(place), nil
}

// paged has fetch read the page that a request asks for, of a list without conditions, and returns it
// with the cursor of the next.
func paged[T any](s *server, r call, fetch func(exchange.Page) ([]T, string, error)) ([]T, string, error) {
	q, err := query(r.Request, "", "cursor", "limit")
	if err != nil {
		return nil, "", err
	}
	var p exchange.Page
	if p.Limit, err = limitOf(q.Get("limit")); err != nil {
		return nil, "", err
	}
	l := s.listing(r.sys, r.URL.Path)
	if p.Cursor, err = l.place(q.Get("cursor")); err != nil {
		return nil, "", err
	}
	list, next, err := fetch(p)
	return list, l.cursor(next), err
}
