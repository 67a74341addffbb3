package server

import (
	"log/slog"
	"net/http"
	"time"

	"xinqiao/exchange"
)

// Refuse returns a handler that responds to every request with one problem, for a host that does not serve.
func Refuse(cause *exchange.Error, log *slog.Logger) http.Handler {
	s := &server{cfg: Config{Clock: time.Now, Log: log,
		Explain: func(exchange.Code, string) (_, _, _ string) { return }}}
	refuse := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.problem(w, r, cause) })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.serve(refuse, w, r) })
}
