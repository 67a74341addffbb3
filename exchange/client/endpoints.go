package client

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// CallEndpoint calls an endpoint, a request that the node's configuration has prepared for the named system. The
// endpoint must have no templates. A denial is a result with the outcome Refused.
//
// key is as with Ask. If it is empty, the client makes one, so that its own retries are not further accesses.
func (c *Client) CallEndpoint(ctx context.Context, key, system, endpoint string,
	values exchange.EndpointCall) (exchange.EndpointResult, error) {
	path := "/api/v1/endpoints/" + url.PathEscape(system) + "/" + url.PathEscape(endpoint)
	got, err := c.do(ctx, call{method: http.MethodPost, path: path, key: cmp.Or(key, NewKey()), body: values,
		accept: "application/json, application/problem+json", media: anyMedia, writes: true, pends: true})
	if err != nil {
		return exchange.EndpointResult{ID: got.header.Get(api.ExchangeHeader)}, err
	}
	result, err := toEndpointResult(got)
	result.Authority = got.header.Get(api.AuthorityHeader)
	return result, err
}

func toEndpointResult(got attempt) (exchange.EndpointResult, error) {
	if got.denial != nil {
		a, err := toDenial(got.denial)
		return exchange.EndpointResult{ID: a.ID, Outcome: a.Outcome, Reasons: a.Reasons, Receipt: a.Receipt}, err
	}
	var r api.EndpointResult
	err := decode(got.body, &r)
	id := got.header.Get(api.ExchangeHeader)
	if id != "" && (err != nil || r.ID != id || r.Receipt == nil) {
		return exchange.EndpointResult{ID: id}, &exchange.Error{Kind: exchange.Unsupported,
			Code: exchange.CodeEndpoint, Op: "client", Msg: "the endpoint responds in the format of its templates",
			Hint: "call an endpoint without templates; Answer returns the response of this call"}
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
