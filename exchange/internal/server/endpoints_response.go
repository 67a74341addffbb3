package server

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/endpoint"
)

func isEndpointPath(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, endpoint.Prefix) && r.URL.Path != endpointContract
}

// endCall writes how a call's exchange ended. An open outcome is an error here: an old caller takes 202 for success.
func (s *server) endCall(w http.ResponseWriter, r *http.Request, a exchange.Answer, err error) error {
	noteExchange(r, a.ID)
	if id := cmp.Or(a.ID, exchangeID(r)); id != "" {
		w.Header().Set(api.ExchangeHeader, id)
	}
	if err != nil {
		return err
	}
	if receipt := a.Receipt; receipt.Entry != "" {
		w.Header().Set(api.ReceiptHeader, fmt.Sprintf("index=%d, entry=%q", receipt.Index, receipt.Entry))
	}
	if a.Outcome == exchange.Refused {
		s.denial(w, r, a)
		return nil
	}
	if err := checkReleasable(a); err != nil {
		return err
	}
	return writeResult(w, endpointRequestOf(r), a)
}

func writeResult(w http.ResponseWriter, v *endpointRequest, a exchange.Answer) error {
	if v.endpoint.HasTemplates() {
		m, err := v.call.Respond(a)
		if err == nil {
			w.Header().Set(api.OutcomeHeader, a.Outcome.String())
			writeMessage(w, http.StatusOK, m)
		}
		return err
	}
	result := api.EndpointResult{ID: a.ID, Outcome: a.Outcome.String(), AsOf: utc(a.AsOf), Retain: a.Retain,
		Receipt: toReceipt(a.Receipt)}
	if a.Outcome == exchange.Allowed {
		var err error
		if result.Record, result.Rows, err = v.endpoint.Records(a); err != nil {
			return err
		}
	}
	w.Header().Set(api.OutcomeHeader, result.Outcome)
	return reply(w, http.StatusOK, result)
}

func writeMessage(w http.ResponseWriter, status int, m endpoint.Message) {
	w.Header().Set("Content-Type", m.ContentType)
	w.WriteHeader(status)
	w.Write(m.Body) // a caller that has gone cannot be told
}

// writeFailure writes a problem in the format of the endpoint that was called. It reports false if that is a problem
// document.
func writeFailure(w http.ResponseWriter, r *http.Request, p api.Problem) (written bool) {
	h := w.Header()
	h.Set(api.OutcomeHeader, outcomeOf(p))
	h.Set(api.ErrorHeader, string(p.Code))
	f := endpoint.Failure{Status: p.Status, Code: p.Code, Message: sentences(p),
		Exchange: h.Get(api.ExchangeHeader)}
	switch v := endpointRequestOf(r); {
	case v != nil && v.endpoint != nil && v.endpoint.HasTemplates():
		infoOf(r).status = p.Status // a SOAP fault has status 500, but a denial is no failure of the node
		status, m := v.call.Fail(f)
		writeMessage(w, status, m)
	case v != nil && v.endpoint != nil, strings.Contains(strings.Join(r.Header.Values("Accept"), ","), problemType):
		return false
	default: // the caller may be one with templates, whose endpoint or system has been removed
		writeMessage(w, p.Status, f.Text(""))
	}
	return true
}

// outcomeOf says whether a problem is a denial, an exchange that may still end, or an error.
func outcomeOf(p api.Problem) string {
	switch {
	case len(p.Reasons) > 0 || p.Outcome != "":
		return exchange.Refused.String()
	case p.Kind == exchange.Undetermined.String():
		return exchange.Undecided.String()
	}
	return "error"
}

// sentences returns what a problem says, on one line.
func sentences(p api.Problem) string {
	var parts []string
	for _, r := range p.Reasons {
		parts = append(parts, strings.TrimSuffix(r.Text+" ("+r.Detail+")", " ()"))
	}
	switch {
	case len(parts) > 0: // the title and the detail repeat the first reason
		parts = append(parts, p.Hint)
	case p.Code == exchange.CodeField: // its detail is in English, and its general hint is about problem documents
		parts = []string{p.Title, p.Detail}
	default:
		parts = []string{cmp.Or(p.Detail, p.Title), p.Hint}
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	return strings.Join(parts, " | ")
}
