package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

const wrongValue = `{"exchange":"` + someID + `","field":"spouse_name","value":"陈𬱖","evidence":["` + leaf + `"],"wish":"put it right"}`

func TestCorrections(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	w := r.call(t, "GET", "/api/v1/corrections?limit=7", "")
	if w.Code != http.StatusOK || r.page != (exchange.Page{Limit: 7}) || !strings.Contains(w.Body.String(), `"next":"`) {
		t.Errorf("%d, page %+v: %s", w.Code, r.page, w.Body)
	}
	w = r.call(t, "POST", "/api/v1/corrections", wrongValue, "Idempotency-Key", "")
	want := exchange.CorrectionForm{Exchange: someID, Field: "spouse_name", Value: "陈𬱖", Evidence: []string{leaf}, Wish: "put it right"}
	if d := cmp.Diff(want, r.wrong); w.Code != http.StatusOK || d != "" || r.system != "portal" {
		t.Errorf("%d, by %q: %s %s", w.Code, r.system, d, w.Body)
	}
	w = r.call(t, "POST", "/api/v1/corrections/"+someID+"/answer", `{"state":"kept","reason":"checked"}`, "Idempotency-Key", "")
	if w.Code != http.StatusOK || r.ruling != (exchange.CorrectionRuling{State: exchange.CorrectionKept, Reason: "checked"}) {
		t.Errorf("%d, answered %+v: %s", w.Code, r.ruling, w.Body)
	}
	r.err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeCorrection}
	if w := r.call(t, "POST", "/api/v1/corrections", wrongValue); w.Code != http.StatusConflict || problemOf(t, w).Code != exchange.CodeCorrection {
		t.Errorf("filed otherwise: %d %s", w.Code, w.Body)
	}
}

func TestCorrectionsRefused(t *testing.T) {
	t.Parallel()
	const file, answer = "/api/v1/corrections", "/api/v1/corrections/" + someID + "/answer"
	without := func(old, replacement string) string { return strings.Replace(wrongValue, old, replacement, 1) }
	for name, c := range map[string]struct{ path, body, pointer string }{
		"no exchange":           {file, without(someID, ""), "/exchange"},
		"no field":              {file, without("spouse_name", ""), "/field"},
		"no evidence":           {file, without(`"`+leaf+`"`, ""), "/evidence"},
		"evidence that is none": {file, without(leaf, "a scan"), "/evidence/0"},
		"no wish":               {file, without("put it right", ""), "/wish"},
		"a long value":          {file, without("陈𬱖", strings.Repeat("陈", 400)), "/value"},
		"no answer":             {answer, `{}`, "/state"},
		"asked again":           {answer, `{"state":"asked"}`, "/state"},
		"kept without a reason": {answer, `{"state":"kept"}`, "/reason"},
		"corrected, but":        {answer, `{"state":"corrected","reason":"as you wished"}`, "/reason"},
	} {
		r := newRig(t)
		w := r.call(t, "POST", c.path, c.body)
		if p := problemOf(t, w); w.Code != http.StatusBadRequest || p.Pointer != c.pointer || r.system != "" {
			t.Errorf("%s: %d %+v", name, w.Code, p)
		}
	}
	r := newRig(t)
	for path, method := range map[string]string{file: "GET", answer: "POST"} {
		if p := problemOf(t, r.call(t, method, path, "", "Authorization", "Bearer "+narrow)); p.Code != exchange.CodeScope {
			t.Errorf("%s without the scope: %+v", path, p)
		}
	}
}
