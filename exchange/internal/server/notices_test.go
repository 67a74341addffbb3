package server_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
)

func TestNotices(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	w := r.call(t, "GET", "/api/v1/notices?limit=7", "")
	if w.Code != http.StatusOK || r.page != (exchange.Page{Limit: 7}) || !strings.Contains(w.Body.String(), `"next":"`) {
		t.Errorf("%d, page %+v: %s", w.Code, r.page, w.Body)
	}
	w = r.call(t, "POST", "/api/v1/notices/"+someID+"/delivery", `{"channel":"sms","at":"2026-11-23T12:00:00+08:00"}`, "Idempotency-Key", "")
	if w.Code != http.StatusOK || r.delivery.Channel != "sms" || !r.delivery.At.Equal(noon) || r.system != "portal" {
		t.Errorf("%d, %s delivered %+v: %s", w.Code, r.system, r.delivery, w.Body)
	}
	w = r.call(t, "POST", "/api/v1/notices/"+someID+"/deferral", `{"reason":"obstructs_duty","until":"2026-11-24T04:00:00Z","supervisor":"zj-9"}`, "Idempotency-Key", "")
	if w.Code != http.StatusOK || r.deferral != (exchange.Deferral{Reason: exchange.ObstructsDuty, Until: noon.Add(24 * time.Hour), Supervisor: "zj-9"}) {
		t.Errorf("%d, deferred %+v: %s", w.Code, r.deferral, w.Body)
	}
}

// TestConfirmations: what people have to be asked, and their answer. None is read into a
// member that is missing.
func TestConfirmations(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	w := r.call(t, "GET", "/api/v1/confirmations?limit=7", "")
	if w.Code != http.StatusOK || r.page.Limit != 7 || !strings.Contains(w.Body.String(), `"next":"`) || !strings.Contains(w.Body.String(), subject) {
		t.Errorf("%d: %s", w.Code, w.Body)
	}
	const path = "/api/v1/confirmations/" + someID
	r.authority.State, r.authority.Confirmation = "invalid", exchange.Disowned
	w = r.call(t, "POST", path, `{"given":false,"channel":"sms"}`, "Idempotency-Key", "")
	if w.Code != http.StatusOK || r.system != "portal" || r.reply != (exchange.Reply{Channel: "sms"}) || !strings.Contains(w.Body.String(), `"confirmation":"denied"`) {
		t.Errorf("%d %+v: %s", w.Code, r.reply, w.Body)
	}
	r.system = ""
	for pointer, body := range map[string]string{"/given": `{"channel":"sms"}`, "/channel": `{"given":true,"channel":"told Ms Chen"}`, "/officer": `{"given":true,"channel":"window","officer":"Ms Chen"}`} {
		if p := problemOf(t, r.call(t, "POST", path, body)); p.Pointer != pointer || r.system != "" {
			t.Errorf("%s: %+v", body, p)
		}
	}
	for _, c := range [][2]string{{"GET", "/api/v1/confirmations"}, {"POST", path}, {"GET", "/api/v1/authorities/" + someID + "/receipt"}} {
		if p := problemOf(t, r.call(t, c[0], c[1], "", "Authorization", "Bearer "+narrow)); p.Code != exchange.CodeScope {
			t.Errorf("%s without the scope: %+v", c[1], p)
		}
	}
	if w = r.call(t, "GET", "/api/v1/authorities/"+someID+"/receipt", ""); w.Code != http.StatusOK || w.Body.String() != "授权回执\n" {
		t.Errorf("the receipt: %d %s", w.Code, w.Body)
	}
}

// TestNoticesRefused: who may ask may not for that read what all systems asked, and free
// text does not get in.
func TestNoticesRefused(t *testing.T) {
	t.Parallel()
	const delivery, deferral = "/api/v1/notices/" + someID + "/delivery", "/api/v1/notices/" + someID + "/deferral"
	for name, c := range map[string]struct {
		method, path, body string
		status             int
		pointer            string
	}{
		"limit":              {"GET", "/api/v1/notices?limit=201", "", 400, "/limit"},
		"a person in a URL":  {"GET", "/api/v1/notices?subject=" + subject, "", 400, ""},
		"no id":              {"POST", "/api/v1/notices/x/delivery", `{"channel":"sms","at":"2026-11-23T04:00:00Z"}`, 400, ""},
		"free text":          {"POST", delivery, `{"channel":"told Ms Chen","at":"2026-11-23T04:00:00Z"}`, 400, "/channel"},
		"no time":            {"POST", delivery, `{"channel":"sms"}`, 400, "/at"},
		"no reason":          {"POST", deferral, `{"until":"2026-11-24T04:00:00Z","supervisor":"zj-9"}`, 400, "/reason"},
		"for ever":           {"POST", deferral, `{"reason":"confidentiality","supervisor":"zj-9"}`, 400, "/until"},
		"on nobody's word":   {"POST", deferral, `{"reason":"confidentiality","until":"2026-11-24T04:00:00Z"}`, 400, "/supervisor"},
		"reason as a number": {"POST", deferral, `{"reason":1,"until":"2026-11-24T04:00:00Z","supervisor":"zj-9"}`, 400, "/reason"},
	} {
		r := newRig(t)
		w := r.call(t, c.method, c.path, c.body)
		if p := problemOf(t, w); w.Code != c.status || p.Pointer != c.pointer || r.system != "" {
			t.Errorf("%s: %d %+v", name, w.Code, p)
		}
	}
	r := newRig(t)
	for _, path := range []string{delivery, deferral, "/api/v1/notices"} {
		method := "POST"
		if path == "/api/v1/notices" {
			method = "GET"
		}
		w := r.call(t, method, path, "", "Authorization", "Bearer "+narrow)
		if p := problemOf(t, w); p.Code != exchange.CodeScope {
			t.Errorf("%s without the scope: %+v", path, p)
		}
	}
	r.err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeNoticeDone}
	if w := r.call(t, "POST", delivery, `{"channel":"sms","at":"2026-11-23T04:00:00Z"}`); w.Code != http.StatusConflict || problemOf(t, w).Code != exchange.CodeNoticeDone {
		t.Errorf("told in another way: %d %s", w.Code, w.Body)
	}
}
