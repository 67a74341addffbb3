package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

// TestRefusals: a no is recorded, and a system can find out whether to ask.
func TestRefusals(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const no = `{"provider":"minzheng","subject":{"kind":"person","id":"` + subject + `"},"purposes":["housing-eligibility"]}`
	want := exchange.Refusal{Provider: "minzheng", Subject: exchange.Subject{Kind: exchange.Person, ID: subject}, Purposes: []exchange.Purpose{"housing-eligibility"}}
	for path, until := range map[string]string{"/api/v1/refusals": `{"until":"2026-11-23T04:00:00Z"}`, "/api/v1/refusals/search": `{}`} {
		r.refusal = exchange.Refusal{}
		if w := r.call(t, "POST", path, no, "Idempotency-Key", ""); w.Code != http.StatusOK || w.Body.String() != until || cmp.Diff(want, r.refusal) != "" {
			t.Errorf("%s: %d %s %+v", path, w.Code, w.Body, r.refusal)
		}
		for pointer, body := range map[string]string{"/purposes": strings.Replace(no, `"housing-eligibility"`, "", 1), "/subject/id": strings.Replace(no, subject, "1", 1),
			"/provider": strings.Replace(no, "minzheng", "Civil Affairs", 1)} {
			if p := problemOf(t, r.call(t, "POST", path, body)); p.Pointer != pointer {
				t.Errorf("%s: %+v", body, p)
			}
		}
	}
}

// TestReconsidered: a no ends with the name of who has heard it.
func TestReconsidered(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const yes = `{"provider":"minzheng","subject":{"kind":"person","id":"` + subject + `"},"purposes":["housing-eligibility"],"officer":"op-1"}`
	if w := r.call(t, "POST", "/api/v1/refusals/end", yes, "Idempotency-Key", ""); w.Code != http.StatusOK || w.Body.String() != "{}" || r.officer != "op-1" || r.refusal.Subject.ID != subject {
		t.Errorf("%d %s by %s: %+v", w.Code, w.Body, r.officer, r.refusal)
	}
	if p := problemOf(t, r.call(t, "POST", "/api/v1/refusals/end", strings.Replace(yes, "minzheng", "Civil Affairs", 1))); p.Pointer != "/provider" {
		t.Errorf("%+v", p)
	}
}
