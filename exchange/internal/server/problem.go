package server

import (
	"cmp"
	"encoding/json"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/lang"
)

// status is the one table from kinds to HTTP. A code is looked at only where a
// kind has two faces.
func status(e *exchange.Error) int {
	switch e.Code {
	case exchange.CodeMethod:
		return http.StatusMethodNotAllowed
	case exchange.CodeRate, exchange.CodeDenials:
		return http.StatusTooManyRequests
	}
	switch e.Kind {
	case exchange.Invalid:
		return http.StatusBadRequest
	case exchange.Unauthenticated:
		return http.StatusUnauthorized
	case exchange.Denied:
		return http.StatusForbidden
	case exchange.NotFound:
		return http.StatusNotFound
	case exchange.Conflict:
		return http.StatusConflict
	case exchange.TooLarge:
		return http.StatusRequestEntityTooLarge
	case exchange.Unsupported:
		return http.StatusUnsupportedMediaType
	case exchange.Expired:
		return http.StatusUnprocessableEntity
	case exchange.Forged:
		return http.StatusBadGateway // what the other node sent does not hold
	case exchange.Unavailable, exchange.Undetermined:
		return http.StatusServiceUnavailable
	}
	return http.StatusInternalServerError // Internal, Integrity and whatever comes later
}

// retryable says whether the same request with the same key may succeed later.
func retryable(k exchange.Kind) bool {
	return k == exchange.Unavailable || k == exchange.Undetermined
}

const problemType = "application/problem+json"

// retryAfter is what a 503 and a 202 tell the caller to wait, in seconds, unless the error knows better.
const retryAfter = 2

// problem writes e as a problem document. It is the only exit for errors.
func (s *server) problem(w http.ResponseWriter, r *http.Request, e *exchange.Error) {
	if e.RetryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(e.RetryAfter.Seconds()))))
	}
	s.write(w, r, s.document(r, e))
}

func (s *server) document(r *http.Request, e *exchange.Error) api.Problem {
	l := language(r)
	e = s.blameStorage(e)
	if e.Code == "" {
		e = &exchange.Error{Kind: e.Kind, Code: exchange.CodeInternal, Err: e}
	}
	p := api.Problem{Type: "urn:xinqiao:problem:" + string(e.Code), Status: status(e), Kind: e.Kind.String(), Code: e.Code, Detail: e.Msg,
		Hint: e.Hint, Instance: r.URL.EscapedPath(), TraceID: trace(r), Pointer: e.Pointer, Reasons: s.reasons(e.Reasons, l),
		Retryable: retryable(e.Kind)}
	if e.Key != nil && strings.HasPrefix(r.Pattern, matchesPath) {
		p.DetailKey = api.NewDetailKey(e.Key)
	}
	title, _, hint := s.cfg.Explain(e.Code, string(l))
	if title == "" {
		title = messages.Lookup(string(e.Code)).In(l)
		hint = messages.Lookup(string(e.Code) + ".hint").In(l)
	}
	known := title != ""
	p.Title = cmp.Or(title, http.StatusText(p.Status))
	if p.Hint == "" || (l == lang.ZH && known) {
		p.Hint = hint
	}
	if l == lang.ZH && e.Kind != exchange.Invalid && known && !exact(e.Code) && !namesSuccessor(e) {
		p.Detail = title // the exact words exist in English only
	}
	if e.Peer != "" {
		return s.aboutPeer(p, e, l)
	}
	if s.cfg.Remark != nil {
		p.Detail += s.cfg.Remark(e.Code, string(l))
	}
	return p
}

// aboutPeer adapts a code's texts, which describe this node, to an error of another department's node.
func (s *server) aboutPeer(p api.Problem, e *exchange.Error, l lang.Language) api.Problem {
	other := strings.NewReplacer("本节点", "对方节点", "This node", "The other node", "this node", "the other node",
		"The node", "The other node", "the node", "the other node")
	p.Title = other.Replace(p.Title)
	if p.Detail != e.Msg { // replaced by the Chinese title
		p.Detail = messages.Format(l, "the node of %s: %s", e.Peer, p.Title)
	}
	if p.Retryable {
		p.Hint = messages.Format(l, string(exchange.CodePeerFault)+".hint")
	}
	return p
}

