package server_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestRequestsAreNormalised(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	spelled := " " + strings.ReplaceAll(subject, "0", "０") + `\t`
	body := strings.NewReplacer(subject, spelled, "ZJ-2026", "住建[２０２６]", `"fields"`, `"subjectName":"测一 ","fields"`).
		Replace(question)
	if w := r.call(t, "POST", "/api/v1/exchanges", body); w.Code != http.StatusOK {
		t.Fatalf("%d: %s", w.Code, w.Body)
	}
	q := r.question
	if q.Subject.ID != subject || q.SubjectName != "测一" || !strings.HasPrefix(string(q.Case), "住建〔2026〕") {
		t.Errorf("got %q, %q, %q", q.Subject.ID, q.SubjectName, q.Case)
	}
	r.call(t, "POST", "/api/v1/ledger/entries/search", `{"subject":"`+spelled+`"}`)
	if r.query.Subject != subject {
		t.Errorf("searched for %q", r.query.Subject)
	}
	r.call(t, "GET", "/api/v1/ledger/entries?case="+url.QueryEscape("住建【2026】12号"), "")
	if r.query.Case != "住建〔2026〕12号" {
		t.Errorf("searched for %q", r.query.Case)
	}
}
