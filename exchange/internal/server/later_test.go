package server_test

import (
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
)

// TestLater: only who prefers it gets an answer later, at an address where it can be taken back.
func TestLater(t *testing.T) {
	t.Parallel()
	for prefer, want := range map[string]int{"respond-async": http.StatusAccepted, "wait=10, Respond-Async": http.StatusAccepted, "": http.StatusOK, "wait=10": http.StatusOK} {
		r := newRig(t)
		w := r.call(t, "POST", "/api/v1/exchanges", question, "Prefer", prefer)
		if w.Code != want || want == http.StatusAccepted && (w.Header().Get("Location") != "/api/v1/exchanges/"+someID || !strings.Contains(w.Body.String(), `"undecided"`)) {
			t.Errorf("Prefer %q: %d %v %s", prefer, w.Code, w.Header(), w.Body)
		}
	}
	r := newRig(t)
	if w := r.call(t, "DELETE", "/api/v1/exchanges/"+someID, ""); w.Code != http.StatusOK || r.reason != someID || r.system != "portal" {
		t.Errorf("taken back: %d %s", w.Code, w.Body)
	}
	r.err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound}
	if w := r.call(t, "DELETE", "/api/v1/exchanges/"+someID, ""); w.Code != http.StatusNotFound {
		t.Errorf("another's: %d %s", w.Code, w.Body)
	}
}