// exact reports codes whose exact words matter in any language: they name a scope, entries, or the fault of a
// document, a case or an endpoint.
func exact(c exchange.Code) bool {
	return c == exchange.CodeScope || c == exchange.CodeIndexing || c == exchange.CodeArchived ||
		c == exchange.CodeDocument || c == exchange.CodeCaseState || c == exchange.CodeNoEndpoint ||
		c == exchange.CodeEndpoint || c == exchange.CodeNotStamped
}

// namesSuccessor reports an error that says where an item or a matter has moved.
func namesSuccessor(e *exchange.Error) bool {
	return e.Code == exchange.CodeUnknownItem && e.Pointer == "/holder" ||
		e.Code == exchange.CodeNotFound && e.Pointer == "/matter"
}

// denial writes an exchange that ended in a denial.
func (s *server) denial(w http.ResponseWriter, r *http.Request, a exchange.Answer) {
	e := &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyUndetermined, Reasons: causeFirst(a.Reasons)}
	if len(e.Reasons) > 0 {
		e.Code = e.Reasons[0].Code
	}
	infoOf(r).aboutRecord = slices.ContainsFunc(a.Reasons, isAboutRecord)
	p := s.document(r, e)
	p.ID, p.Outcome, p.Holder, p.Item, p.Receipt = a.ID, a.Outcome.String(), a.Holder, a.Item, toReceipt(a.Receipt)
	s.nameBases(r, &p)
	s.write(w, r, p)
}

// nameBases adds the legal bases that the holder accepts to the remedy for a basis that it does not accept.
func (s *server) nameBases(r *http.Request, p *api.Problem) {
	i := slices.IndexFunc(p.Reasons, func(r api.Reason) bool { return r.Code == exchange.DenyBasis })
	if i < 0 || s.cfg.AcceptedBases == nil {
		return
	}
	bases := s.cfg.AcceptedBases(r.Context(), p.Holder, p.Item)
	if len(bases) == 0 {
		return
	}
	l := language(r)
	p.Reasons[i].Remedy += messages.Format(l, " The rule accepts: %s.", strings.Join(bases, messages.Format(l, ", ")))
	if i == 0 {
		p.Hint = p.Reasons[i].Remedy
	}
}

// causeFirst moves a missing authority record ahead of the missing case. Registering a record opens its case, so the
// first causes the second. The policy's own order cannot change: verifiers compare it with recorded decisions.
func causeFirst(reasons []exchange.Reason) []exchange.Reason {
	index := func(code exchange.Code) int {
		return slices.IndexFunc(reasons, func(r exchange.Reason) bool { return r.Code == code })
	}
	effect, cause := index(exchange.DenyCase), index(exchange.DenyNoAuthority)
	if effect < 0 || cause < effect {
		return reasons
	}
	return slices.Concat(reasons[:effect], reasons[cause:cause+1], reasons[effect:cause], reasons[cause+1:])
}

func (s *server) write(w http.ResponseWriter, r *http.Request, p api.Problem) {
	if info := infoOf(r); info != nil {
		info.code = p.Code
	}
	raw, err := json.Marshal(p)
	if err != nil { // no member can fail to encode; if one ever does, say nothing more
		raw = []byte(`{"type":"about:blank","title":"internal","status":500,"kind":"internal","code":"XQ-INTERNAL","traceId":"","retryable":false}`)
		p.Status = http.StatusInternalServerError
	}
	h := w.Header()
	h.Set("Content-Language", string(language(r)))
	h.Set("Vary", "Accept-Language")
	switch p.Status {
	case http.StatusUnauthorized:
		h.Set("WWW-Authenticate", `Bearer realm="xinqiao"`)
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		h.Set("Retry-After", cmp.Or(h.Get("Retry-After"), strconv.Itoa(retryAfter)))
	}
	if isEndpointPath(r) && writeFailure(w, r, p) {
		return
	}
	h.Set("Content-Type", problemType)
	w.WriteHeader(p.Status)
	w.Write(raw) // the status is out; a caller that has gone cannot be told
}

// reasons adds to each reason what a person needs to know about it.
func (s *server) reasons(in []exchange.Reason, l lang.Language) []api.Reason {
	var out []api.Reason
	for _, r := range in {
		text, article, remedy := s.cfg.Explain(r.Code, string(l))
		if article == "" {
			article = r.Article
		}
		out = append(out, api.Reason{Code: r.Code, Article: article, Detail: r.Detail, Text: text, Remedy: remedy})
	}
	return out
}
