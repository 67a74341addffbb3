package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// CallEndpoint calls an endpoint, a request that the node's configuration has prepared for the named system. A denial
// is a result with the outcome Refused. With an error, the result has only the IDs that the node has sent.
//
// key is as with Ask. If it is empty, the client makes one, so that its own retries are not further accesses.
//
// The endpoint must have no templates. Otherwise the error has the kind Unsupported, and the ledger may have recorded
// the access.
func (c *Client) CallEndpoint(ctx context.Context, key, system, endpoint string,
	values exchange.EndpointCall) (exchange.EndpointResult, error) {
	path := "/api/v1/endpoints/" + url.PathEscape(system) + "/" + url.PathEscape(endpoint)
	got, err := c.do(ctx, call{method: http.MethodPost, path: path, key: cmp.Or(key, NewKey()), body: values,
		plain: true, media: anyMedia, writes: true, pends: true})
	var result exchange.EndpointResult
	code := got.header.Get(api.ErrorHeader)
	if err == nil {
		result, err = toEndpointResult(got)
	} else if code == string(exchange.CodeContentType) {
		err = hasTemplates("nothing was requested")
	} else if code != "" && failedByTemplate(got) {
		err = hasTemplates("the call ended with " + code)
	}
	result.ID = cmp.Or(result.ID, got.header.Get(api.ExchangeHeader))
	result.Authority = got.header.Get(api.AuthorityHeader)
	return result, err
}

// failedByTemplate reports whether a node's final failure is not a problem document. A temporary failure keeps its
// error, which tells the caller to retry.
func failedByTemplate(got attempt) bool {
	return !got.again && !strings.HasPrefix(got.header.Get("Content-Type"), "application/problem+json")
}

func hasTemplates(consequence string) *exchange.Error {
	return &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeEndpoint, Op: "client",
		Msg:  "the endpoint has templates, which this library cannot use: " + consequence,
		Hint: "call an endpoint without templates; if the result has an ID, Answer returns the response to this call"}
}

// hasReceipt reports whether a body has the receipt that the node has put in the header. A template can have every
// field of a result, but no placeholder gives it the receipt.
func hasReceipt(r api.EndpointResult, header string) bool {
	return r.Receipt != nil && header == fmt.Sprintf("index=%d, entry=%q", r.Receipt.Index, r.Receipt.Entry)
}

func toEndpointResult(got attempt) (exchange.EndpointResult, error) {
	if got.denial != nil {
		a, err := toDenial(got.denial)
		return exchange.EndpointResult{ID: a.ID, Outcome: a.Outcome, Reasons: a.Reasons, Receipt: a.Receipt}, err
	}
	var r api.EndpointResult
	err := decode(got.body, &r)
	if receipt := got.header.Get(api.ReceiptHeader); receipt != "" && (err != nil || !hasReceipt(r, receipt)) {
		return exchange.EndpointResult{}, hasTemplates("the ledger has recorded the access")
	}
	if err != nil {
		return exchange.EndpointResult{}, err
	}
	outcome, err := exchange.ParseOutcome(r.Outcome)
	released := r.Record != nil || r.Rows != nil
	complete := outcome == exchange.Allowed && released || outcome == exchange.NoRecord && !released
	if err != nil || !complete || !exchange.ValidID(r.ID) || r.Receipt == nil {
		return exchange.EndpointResult{}, unreadable(errors.New("the response is not an endpoint's result"))
	}
	return exchange.EndpointResult{ID: r.ID, Outcome: outcome, AsOf: r.AsOf, Record: r.Record, Rows: r.Rows,
		Retain: r.Retain, Receipt: toReceipt(r.Receipt)}, nil
}
