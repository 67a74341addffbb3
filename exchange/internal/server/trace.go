package server

import (
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/tracing"
)

const traceIDHeader = "Trace-Id"

// trace returns the request's trace id.
func trace(r *http.Request) string { return tracing.From(r.Context()).ID() }

// exchangeID returns the id of the exchange that the request has started or continued, even if it failed, or "".
func exchangeID(r *http.Request) string { return tracing.From(r.Context()).Exchange() }

// hideSubject replaces the request's trace id if it contains the subject's number.
func hideSubject(w http.ResponseWriter, r *http.Request, subject exchange.Subject) {
	tracing.From(r.Context()).Hide(subject)
	w.Header().Set(traceIDHeader, trace(r))
}

// noteExchange gives the log line an id if the request has sent nothing, as when it fetches a stored response.
func noteExchange(r *http.Request, id string) {
	if exchangeID(r) == "" {
		tracing.From(r.Context()).AddExchange(id)
	}
}

// tracedWriter sends the trace id as it is when the response starts. The broker can replace it too: a case asks about
// people whom the request's body does not name.
type tracedWriter struct {
	http.ResponseWriter
	trace   *tracing.Trace
	started bool
}

// Unwrap serves http.ResponseController.
func (w *tracedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *tracedWriter) WriteHeader(status int) {
	w.start()
	w.ResponseWriter.WriteHeader(status)
}

func (w *tracedWriter) Write(p []byte) (int, error) {
	w.start()
	return w.ResponseWriter.Write(p)
}

func (w *tracedWriter) start() {
	if !w.started {
		w.started = true
		w.Header().Set(traceIDHeader, w.trace.ID())
	}
}
