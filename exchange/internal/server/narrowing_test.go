package server_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

func TestNarrowing(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const path = "/api/v1/authorities/" + someID + "/narrowing"
	w := r.call(t, "POST", path, `{"purposes":["fund-loan"],"views":[{"item":"civil/marriage-record","field":"spouse_name","mode":"mask"}],"notAfter":"2026-11-01T00:00:00Z","maxReads":2}`)
	want := exchange.Narrowing{Purposes: []exchange.Purpose{"fund-loan"}, NotAfter: time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC), MaxReads: 2,
		Views: []exchange.ItemView{{Item: "civil/marriage-record", View: exchange.View{Field: "spouse_name", Mode: exchange.Mask}}}}
	if diff := cmp.Diff(want, r.narrowing); w.Code != 200 || diff != "" {
		t.Errorf("%d %s %s", w.Code, w.Body, diff)
	}
	if want := (exchange.Heard{LoggedIn: true}); r.heard != want {
		t.Errorf("heard by %+v", r.heard)
	}
	for body, pointer := range map[string]string{
		`{}`:                              "",
		`{"officer":"op-1"}`:              "",
		`{"maxReads":1,"officer":"op 1"}`: "/officer",
		`{"purposes":[]}`:                 "/purposes",
		`{"purposes":["a "]}`:             "/purposes/0",
		`{"views":[]}`:                    "/views",
		`{"views":[{"item":"civil/marriage-record","field":"spouse_name","mode":"never"}]}`: "/views/0/mode",
	} {
		if w := r.call(t, "POST", path, body); w.Code != 400 || problemOf(t, w).Pointer != pointer {
			t.Errorf("%s: %d %s", body, w.Code, w.Body)
		}
	}
}

// TestHeard: only a system in which people log in themselves is believed that they have; any other
// cannot but name who has heard them.
func TestHeard(t *testing.T) {
	t.Parallel()
	r := newRig(t, func(c *server.Config) {
		c.Systems[1].Scopes = []server.Scope{server.ScopeConsent}
	})
	for path, body := range map[string]string{"narrowing": `{"maxReads":1`, "withdrawal": `{"reason":"x"`} {
		for officer, want := range map[string]exchange.Heard{`}`: {}, `,"officer":"op-1"}`: {By: "op-1"}} {
			r.heard = exchange.Heard{By: "nobody"}
			if w := r.call(t, "POST", "/api/v1/authorities/"+someID+"/"+path, body+officer, "Authorization", "Bearer "+narrow); w.Code != 200 || r.heard != want {
				t.Errorf("%s %s: %d, heard by %+v", path, officer, w.Code, r.heard)
			}
		}
	}
}
