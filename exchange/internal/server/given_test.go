package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// TestOnlyAPortalHasPeopleLogIn: an officer at a counter cannot say that somebody has logged in, and so consent
// for them or look them up without a colleague or a name.
func TestOnlyAPortalHasPeopleLogIn(t *testing.T) {
	t.Parallel()
	r := newRig(t, func(c *server.Config) {
		c.Systems[1].Scopes = []server.Scope{server.ScopeConsent}
	})
	login := strings.Replace(consent, `"channel":"window"`, `"channel":"authenticated"`, 1)
	search := `{"subject":{"kind":"person","id":"` + subject + `"},"channel":"authenticated","evidence":["` + leaf + `"]}`
	for path, body := range map[string]string{"/api/v1/authorities": login, "/api/v1/authorities/search": search} {
		if p := problemOf(t, r.call(t, "POST", path, body, "Authorization", "Bearer "+narrow)); p.Code != exchange.CodeScope || r.system != "" {
			t.Errorf("%s, by %q: %+v", path, r.system, p)
		}
	}
	for path, body := range map[string]string{"/api/v1/authorities": consent, "/api/v1/authorities/search": strings.Replace(search, `"authenticated","evidence":["`+leaf+`"]`, `"window","officer":"zj-0417"`, 1)} {
		if w := r.call(t, "POST", path, body, "Authorization", "Bearer "+narrow); w.Code >= 300 || r.system != "reader" {
			t.Errorf("%s at a window, by %q: %d %s", path, r.system, w.Code, w.Body)
		}
	}
}

// TestNotice: what a person is to agree to is put to them in their language.
func TestNotice(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	covers := consent[:strings.Index(consent, `,"notice"`)] + "}"
	w := r.call(t, "POST", "/api/v1/authorities/notice", covers, "Accept-Language", "en")
	if want := `{"notice":{"template":"consent","version":1,"hash":"` + leaf + `","lang":"en"},"text":"告知书"}`; w.Code != http.StatusOK || w.Body.String() != want || r.form.Subject.ID != subject {
		t.Errorf("%d %s, want %s", w.Code, w.Body, want)
	}
	for body, pointer := range map[string]string{strings.Replace(covers, subject, "1", 1): "/subject/id", strings.Replace(covers, "{", `{"template":"a b",`, 1): "/template"} {
		if p := problemOf(t, r.call(t, "POST", "/api/v1/authorities/notice", body)); p.Pointer != pointer {
			t.Errorf("%s: %+v", body, p)
		}
	}
}

// TestGiven: who looks for somebody's consents at a window says who they are, and where nobody
// is said to look there is evidence that the person has logged in themselves.
func TestGiven(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const path, window = "/api/v1/authorities/search", `{"subject":{"kind":"person","id":"` + subject + `"},"channel":"window","officer":"zj-0417"}`
	w := r.call(t, "POST", path, window, "Idempotency-Key", "")
	want := exchange.GivenSearch{Subject: exchange.Subject{Kind: exchange.Person, ID: subject}, Channel: "window", Officer: "zj-0417"}
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `{"consents":[{"authority":{"id":"`+someID) || r.system != "portal" || cmp.Diff(want, r.looked) != "" {
		t.Errorf("%d %s: %+v", w.Code, w.Body, r.looked)
	}
	login := `"channel":"authenticated","evidence":["` + leaf + `"]`
	self := strings.Replace(window, `"channel":"window","officer":"zj-0417"`, login, 1)
	want.Channel, want.Officer, want.Evidence = "authenticated", "", []string{leaf}
	if w := r.call(t, "POST", path, self); w.Code != http.StatusOK || cmp.Diff(want, r.looked) != "" {
		t.Errorf("%d %s: %+v", w.Code, w.Body, r.looked)
	}
	for body, pointer := range map[string]string{
		strings.Replace(self, leaf, "", 1):                                                             "/evidence",
		strings.Replace(self, `,"evidence":["`+leaf+`"]`, "", 1):                                       "/evidence",
		strings.Replace(self, `["`+leaf+`"]`, "[]", 1):                                                 "/evidence",
		strings.Replace(window, `"channel":"window"`, `"channel":"window","evidence":["`+leaf+`"]`, 1): "/evidence",
		strings.Replace(window, `,"officer":"zj-0417"`, "", 1):                                         "/officer",
		strings.Replace(window, "window", "authenticated", 1):                                          "/officer",
		strings.Replace(window, `"channel":"window",`, "", 1):                                          "/channel",
		strings.Replace(window, subject, "1", 1):                                                       "/subject/id",
		strings.Replace(window, "window", "subject_key", 1):                                            "/channel",
		strings.Replace(window, `"zj-0417"`, `"zj 0417\u0000"`, 1):                                     "/officer",
	} {
		if p := problemOf(t, r.call(t, "POST", path, body)); p.Pointer != pointer {
			t.Errorf("%s: %+v", body, p)
		}
	}
	if w := r.call(t, "POST", path, window, "Authorization", "Bearer "+narrow); w.Code != http.StatusForbidden {
		t.Errorf("without the scope: %d", w.Code)
	}
}
