package service_test

import (
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/exchange/internal/supply/source"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestServiceGetsTheTrace(t *testing.T) {
	t.Parallel()
	trace := tracing.New()
	for want, headers := range map[string]map[string]source.Literal{
		"00-" + trace.ID(): nil,
		"the owner's":      {"TraceParent": "the owner's"},
	} {
		got := make(chan []string, 8)
		d := Answering(t, func(_ http.ResponseWriter, r *http.Request) { got <- r.Header.Values("Traceparent") },
			func(s *service.Config) { s.Headers = headers })
		_, _ = d.Fetch(tracing.With(t.Context(), trace), Permit(t, "minzheng", Marriage), Wife())
		if values := <-got; len(values) != 1 || !strings.HasPrefix(values[0], want) {
			t.Errorf("the service gets %q, want %q", values, want)
		}
	}
}
