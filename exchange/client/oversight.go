package client

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Flags returns a page of misuse flags, newest first. To poll, pass the first page's AsOf as the next q.Since. The API
// selects by State, Rule and Since only; another condition is an error.
func (c *Client) Flags(ctx context.Context, q exchange.FlagQuery) (page api.FlagPage, err error) {
	if q != (exchange.FlagQuery{State: q.State, Rule: q.Rule, Since: q.Since, Page: q.Page}) {
		return page, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "client.Flags",
			Msg: "the API selects flags only by state, rule and time of change", Hint: "filter the result instead"}
	}
	path := "/api/v1/flags?" + changesQuery(string(q.State), q.Rule, q.Since, q.Page)
	err = c.get(ctx, call{method: http.MethodGet, path: path}, &page)
	return page, err
}

// Flag returns one misuse flag.
func (c *Client) Flag(ctx context.Context, id string) (f exchange.Flag, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/flags/" + url.PathEscape(id)}, &f)
	return f, err
}

// Reviews returns a page of review cases, newest first. To poll, pass the first page's AsOf as the next q.Since.
func (c *Client) Reviews(ctx context.Context, q exchange.ReviewQuery) (page api.ReviewPage, err error) {
	path := "/api/v1/reviews?" + changesQuery(string(q.State), "", q.Since, q.Page)
	err = c.get(ctx, call{method: http.MethodGet, path: path}, &page)
	return page, err
}

// Review returns one review case. The node checks its verdict against the ledger.
func (c *Client) Review(ctx context.Context, id string) (r exchange.Review, err error) {
	err = c.get(ctx, call{method: http.MethodGet, path: "/api/v1/reviews/" + url.PathEscape(id)}, &r)
	return r, err
}

func changesQuery(state, rule string, since time.Time, p exchange.Page) string {
	values, _ := url.ParseQuery(pageQuery(p))
	if state != "" {
		values.Set("state", state)
	}
	if rule != "" {
		values.Set("rule", rule)
	}
	if !since.IsZero() {
		values.Set("since", since.UTC().Format(time.RFC3339Nano))
	}
	return values.Encode()
}
