package server_test

import (
	"strings"
	"testing"
)

func TestTraceIDHidesTheSubject(t *testing.T) {
	t.Parallel()
	long := "abcdef0" + subject + "abcdef0"
	old := "abcdef01a" + subject[:6] + subject[8:17] + "abcdef01" // recognised only together with the subject
	person := `{"subject":{"kind":"person","id":"` + subject + `"}}`
	for name, c := range map[string]struct {
		id, path, body string
		headers        []string
	}{
		"exchange":        {old, "/api/v1/exchanges", question, nil},
		"invalid request": {old, "/api/v1/exchanges", strings.Replace(question, "minzheng", "", 1), nil},
		"ledger search":   {old, "/api/v1/ledger/entries/search", `{"subject":"` + subject + `"}`, nil},
		"consents":        {old, "/api/v1/authorities/search", person, nil},
		"malformed":       {long, "/api/v1/exchanges", "{", nil},
		"unauthenticated": {long, "/api/v1/exchanges", question, []string{"Authorization", ""}},
	} {
		r := newRig(t)
		w := r.call(t, "POST", c.path, c.body, append(c.headers, "Traceparent", "00-"+c.id+"-0123456789abcdef-01")...)
		id := w.Header().Get("Trace-Id")
		if id == c.id || !strings.Contains(r.log.String(), `"trace_id":"`+id+`"`) {
			t.Errorf("%s: the header has %s, and the log %s", name, id, r.log.String())
		}
		if w.Code >= 400 && !strings.Contains(w.Body.String(), `"traceId":"`+id+`"`) {
			t.Errorf("%s: the header has %s, and the problem %s", name, id, w.Body)
		}
	}
}
