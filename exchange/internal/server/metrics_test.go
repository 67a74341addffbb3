package server_test

import (
	"net/http"
	"testing"

	"xinqiao/exchange"
)

func TestMetricsHideDenialsAboutARecord(t *testing.T) {
	t.Parallel()
	for code, want := range map[exchange.Code]string{exchange.DenyIdentity: "OK", exchange.DenyMaterial: "OK",
		exchange.DenyBadValue: "OK", exchange.DenyNoAuthority: "Forbidden"} {
		r := newRig(t)
		r.answer = refused()
		r.answer.Reasons = []exchange.Reason{{Code: code}}
		w := r.call(t, "POST", "/api/v1/exchanges", question)
		if w.Code != http.StatusForbidden || len(r.seen) != 1 || r.seen[0] != "/api/v1/exchanges "+want {
			t.Errorf("%s: status %d, counted as %q", code, w.Code, r.seen)
		}
	}
}
