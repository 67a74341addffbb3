package client

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Refuse records that a person has said no, and returns until when this department may not
// ask them again for any of these purposes.
func (c *Client) Refuse(ctx context.Context, f exchange.Refusal) (time.Time, error) {
	return c.silence(ctx, "/api/v1/refusals", f)
}

// Refused returns until when this department may not ask the person for one of the purposes;
// the zero time when it may.
func (c *Client) Refused(ctx context.Context, f exchange.Refusal) (time.Time, error) {
	return c.silence(ctx, "/api/v1/refusals/search", f)
}

// Reconsider ends a refusal: the person has told an officer that they agree after all.
func (c *Client) Reconsider(ctx context.Context, officer exchange.Operator, f exchange.Refusal) error {
	return c.get(ctx, call{method: http.MethodPost, path: "/api/v1/refusals/end", writes: true, body: api.Reconsidered{Refusal: refusalOf(f), Officer: officer}}, &api.Silence{})
}

func (c *Client) silence(ctx context.Context, path string, f exchange.Refusal) (time.Time, error) {
	var s api.Silence
	err := c.get(ctx, call{method: http.MethodPost, path: path, writes: true, body: refusalOf(f)}, &s)
	return s.Until, err
}

// refusalOf writes an absent list as [], which the node refuses with a clearer message than null.
func refusalOf(f exchange.Refusal) exchange.Refusal {
	f.Purposes = append([]exchange.Purpose{}, f.Purposes...)
	return f
}

// Inquiries returns a page of the consents about which this department has to ask people,
// and the cursor of the next, empty at the end.
func (c *Client) Inquiries(ctx context.Context, p exchange.Page) ([]exchange.Inquiry, string, error) {
	var page api.InquiryPage
	if err := c.get(ctx, call{method: http.MethodGet, path: "/api/v1/confirmations?" + pageQuery(p)}, &page); err != nil {
		return nil, "", err
	}
	var list []exchange.Inquiry
	for _, q := range page.Inquiries {
		if !exchange.ValidID(q.ID) || q.Subject.ID == "" || q.Text == "" {
			return nil, "", unreadable(errors.New("the confirmation request has no id, subject or text"))
		}
		list = append(list, exchange.Inquiry{ID: q.ID, Covered: q.Domain(), Requester: q.Requester, Assurance: q.Assurance, Deputy: q.Deputy,
			AskBy: q.AskBy, Given: q.Given, Text: q.Text, TextEN: q.TextEN, Blocked: q.Blocked})
	}
	return list, page.Next, nil
}

// Confirm says what a person has answered about the consent. To say the same again is safe.
// A no ends the consent for good.
func (c *Client) Confirm(ctx context.Context, id string, r exchange.Reply) (exchange.AuthorityInfo, error) {
	return c.authority(ctx, call{method: http.MethodPost, path: "/api/v1/confirmations/" + url.PathEscape(id),
		body: api.Reply{Given: &r.Given, Channel: r.Channel, Officer: r.Officer}, writes: true})
}
