package client

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// pageQuery names a page in an address.
func pageQuery(p exchange.Page) string {
	q := url.Values{}
	if p.Cursor != "" {
		q.Set("cursor", p.Cursor)
	}
	if p.Limit != 0 {
		q.Set("limit", strconv.Itoa(p.Limit))
	}
	return q.Encode()
}

// DueNotices returns a page of what people have to be told now, oldest first, and the
// cursor of the next, empty at the end.
func (c *Client) DueNotices(ctx context.Context, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	var page api.NoticePage
	if err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/notices?" + pageQuery(p)}, &page); err != nil {
		return nil, "", err
	}
	var list []exchange.OwedNotice
	for _, n := range page.Notices {
		notice, err := toNotice(n)
		if err != nil {
			return nil, "", err
		}
		list = append(list, notice)
	}
	return list, page.Next, nil
}

// DeliverNotice says that the person was told about the exchange. To say the same again
// is safe.
func (c *Client) DeliverNotice(ctx context.Context, id string, d exchange.Delivery) (exchange.OwedNotice, error) {
	return c.notice(ctx, id, "/delivery", d)
}

// DeferNotice withholds the notice about the exchange until a date, on which it is due
// again.
func (c *Client) DeferNotice(ctx context.Context, id string, d exchange.Deferral) (exchange.OwedNotice, error) {
	return c.notice(ctx, id, "/deferral", d)
}

func (c *Client) notice(ctx context.Context, id, what string, body any) (exchange.OwedNotice, error) {
	var n api.OwedNotice
	if err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/notices/" + url.PathEscape(id) + what, body: body, writes: true}, &n); err != nil {
		return exchange.OwedNotice{}, err
	}
	return toNotice(n)
}

func toNotice(n api.OwedNotice) (exchange.OwedNotice, error) {
	if !exchange.ValidID(n.ID) || n.State == "" || n.Subject.ID == "" || n.Text == "" {
		return exchange.OwedNotice{}, unreadable(errors.New("the notice has no id, state, subject or text"))
	}
	return exchange.OwedNotice{ID: n.ID, State: n.State, Due: n.Due, Subject: n.Subject, Guardian: n.Guardian,
		Agent: n.Agent, Relative: n.Relative, Holder: n.Holder, Requester: n.Requester, Unit: n.Unit, Item: n.Item,
		Views: n.Fields, Outcome: n.Outcome, Purpose: n.Purpose, Matter: n.Matter, Case: n.Case, Basis: n.Basis,
		At: n.At, Retain: n.Retain, Receipt: toReceipt(n.Receipt), Template: n.Template, Text: n.Text,
		TextEN: n.TextEN, Blocked: n.Blocked, Deferral: n.Deferral, Deferred: n.Deferred, Delivery: n.Delivery,
		Exchanges: n.Exchanges}, nil
}
