package server

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/endpoint"
)

const (
	endpointPattern  = endpoint.Prefix + "{system}/{name}"
	endpointContract = endpoint.Prefix + "openapi.json"
)

func endpointRoutes() []route {
	return []route{
		{"POST", endpointPattern, ScopeExchange, false, (*server).callEndpoint},
		{"GET", endpointContract, ScopeExchange, false, (*server).describeEndpoints},
	}
}

// EndpointCall returns the path, the headers and the body of a call to a system's endpoint, without credentials. values
// has each value by the name of its placeholder, such as "subject" or "subject.name".
func EndpointCall(
	system string, config exchange.Endpoint, values map[string]string,
) (path string, header http.Header, body []byte, err error) {
	e, err := endpoint.New(config)
	if err != nil {
		return "", nil, nil, err
	}
	header, body, err = e.Sample(values)
	return endpoint.Path(system, e.Name), header, body, err
}

// endpointsOf parses the endpoints of a system, including the withheld ones.
func endpointsOf(sys System) ([]*endpoint.Endpoint, error) {
	return endpoint.NewAll(slices.Concat(sys.Endpoints, sys.WithheldEndpoints))
}

// An endpointRequest is what is known of a request to an endpoint. It begins before authentication, because the caller
// must understand every error as one, also that its token has expired.
type endpointRequest struct {
	endpoint *endpoint.Endpoint // nil if there is none at the path, like call
	call     *endpoint.Call
}

type endpointRequestKey struct{}

func endpointRequestOf(r *http.Request) *endpointRequest {
	v, _ := r.Context().Value(endpointRequestKey{}).(*endpointRequest)
	return v
}

// withEndpointRequest adds a visit to a request whose path can be an endpoint's.
func withEndpointRequest(r *http.Request, known *callers) *http.Request {
	if !isEndpointPath(r) {
		return r
	}
	r = r.WithContext(context.WithValue(r.Context(), endpointRequestKey{}, &endpointRequest{}))
	endpointRequestOf(r).find(r, known)
	return r
}

// find looks the endpoint up among the systems by which the request is judged.
func (v *endpointRequest) find(r *http.Request, known *callers) {
	if v == nil {
		return
	}
	*v = endpointRequest{endpoint: known.endpoints[r.URL.Path]}
	if v.endpoint != nil {
		v.call = v.endpoint.NewCall()
	}
}

// callEndpoint makes one exchange of a call. It uses the same backends as the routes for duties and exchanges, so no
// rule, quota, notice or flag can differ.
func (s *server) callEndpoint(w http.ResponseWriter, r *http.Request, sys System) error {
	v := endpointRequestOf(r)
	if err := mayCall(r, sys, v.endpoint); err != nil {
		return err
	}
	key, err := endpointKey(r, v.endpoint)
	if err != nil {
		return err
	}
	q, err := s.readCall(w, r, v)
	if err != nil {
		return err
	}
	if err := s.checkRequest(q); err != nil {
		return v.call.Locate(err)
	}
	unused := func() {}
	if v.endpoint.IsDuty() {
		duty := v.endpoint.Duty(q)
		duty.Unit = sys.Unit
		q.Authority, unused, err = s.cfg.CallDuties.Register(r.Context(), sys.Name, key, duty)
	} else {
		err = s.checkConsent(r.Context(), v.call, q.Authority)
	}
	if err != nil {
		return v.call.Locate(err)
	}
	w.Header().Set(api.AuthorityHeader, q.Authority)
	a, err := s.cfg.Exchanges.Ask(r.Context(), sys.Name, key, q)
	if leavesDutyUnused(a, err, hasKey(r)) {
		unused()
	}
	return s.endCall(w, r, a, v.call.Locate(err))
}

func mayCall(r *http.Request, sys System, e *endpoint.Endpoint) error {
	switch {
	case r.PathValue("system") != sys.Name:
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNoEndpoint,
			Msg: "the URL names another system than the credentials, which are those of " + sys.Name}
	case e == nil:
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNoEndpoint,
			Msg: "the system " + sys.Name + " has no endpoint of this name"}
	case !slices.ContainsFunc(sys.Endpoints, func(own exchange.Endpoint) bool { return own.Name == e.Name }):
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeNoEndpoint,
			Msg: "the endpoint is configured, but not in force yet"}
	case e.IsDuty() && !sys.permits(ScopeDuty):
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg: "the system does not have the scope " + string(ScopeDuty)}
	case sys.byCertificateAlone() && r.Header.Get("Origin") != "":
		// Any page can make a browser post a form, and the browser would present the certificate.
		return stranger("a client certificate alone is not accepted from a browser, which presents it for any page")
	}
	return nil
}

// endpointKey returns the idempotency key of a call's duty and exchange. No key of another route has a space.
func endpointKey(r *http.Request, e *endpoint.Endpoint) (string, error) {
	if !hasKey(r) {
		return e.Name + " " + rand.Text(), nil
	}
	key, err := idempotencyKey(r)
	return e.Name + " " + key, err
}

func hasKey(r *http.Request) bool { return len(r.Header.Values("Idempotency-Key")) > 0 }

// readCall returns the request that a call stands for. It checks all of it, so that a bad call registers nothing.
func (s *server) readCall(w http.ResponseWriter, r *http.Request, v *endpointRequest) (exchange.Question, error) {
	err := s.readCallBody(w, r, v)
	subject := v.call.Subject(s.cfg.Population)
	hideSubject(w, r, subject)
	if err == nil {
		err = v.call.ReadHeaders(r.Header)
	}
	if err != nil {
		return exchange.Question{}, err
	}
	return v.call.Question(subject, s.cfg.PopulationOf(subject))
}

func (s *server) readCallBody(w http.ResponseWriter, r *http.Request, v *endpointRequest) error {
	if v.endpoint.IsPlain() {
		var plain exchange.EndpointCall
		if err := s.body(w, r, &plain); err != nil {
			return err
		}
		return v.call.ReadPlain(plain)
	}
	if slices.Contains(r.Header.Values("Prefer"), api.PlainCall) {
		return &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeContentType,
			Msg: "the endpoint has templates, and does not read plain JSON"}
	}
	if r.Header.Get("Content-Encoding") != "" {
		return &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeContentType,
			Msg: "the body must not have a content encoding"}
	}
	raw, err := read(w, r)
	if err != nil {
		return err
	}
	return v.call.ReadBody(raw, r.Header.Get("Content-Type"))
}

// checkConsent refuses a legal basis of another kind. One that this node does not hold goes to the holder as it would
// through the API, so that the denial is recorded.
func (s *server) checkConsent(ctx context.Context, call *endpoint.Call, id string) error {
	named, err := s.cfg.Authorities.Status(ctx, id)
	switch {
	case exchange.Is(err, exchange.NotFound):
		return nil
	case err == nil && named.Basis != "" && named.Basis != string(exchange.BasisConsent):
		return call.NotConsent()
	}
	return err
}

// describeEndpoints returns the OpenAPI document of the system's endpoints.
func (s *server) describeEndpoints(w http.ResponseWriter, r *http.Request, sys System) error {
	items, err := s.cfg.Catalogue.Catalogue(r.Context())
	if err != nil {
		return err
	}
	endpoints, err := endpoint.NewAll(sys.Endpoints)
	if err != nil {
		return fmt.Errorf("parse the endpoints of %s: %w", sys.Name, err)
	}
	contract, err := endpoint.Contract(sys.Name, endpoints, items)
	if err != nil {
		return err
	}
	return s.keepableJSON(w, r, contract)
}
