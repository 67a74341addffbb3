package client

import (
	"context"
	"net/http"
	"net/url"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Deposit keeps a material that a person has handed in; key is as with Ask. Send its files first, with SendFile.
func (c *Client) Deposit(ctx context.Context, key string, f exchange.DepositForm) (d exchange.Deposit, err error) {
	f.Fields = append([]exchange.LicenceField{}, f.Fields...)
	f.Consent.Evidence = append([]string{}, f.Consent.Evidence...)
	err = c.get(ctx, call{method: http.MethodPost, path: "/api/v1/deposits", key: key, body: f, writes: true}, &d)
	return d, err
}

// Deposits lists a person's deposits at this department, newest first. The node audits the read.
func (c *Client) Deposits(ctx context.Context, q exchange.GivenSearch) ([]exchange.Deposit, error) {
	in := api.GivenSearch{Subject: q.Subject, Channel: q.Channel, Officer: q.Officer, Evidence: q.Evidence}
	var list api.DepositList
	err := c.get(ctx, call{method: http.MethodPost, path: "/api/v1/deposits/search", body: in}, &list)
	return list.Deposits, err
}

// WithdrawDeposit ends a deposit and deletes its content. Calling it again changes nothing.
func (c *Client) WithdrawDeposit(ctx context.Context, id string) (d exchange.Deposit, err error) {
	err = c.get(ctx, call{method: http.MethodDelete, path: "/api/v1/deposits/" + url.PathEscape(id), writes: true}, &d)
	return d, err
}
