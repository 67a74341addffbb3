package web

import (
	"cmp"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

// Invalid refuses a field's value, or the whole form if field is "". key and args are those of the message.
func Invalid(field, key string, args ...any) error {
	return webui.Refuse(exchange.Invalid, field, key, args...)
}

// Conflict refuses a form because of what has happened since it was shown.
func Conflict(key string) error { return webui.Refuse(exchange.Conflict, "", key) }

// Untranslated refuses a form for a cause that has no text. It logs the cause, and gives the message the trace ID.
func (r *Request) Untranslated(key string, cause error) error {
	r.Log.Warn("console form refused", "trace_id", r.trace, "err", cause)
	return Invalid("", key, r.trace)
}

// NotFound is the error for an address without a page.
func NotFound() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "there is no such page"}
}

// Malformed is the error for a request that no page of the console makes.
func Malformed(msg string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: msg}
}

// message words a refusal.
func (l Locale) message(refusal webui.Refusal) string {
	_, _, key, args := refusal.Refusal()
	args = slices.Clone(args)
	for i, arg := range args {
		switch arg := arg.(type) {
		case lang.Text:
			args[i] = arg.In(l.Lang)
		case webui.Refusal:
			args[i] = l.message(arg)
		case webui.Key:
			args[i] = l.T(string(arg))
		}
	}
	return l.T(key, args...)
}

// statusOf returns the status for a kind of error, and the key of the general text about it.
func statusOf(kind exchange.Kind) (status int, key string) {
	switch kind {
	case exchange.NotFound:
		return http.StatusNotFound, "problem.not_found"
	case exchange.Invalid:
		return http.StatusBadRequest, "problem.invalid"
	case exchange.Conflict:
		return http.StatusConflict, "problem.conflict"
	case exchange.Expired:
		return http.StatusGone, "problem.expired"
	case exchange.Denied, exchange.Unauthenticated:
		return http.StatusForbidden, "problem.denied"
	case exchange.Unavailable, exchange.Undetermined:
		return http.StatusServiceUnavailable, "problem.unavailable"
	}
	return http.StatusInternalServerError, "problem.internal"
}

type problemView struct {
	Code  exchange.Code
	Trace string
	Kept  bool // the page of the submitted form has its input
}

// problem responds with a page that says what went wrong.
func (r *Request) problem(err error) {
	v := problemView{Trace: r.trace, Kept: r.token != ""}
	r.Status = 0
	r.Form.Accept()
	if !r.Form.Refuse(err) {
		e := exchange.AsError(err)
		_, key := statusOf(e.Kind)
		if e.Code == exchange.CodeIndexing {
			key = "problem.indexing"
		}
		v.Code = e.Code
		r.Form.Refuse(webui.Refuse(e.Kind, "", key))
	}
	if r.sent != 0 || r.Form.status() >= http.StatusInternalServerError {
		r.Fault = cmp.Or(r.Fault, err)
	}
	if r.sent != 0 { // too late for a page
		return
	}
	if err := r.render("problem", v); err != nil {
		r.Fault = err
		http.Error(r.Response, "internal", http.StatusInternalServerError)
	}
}
