package server_test

import (
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
)

func TestDisposals(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	if w := r.call(t, "GET", "/api/v1/disposals?limit=7", ""); w.Code != http.StatusOK || r.page.Limit != 7 || !strings.Contains(w.Body.String(), `"next":"`) {
		t.Errorf("%d, page %+v: %s", w.Code, r.page, w.Body)
	}
	w := r.call(t, "POST", "/api/v1/disposals", `{"accesses":[7,9],"how":"destroyed"}`, "Idempotency-Key", "")
	if w.Code != http.StatusOK || len(r.disposal.Accesses) != 2 || r.disposal.How != exchange.Destroyed || r.system != "portal" {
		t.Errorf("%d, by %q: %+v %s", w.Code, r.system, r.disposal, w.Body)
	}
	for body, pointer := range map[string]string{`{"accesses":[],"how":"destroyed"}`: "/accesses", `{"accesses":[7],"how":"lost"}`: "/how", `{"accesses":[-1],"how":"destroyed"}`: "/accesses/0"} {
		r := newRig(t)
		if w := r.call(t, "POST", "/api/v1/disposals", body); w.Code != http.StatusBadRequest || problemOf(t, w).Pointer != pointer || r.system != "" {
			t.Errorf("%s: %d %s", body, w.Code, w.Body)
		}
	}
	if p := problemOf(t, newRig(t).call(t, "GET", "/api/v1/disposals", "", "Authorization", "Bearer "+narrow)); p.Code != exchange.CodeScope {
		t.Errorf("without the scope: %+v", p)
	}
}
